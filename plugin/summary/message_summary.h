/* message_summary.h
 * The summary of a message: what the Info column, statistics and analyzers read
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_SUMMARY_MESSAGE_SUMMARY_H
#define KAFKA_SUMMARY_MESSAGE_SUMMARY_H

#include <wsutil/str_util.h>

#include "conversation/connection.h"
#include "records/headers.h"

/*
 * A summary is plain data in packet scope, filled by builder.c. It contains only the roles that one of its readers has
 * asked for; all others appear as absent. Lists are linked by `next`, in wire order.
 *
 * An entry is an element of one of the message's own arrays of structs, with all that it contains: one of several
 * groups, topics or ACLs. The member `entry` of a row is the byte offset of its entry, or 0 if it is in none, and
 * `position` is the index of that entry in its array.
 */

#define KAFKA_ABSENT (-1) /* a partition, offset or node ID that the message does not contain */

/** A string as it is on the wire: neither terminated nor validated. */
typedef struct {
    const char *bytes;
    uint32_t length; /* 0: null, empty or absent */
    uint32_t at;     /* byte offset in the message */
} kafka_span;

/** The part of a message in which a topic is named. */
typedef enum {
    KAFKA_IN_BODY,
    KAFKA_IN_ENVELOPE,    /* the forwarded message */
    KAFKA_IN_ASSIGNMENT,  /* a member's assignment in the classic group protocol */
    KAFKA_IN_SUBSCRIPTION /* a member's subscription, or an assignor's user data */
} kafka_origin;

/** A field that belongs to no partition: client, group, member, transaction, timeouts and so on. */
typedef struct kafka_field {
    struct kafka_field *next;
    kafka_value value;
    kafka_role role;
    uint32_t entry;
    int32_t position;
    uint16_t decided_role; /* see kafka_reader */
    uint16_t first_role;   /* if `role` is the field's second role; else KAFKA_NO_ROLE */
    bool is_forwarded;
    bool matches_any; /* the null name of a quota's entity stands for all names, and not for the default */
} kafka_field;

/** A topic. Partitions that belong to none, such as Streams tasks, get one without name and ID. */
typedef struct kafka_topic_row {
    struct kafka_topic_row *next;
    struct kafka_partition_row *partitions; /* the first one; NULL: none */
    kafka_span name;                        /* from the message, or looked up by the ID */
    const uint8_t *id;                      /* 16 bytes; NULL: none */
    const void *model;                      /* cache of kafka_topic_of(), see cluster/names.h */
    const kafka_field *group;               /* that the message names for it; NULL: none */
    uint32_t name_hash;                     /* cache of kafka_hash_name(); 0: not computed */
    kafka_origin origin;
    uint32_t entry;
    int32_t position;
    uint16_t first_role; /* if it is the resource of an ACL or of settings: see kafka_field */
    int16_t error;
    bool is_forgotten; /* a Fetch request removes its partitions from the session */
    bool is_inferred;  /* its name: see cluster/topic_proofs.h */
} kafka_topic_row;

/** A records field, according to the headers of its complete batches. */
typedef struct {
    int64_t count;             /* without those in compressed messages of formats 0 and 1 */
    int64_t first_offset;      /* or KAFKA_ABSENT */
    int64_t next_offset;       /* the offset after the last record, or KAFKA_ABSENT */
    int64_t data_end;          /* the same without control batches */
    int64_t acquired;          /* records that the member of a share group may read, without markers */
    int64_t aborted;           /* the records of the aborted transactions that the response lists, among `count` */
    uint32_t bytes;            /* size on the wire */
    uint32_t compressed_bytes; /* size of the compressed batches among them */
    uint32_t at, end;          /* byte offsets in the message */
    uint32_t sound_end;        /* The batches before this byte offset were dissected, and have no fault. */
    uint32_t batches;          /* their number; plain messages of formats 0 and 1 are one batch together */
    uint32_t markers;          /* the records of control batches, which are among `count` */
    uint8_t codecs;            /* a bit for each compression type among them, including none */
    bool is_count_partial;     /* there are compressed messages of format 0 or 1 */
    bool has_no_whole_batch;   /* It has bytes, but they do not begin with a whole batch or message. */
    bool has_partial_end;      /* In a response, only the beginning of the last batch or message is there. */
    bool has_violation;        /* The observer has found one in its batches. */
    bool is_checked;           /* The observer has checked all batches. It takes a sample of whole messages. */
    double ratio;              /* compression ratio; 0: not decompressed */
    kafka_producer producer;   /* of the first batch in a request; Kafka allows no second one */
    uint32_t crc;              /* of that batch */
    int64_t first_timestamp;   /* of that batch, in milliseconds; negative: none */
    int64_t max_timestamp;     /* of all records; negative: none */

    /* The acquired offsets belong to record_counts.c. They are NULL outside of share groups. */
    struct kafka_acquired_ranges *ranges;

    /* These belong to wrapped_records.c: the compressed messages still to count, and the records in the others. */
    struct kafka_wrapper_bytes *wrappers;
    int64_t wrapped_count;
} kafka_record_counts;

