/* conversation.h
 * The state of a TCP connection: the server, requests and their responses
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CONVERSATION_CONVERSATION_H
#define KAFKA_CONVERSATION_CONVERSATION_H

#include <epan/packet.h>

#include "api_versions.h"
#include "replaced.h"
#include "state/clock.h"
#include "transport.h"
#include "twins.h"
#include "types/reader.h"

/*
 * A conversation is the part of a connection (connection.h) that pairs messages. It is filled on the first pass,
 * in which frames come in order. Later passes, which may
 * come in any order, look up the exchange of a message by its frame and its number in the frame.
 */

/** A topic partition in a request of Kafka 0.7. */
typedef struct {
    const char *topic;
    int32_t partition;
    int64_t offset;                     /* requested offset; -1: none */
} kafka_legacy_part;

/** A client's token in a SASL exchange, and the server's: see sasl.h. */
typedef struct {
    const char *mechanism;              /* chosen by the client; NULL: unknown */
    const char *user;                   /* as far as the client has sent it; NULL: unknown */
    const char *refusal;                /* error in the server's token, as in kafka_token; NULL: none */
    bool is_delegation;                 /* is the user the ID of a delegation token? */
    bool raw;                           /* the tokens have no Kafka header */
} kafka_sasl_step;

/** Whom a request or its response is from or about: see message/parties.h. The same for many messages. */
typedef struct {
    const char *client_id;              /* NULL: none */
    const char *group_id;               /* NULL: none */
    const char *transactional_id;       /* NULL: none */
    int64_t producer_id;
    bool has_producer;                  /* is `producer_id` valid? */
} kafka_parties;

/** A request and its response, either of which may be missing. */
typedef struct kafka_exchange {
    unsigned holders;                   /* see kafka_hold_exchange() */
    union {
        struct kafka_exchange *next;    /* while it waits: another one with its correlation ID, see conversation.c */
        wmem_array_t *assigned_offsets; /* once it has a response: of records in the request, see assigned_offsets.h */
    };
    int16_t api_key;                    /* for comparisons with Apache's keys; see kafka_sent_key() */
    int16_t api_version;
    int32_t correlation_id;
    unsigned number;                    /* number of the request in the connection */
    uint32_t request_frame;             /* 0: not seen */
    unsigned request_ordinal;           /* which message of that frame the request is, from 0 */
    uint32_t response_frame;            /* 0: not seen */
    bool no_response : 1;               /* acks=0: no response is expected */
    bool first_of_api : 1;              /* first request of this API in the connection */
    bool are_offsets_sorted : 1;        /* see assigned_offsets.h */
    bool is_of_follower : 1;            /* a Fetch by a broker that replicates */
    bool is_read_committed : 1;         /* a Fetch that returns no records of open transactions */
    bool has_party_in_entry : 1;        /* the request may be about other groups or transactions than `parties`, too */
    bool only_validates : 1;            /* the request changes nothing */
    bool is_inferred : 1;               /* API and version are those of another request: see first_responses.h */
    bool is_probable : 1;               /* they are inferred, and the response also fits another API */
    bool is_second_leg : 1;             /* as the first pass has judged its request: see legs/evidence.h */
    bool has_earlier_twin : 1;          /* its request repeats one on another connection: see twins.h */
    bool is_request_assumed : 1;        /* it is read with the fields of an older version: see newer_versions.h */
    bool is_response_assumed : 1;
    uint16_t decided_role;              /* kafka_role: what the request decided for the response, see kafka_reader */
    unsigned kinds_at_visit;            /* the connection's kinds.count when a later pass inferred the API; else 0 */
    nstime_t request_time;
    const kafka_broker_versions *broker_versions; /* known before the request; NULL: unknown */
    const kafka_parties *parties;       /* NULL: none; see kafka_parties_of() */
    int64_t send_time, queue_time;      /* in ns: see summary/time_parts.h */
    int64_t retransmit_time;            /* the same */
    uint64_t request_end;               /* the position in TCP after the request: see connection.h */
    kafka_sasl_step *sasl;              /* NULL: no SASL token */
    struct kafka_exchange *inner;       /* the forwarded request in an Envelope; only API key and version are set */
    wmem_array_t *legacy_parts;         /* kafka_legacy_part: partitions in a request of Kafka 0.7, in order, or NULL */
    struct kafka_group *group;          /* for responses without the group ID, see embedded/group_protocols.h */
    struct kafka_requested *requested;  /* see message/error_subjects.h; NULL: nothing */
    struct kafka_learned *learned;      /* see cluster/connections.h; NULL: nothing */
    kafka_twins *twins;                 /* NULL: none */
} kafka_exchange;