/**
 * The records that the receiver gets to read: no markers, and in a share group only those that it has acquired.
 * If the count is partial, kafka_wrapped_records() has the rest.
 */
static inline int64_t
kafka_delivered_records(const kafka_record_counts *counts)
{
    return counts->ranges ? counts->acquired : counts->count - counts->markers;
}

#define KAFKA_MAX_REPLICAS 12 /* of a partition; further ones are left out */

/** The replicas of a partition, the preferred leader first. */
typedef struct {
    int32_t ids[KAFKA_MAX_REPLICAS];
    uint16_t count;
    uint16_t listed, in_sync, offline; /* a bit for each index in `ids` */
} kafka_replicas;

/** A partition. */
typedef struct kafka_partition_row {
    struct kafka_partition_row *next; /* continues with the partitions of the next topic */
    const kafka_topic_row *topic;
    kafka_record_counts *records; /* NULL: none */
    wmem_array_t *values;         /* kafka_exported_value; NULL unless objects are being exported */
    kafka_replicas *replicas;     /* NULL: none */
    const kafka_field *diverging; /* the offset from which the fetcher's log differs; NULL: none */
    const kafka_field *fields;    /* the first of the message's fields after its number; NULL: it has none */
    int64_t offset;               /* requested, committed, assigned or listed */
    int64_t high_watermark;
    int64_t last_stable_offset;
    int64_t lag; /* in a Fetch response, or KAFKA_ABSENT */
    int32_t partition;
    int32_t leader;
    int32_t leader_epoch;
    uint32_t at; /* byte offset of its number in the message; 0: it is implied */
    int16_t error;
    bool has_records_field;
    bool has_offset_field;
    bool has_null_replicas;
    bool is_leaderless; /* It has a field for the leader, which names none. */
    bool is_held;       /* a read_committed consumer has reached an open transaction */
    bool is_redirected; /* the response names a replica to fetch from (KIP-392) */
    bool is_snapshot;   /* the message transfers a snapshot of the partition */
} kafka_partition_row;

/** A topic, partition or group that an error code applies to. */
typedef struct {
    const char *topic;       /* its name, or else its ID, as valid UTF-8; NULL: none */
    const char *group;       /* NULL: none */
    int32_t partition;       /* or KAFKA_ABSENT */
    const uint8_t *topic_id; /* NULL: none */
} kafka_error_subject;

/** An error code other than 0, and what it refers to. */
typedef struct kafka_error_row {
    struct kafka_error_row *next;
    const kafka_topic_row *topic;         /* may be NULL */
    const kafka_partition_row *partition; /* may be NULL */
    const kafka_field *group;             /* may be NULL */
    const kafka_field *message;           /* the broker's explanation; may be NULL */
    const kafka_error_subject *subjects;  /* also those that only the request names: see message/error_subjects.h */
    unsigned subject_count;
    proto_item *item; /* of the code; may be NULL */
    int secondary_hf; /* of a code that follows another one in its struct; else 0 */
    uint32_t entry;
    int32_t position;
    uint32_t at;  /* byte offset in the message */
    int16_t code; /* as it is held: see conversation/replaced.h */
    bool is_forwarded;
} kafka_error_row;

/** An advertised endpoint. */
typedef struct kafka_broker_row {
    struct kafka_broker_row *next;
    kafka_span host;
    int32_t port;
    int32_t node_id;
    uint32_t entry;
} kafka_broker_row;

/** A member in the member list of a group. */
typedef struct kafka_member_row {
    struct kafka_member_row *next;
    kafka_span id; /* the instance ID of a static member (KIP-345) */
} kafka_member_row;

/** The parts of the time of an exchange. Those from the queue to receiving add up to kafka.time. */
enum {
    KAFKA_SEND_TIME,       /* from the first to the last segment of the request */
    KAFKA_QUEUE_TIME,      /* until the previous response of the connection has been sent */
    KAFKA_BROKER_TIME,     /* until the first segment of the response */
    KAFKA_RECEIVE_TIME,    /* until its last segment */
    KAFKA_RETRANSMIT_TIME, /* how much of all these a lost segment has held up the exchange */
    KAFKA_TIME_PARTS
};