/** The twins in which an exchange is the second; NULL if there are none. */
static inline kafka_twins *
kafka_earlier_twins(const kafka_exchange *exchange)
{
    return exchange->has_earlier_twin ? exchange->twins : nullptr;
}

/** The twins in which it is the first; NULL if there are none. */
static inline kafka_twins *
kafka_later_twins(const kafka_exchange *exchange)
{
    return exchange->has_earlier_twin ? exchange->twins->onward : exchange->twins;
}

/** The API key as it is on the wire. */
static inline int16_t
kafka_sent_key(const kafka_exchange *exchange)
{
    return kafka_as_sent(&kafka_replaced_keys, exchange->api_key);
}

/** Is its request, or its response, read with the fields of an older version? `exchange` may be NULL. */
static inline bool
kafka_is_assumed(const kafka_exchange *exchange, bool is_request)
{
    return exchange && (is_request ? exchange->is_request_assumed : exchange->is_response_assumed);
}

/** Are its messages SASL tokens without a Kafka header? `exchange` may be NULL. */
static inline bool
kafka_has_raw_tokens(const kafka_exchange *exchange)
{
    return exchange && exchange->sasl && exchange->sasl->raw;
}

/** The error that the server has sent as a SASL token in its response; NULL: none. */
static inline const char *
kafka_sasl_refusal_in(const kafka_exchange *exchange)
{
    return exchange && exchange->sasl ? exchange->sasl->refusal : NULL;
}

/** Whom it is about; never NULL. */
static inline const kafka_parties *
kafka_parties_of(const kafka_exchange *exchange)
{
    static const kafka_parties none;

    return exchange->parties ? exchange->parties : &none;
}

/** The protocol of a connection: see kafka07/message.h. */
typedef enum {
    KAFKA_FRAMING_UNKNOWN,              /* no message that decodes yet */
    KAFKA_FRAMING_MODERN,
    KAFKA_FRAMING_LEGACY                /* Kafka 0.7 */
} kafka_framing;

/** The state of the SASL exchange on the first pass: see sasl.h. */
typedef struct {
    const char *mechanism;
    const char *user;
    const char *service;                /* principal for which the client has sent a Kerberos ticket; NULL: none */
    const char *refusal;                /* error in a token of the broker, as in kafka_token; NULL: none */
    bool is_delegation;                 /* is the user the ID of a delegation token? */
    bool raw;                           /* tokens have no Kafka header, until the client sends a request */
    GQueue *unanswered;           /* kafka_exchange of each such token without a response; NULL: none yet */
    kafka_moment last_raw;              /* the last such token of either side */
    uint32_t last_frame;                /* of the handshake or of the last token; 0: none */
    unsigned tokens;                    /* since the handshake */
} kafka_sasl_state;

typedef struct {
    int16_t api_key, api_version;
    int32_t correlation_id;
    uint32_t frame; /* 0: the request is known from another run */
} kafka_request_kind;

/** The first request of each of a connection's first APIs. */
typedef struct {
    kafka_request_kind all[8];
    unsigned count;
} kafka_request_kinds;

static inline void
kafka_add_request_kind(kafka_request_kinds *kinds, kafka_request_kind kind)
{
    if (kinds->count < G_N_ELEMENTS(kinds->all))
        kinds->all[kinds->count++] = kind;
}

constexpr unsigned KAFKA_OTHER_UNREAD_API = 127; /* see `unread_apis` */

typedef struct kafka_conversation {
    kafka_framing framing;
    uint32_t legacy_frame;              /* shows that it is Kafka 0.7: the first response, or else the first request */
    kafka_exchange *last_waiting;       /* the last request, until it has a response or there is another; or NULL */
    GHashTable *waiting;                /* others without a response: correlation ID -> the newest one; or NULL */
    GQueue one_way;                     /* the exchanges of recent requests with acks=0, the oldest first */
    unsigned requests;                  /* number of requests */
    unsigned answered;                  /* highest number of a request with a response */
    int32_t last_correlation_id;        /* of the last request, except for SASL requests */
    const kafka_broker_versions *broker_versions; /* supported by the broker; NULL: unknown */
    uint64_t apis[4];                   /* a bit for each API key that was requested */
    uint64_t unread_apis[2];            /* a bit for each key with a message that is_unread; the last for all others */
    uint32_t unread_frame;              /* of the first such message; 0: none */
    uint32_t oversized_frame;           /* of the last request above kafka.max_message_size; 0: none */
    uint32_t oversized_size;
    kafka_request_kinds kinds;          /* see first_responses.h */
    bool has_follower;                  /* a Fetch request has a replica ID */
    bool has_refetched;                 /* the observer has seen the client return to an offset */
    uint32_t resumed_frame;             /* the last one to end a pause of the capture with requests in it; 0: none */
    unsigned requests_before_pause;
    bool lacks_current_id;              /* There has been no request since, so `last_correlation_id` is outdated. */
    const char *client_id;              /* of the last request; NULL: none */
    uint32_t client_id_frame;           /* of the last request that had one */
    const char *software;               /* of the client, for statistics: "apache-kafka-java 4.4.0"; NULL: unknown */
    const kafka_parties *parties;       /* of the last message that named any */
    int64_t last_response_time;         /* in ns: see summary/time_parts.h */
    uint32_t last_response_id;          /* its correlation ID */
    uint64_t request_bytes;             /* of all messages from the client so far */
    uint32_t first_acks0_id, acks0_ids; /* the last run of consecutive correlation IDs with acks=0 */
    uint32_t overrun_frames[2];         /* of the last response and request, if it may end with the next one's size */
    bool is_out_of_step;                /* a message was out of order or unpaired, so later ones prove nothing */
    kafka_sasl_state sasl;
    bool sure_of_server;                /* is the server known? */
} kafka_conversation;