/** A request, a response, or a record batch from a log segment. */
typedef struct kafka_message_summary {
    kafka_conversation *conversation; /* NULL for a log segment */
    const kafka_exchange *exchange;   /* NULL: a response without its request, a request without its header, or a log */
    const kafka_api *api;             /* NULL: unknown */
    const char *bytes;                /* the message, in which the fields have their strings */
    const char *info;                 /* its text in the Info column, for taps that require columns; or NULL */
    kafka_moment first_segment;
    kafka_moment last_segment;
    int64_t times[KAFKA_TIME_PARTS]; /* if `has_times`; any may be KAFKA_ABSENT */
    int64_t retransmit_wait;         /* first pass: how much of the broker's time is KAFKA_RETRANSMIT_TIME */
    unsigned ordinal;                /* number of the message in its frame, from 0 */
    int32_t size;                    /* value of the size field */
    int32_t correlation_id;
    kafka_incomplete incomplete;
    bool is_second_leg; /* its connection repeats another one of the capture, after NAT or a proxy */
    bool is_request;
    bool is_legacy; /* Kafka 0.7, which has API keys and error codes of its own */
    bool has_times; /* it is a response whose request was captured, and the clock does not step between them */
    bool is_logged;
    bool is_first_pass;
    bool is_malformed;
    bool stops_inside;   /* decoding has stopped inside it; another malformed message was misread */
    bool is_oversized;   /* it is a request above kafka.max_message_size, so only its size was read */
    bool is_refused;     /* it was decoded, but has a flaw from KAFKA_FIRST_REFUSED_FLAW on */
    bool is_in_fallback; /* its body has the version in which a broker refuses another one (KIP-511) */
    bool is_ruled_out;   /* by -z kafka,only, before its body was read */
    bool is_unknown;     /* its body is not decoded, because its API or version is unknown */
    bool is_unread;      /* it is unknown, and may be real traffic of a fork or a newer Kafka */
    bool is_partial;     /* fields may be missing: the message is malformed, not fully captured, or beyond a limit */
    int16_t header_version;
    unsigned successes; /* entries whose own error code is 0 */
    kafka_field *fields;
    kafka_topic_row *topics;
    kafka_partition_row *partitions;
    kafka_error_row *errors;
    kafka_broker_row *brokers;
    kafka_member_row *members;
    const struct kafka_message_summary *as_read; /* before its values were withheld; NULL: they are facts */
    const struct kafka_mistake *mistake;         /* see mistakes.h; NULL: none is known */
    struct kafka_violation *violations;          /* the observer adds them for itself, on the first pass */
    bool is_pasted_misfit;                       /* set by the observer: see kafka_is_pasted_misfit_segment() */
} kafka_message_summary;

/** The first field with this role, from `field` on, that is not in a forwarded message; NULL if there is none. */
static inline const kafka_field *
kafka_find_field(const kafka_field *field, kafka_role role)
{
    while (field && (field->role != role || field->is_forwarded))
        field = field->next;
    return field;
}

/** The number in the first field with this role, or `absent`. */
static inline int64_t
kafka_number_in(const kafka_message_summary *message, kafka_role role, int64_t absent)
{
    const kafka_field *field = kafka_find_field(message->fields, role);

    return field ? field->value.number : absent;
}

/** The string in a field, which may be NULL. */
static inline kafka_span
kafka_span_of(const kafka_message_summary *message, const kafka_field *field)
{
    if (!field || field->value.length <= 0)
        return (kafka_span){ "", 0, 0 };
    return (kafka_span){ message->bytes + field->value.offset, (uint32_t)field->value.length, field->value.offset };
}

/** The string in the first field with this role. */
static inline kafka_span
kafka_string_in(const kafka_message_summary *message, kafka_role role)
{
    return kafka_span_of(message, kafka_find_field(message->fields, role));
}

/** A terminated string as a span. */
static inline kafka_span
kafka_span_from(const char *text)
{
    return (kafka_span){ text, (uint32_t)strlen(text), 0 };
}

/** Compares the bytes of two strings. */
static inline bool
kafka_spans_equal(kafka_span a, kafka_span b)
{
    return a.length == b.length && (a.length == 0 || memcmp(a.bytes, b.bytes, a.length) == 0);
}

/** The first error code of the message itself; 0 if there is none. */
int16_t kafka_first_error(const kafka_message_summary *message);

/** Removes all values but the client ID, and the error code of a refusal that is not malformed. */
void kafka_withhold_values(kafka_message_summary *message, wmem_allocator_t *pool);

/** The name of a field in Kafka's schema, allocated in `pool`: "member id" is MemberId. */
const char *kafka_field_in_schema(wmem_allocator_t *pool, int hf);

/** Kafka's name for an error code in this message; NULL if the code is unknown. */
const char *kafka_error_name(const kafka_message_summary *message, int16_t code);

/** A string as valid UTF-8, allocated in `scope`. */
char *kafka_span_text(wmem_allocator_t *scope, kafka_span span);

/** A string for display, allocated in `scope`: escaped, without secrets, cut with an ellipsis after `limit` bytes. */
char *kafka_span_label(wmem_allocator_t *scope, kafka_span span, uint32_t limit);

/** Takes the next line from `*text` to wrap it at spaces. A word longer than `width` bytes is a line of its own. */
kafka_span kafka_take_line(const char **text, size_t width);

/** A topic for display, allocated in `scope`: its name, or else its ID. NULL if it has neither. */
char *kafka_topic_label(wmem_allocator_t *scope, const kafka_topic_row *topic, uint32_t limit);

/** Like kafka_topic_label(), but escaped only as Wireshark's labels are, and with any secret. Never NULL. */
char *kafka_topic_in_tree(wmem_allocator_t *scope, const kafka_topic_row *topic, uint32_t limit);

#endif