/** Ends the wait of all requests. */
void kafka_clear_conversation(kafka_conversation *conversation);

/** An empty exchange. */
kafka_exchange *kafka_new_exchange(void);

/**
 * Exchanges are in file scope. In a single pass, one is freed after the frame of its last message, unless it is held.
 * `exchange` may be NULL in both functions.
 */
void kafka_hold_exchange(const kafka_exchange *exchange);
void kafka_release_exchange(const kafka_exchange *exchange);

/** Releases the exchanges of the previous frame, whose tap listeners have run by now. */
void kafka_release_frame_exchanges(void);

/**
 * Remembers a request that is message number `ordinal` of its frame (from 0). On later passes, returns the exchange of
 * the first one that took the message for a request. Never NULL.
 */
kafka_exchange *kafka_request_seen(kafka_conversation *conversation, packet_info *pinfo, unsigned ordinal,
                                   int16_t api_key, int16_t api_version, int32_t correlation_id);

/** Can the response that `data` stands for answer this request? NULL in place of the function: any can. */
typedef bool (*kafka_can_answer)(const kafka_exchange *exchange, void *data);

/**
 * Finds the exchange of a response that is message number `ordinal` of its frame: that of the oldest request with this
 * correlation ID and no response; NULL if there is none. If several requests have it, as some clients never change it,
 * the oldest for which `can_answer` is true. Brokers respond in order, so requests before the last one with a response
 * are only considered if no later one matches: their responses were probably lost.
 */
kafka_exchange *kafka_response_seen(kafka_conversation *conversation, packet_info *pinfo, unsigned ordinal,
                                    int32_t correlation_id, kafka_can_answer can_answer, void *data);

/** The oldest request with this correlation ID and no response for which `can_answer` is true; NULL if none. */
const kafka_exchange *kafka_waiting(kafka_conversation *conversation, int32_t correlation_id,
                                    kafka_can_answer can_answer, void *data);

/** The request with this correlation ID and number if it is still kept for its response; else NULL. */
kafka_exchange *kafka_unanswered_exchange(kafka_conversation *conversation, int32_t correlation_id, unsigned number);

/**
 * The request waits for a response. To be called on the first pass once it was read, since it may say that it wants
 * none (acks=0). Mock brokers answer even then, so the most recent of those requests are kept for
 * kafka_response_seen(). kafka_waiting() does not return them.
 */
void kafka_wait_for_response(kafka_conversation *conversation, kafka_exchange *exchange);

/**
 * The exchange that was kept for message number `ordinal` of the frame; NULL if there is none, or if the message was a
 * response instead of a request or vice versa.
 */
kafka_exchange *kafka_exchange_of(packet_info *pinfo, unsigned ordinal, bool is_request);

/** The same, whether the message is a request or a response. */
kafka_exchange *kafka_any_exchange_of(packet_info *pinfo, unsigned ordinal);

/** Keeps the exchange for later passes, or else for the current frame. */
void kafka_keep_exchange(packet_info *pinfo, unsigned ordinal, bool is_request, kafka_exchange *exchange);

/** Remembers a response whose request was not captured, with the API and version that were determined from it. */
kafka_exchange *kafka_response_guessed(packet_info *pinfo, unsigned ordinal, int16_t api_key, int16_t api_version,
                                       int32_t correlation_id);

/** Removes the exchange that kafka_response_guessed() has stored in this frame. */
void kafka_forget_response(packet_info *pinfo, unsigned ordinal);

/** Sets what kafka_next_ordinal() returns next. */
void kafka_set_ordinal(unsigned ordinal);

/** The number of the message in its frame; each call returns the next one, from 0. */
unsigned kafka_next_ordinal(void);

/** Keeps a text in file scope, once however often it is said. */
const char *kafka_keep_text(const char *text);

#endif
