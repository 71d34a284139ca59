/* reader.h
 * Reads Kafka's types from a message: checks, shows, remembers what has a role
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_READER_H
#define KAFKA_TYPES_READER_H

#include <epan/packet.h>
#include <wsutil/pint.h>

#include "flaws.h"
#include "references.h"
#include "schema.h"
#include "value.h"
#include "wireshark/compat.h"
#include "wireshark/expert.h"
#include "wireshark/referenced.h"

/*
 * The generated functions call those in numbers.h, strings.h and arrays.h. A
 * reader stands at an offset of one message. Each of these functions takes one
 * field off it: it checks the field's length against what is left of the
 * message before it reads or loops, shows the field under `tree` if there is
 * one, calls the role callback for fields that have a role, and moves on.
 *
 * A violation makes the reader fail: the first one is kept with its offset and
 * a reason, an expert info takes the place of the field, nothing is left to
 * read, and every later call returns at once. Only the main reader of a message
 * goes on after a failure, if that is within a tagged field. No function throws,
 * but where a capture holds less of a message than was on the wire (a snaplen):
 * then Wireshark's own exception says so, as everywhere in Wireshark.
 *
 * `hf` is the field's registered id, `role` what the field means beyond its
 * message (KAFKA_NO_ROLE if nothing), `tree` may be NULL. Offsets and lengths
 * are in bytes. How a type lies on the wire is from Kafka's protocol guide,
 * KIP-482 (compact types and tagged fields) and KIP-893 (nullable structs).
 */

/** What the line of a struct says of its fields: see summary.h. */
typedef struct kafka_summary kafka_summary;

/** Writes the fields as JSON: see json_writer.h. */
typedef struct kafka_json_writer kafka_json_writer;

/** Called for each field that has a role, in the order of the wire, whether there is a tree or not. */
typedef void (*kafka_role_callback)(kafka_reader *r, proto_tree *tree, kafka_role role, const kafka_value *value);

#define KAFKA_NO_OFFSET (-1)

/* In kafka_reader.listeners, of all fields, with a role or not: the summary of the message takes them. */
#define KAFKA_FOR_SUMMARY (1 << 30)
#define KAFKA_FOR_JSON (1 << 29)        /* the same for the JSON writer */

/** Whether a message may have the flaws that Kafka tolerates: see kafka_tolerates(). */
typedef enum { KAFKA_UNTRIED, KAFKA_TOLERATED, KAFKA_NOT_TOLERATED } kafka_tolerance;

/** The options of a trial, and the mistakes that a reader has found. Decoding itself needs none of these. */
typedef struct {
    struct kafka_walk *walk;            /* of a trial that stops at the next records field: see walk.h; or NULL */
    const kafka_reader *main_reader;    /* of a whole request or response: it goes on after more flaws than its copies */
    kafka_tolerance tolerance;
    bool limits_tags;                   /* a trial fails at a struct with more tagged fields than is credible */
    bool is_tolerant;                   /* a trial goes on where a reader that is not quiet does: see COMPLAIN */
    bool has_tags;                      /* a struct had tagged fields */
    uint16_t broken_tags;               /* the number of tagged fields that it has failed in, and gone on after */
    uint8_t open_tags;                  /* the number of tagged fields around the field that is read */
    uint32_t unknown_tag_end;           /* of the last tagged field that the schema does not have; 0: none */
    int failure_hf;                     /* the field that was not understood; 0: unknown */
    kafka_flaw flaw;
    uint32_t sound_end;                 /* The batches of the last records field have no fault before this offset. */
} kafka_reader_checks;

#define KAFKA_PATH_LENGTH 4             /* deeper elements have no topic or group of their own */

struct kafka_reader {
    tvbuff_t *tvb;
    packet_info *pinfo;
    const uint8_t *data;                /* what the capture holds of tvb … */
    uint32_t captured;                  /* … in bytes */
    uint32_t offset;                    /* of the next byte */
    uint32_t end;                       /* of what may be read: of the message, or of a tagged field */
    uint32_t element;                   /* where the struct begins that is read, the innermost of arrays; 0: in none */
    uint32_t depth;                     /* the number of arrays of structs around it … */
    uint32_t path[KAFKA_PATH_LENGTH];   /* … and where their current elements begin, from the outermost on */
    int32_t position;                   /* the index of the outermost one in its array */
    int16_t version;                    /* of the message */
    bool flexible;                      /* does the message's version have compact types and tagged fields? */
    bool quiet;                         /* no expert infos: a trial (see kafka_fits) */
    kafka_expert failure;               /* KAFKA_FINE: none */
    uint32_t failure_offset;            /* of the first byte that was not understood */
    uint32_t sized_content;             /* the offset of the last string or bytes that a tree got with its length */
    kafka_role_callback on_role;        /* may be NULL */
    const uint32_t *listeners;          /* by role: who is told of it, each a bit … */
    uint32_t listening;                 /* … and which of them listen to this message; 0: nobody */
    kafka_summary *summary;             /* of the struct that is read; NULL: its item is not visible */
    kafka_json_writer *json;            /* NULL: nobody wants the JSON of the message */
    const kafka_message *message;       /* whose fields are read */
    uint32_t message_offset;            /* where kafka_read_message() has begun to read them */
    const kafka_struct *structure;      /* the innermost one being read, if there is a tree; NULL: none */
    const struct kafka_program *program; /* of the loaded struct that is read next: see loading/program.h */
    kafka_references *references; /* what has to be shown: see references.h; NULL: all */
    const struct kafka_batch_observer *observer; /* see records/observer.h; NULL: none */
    const char *topic;                  /* of the fields being read, as far as there is a tree; NULL: not known */
    const uint8_t *topic_id;            /* its 16 bytes, if the message has them; else NULL */
    kafka_role decided_role;            /* the second role of fields in kafka_decided_roles; KAFKA_NO_ROLE: none */
    kafka_role first_role;              /* of a field whose second role is being reported; else KAFKA_NO_ROLE */
    void *context;                      /* for on_role */
    kafka_role callback_adds;           /* on_role adds the items of this role itself; KAFKA_NO_ROLE: of none */
    bool is_stored;                     /* reads what is in a record: fields have no names across messages */
    bool is_embedded;                   /* reads a structure in a byte field */
    bool is_unselected;                 /* -z kafka,only has ruled out the message, or its current topic */
    bool is_produced;                   /* records are on the way to the broker, which gives them their offsets … */
    int64_t assigned_offset;            /* … from this one on; KAFKA_NO_OFFSET: no response has said it */
    kafka_reader_checks checks;
};

/* ------------------------------------------------------------------------------------------ fields without a tree */

/** Is on_role called for fields with this role? */
static inline bool
kafka_is_heard(const kafka_reader *r, kafka_role role)
{
    return role != KAFKA_NO_ROLE && (r->listeners[role] & r->listening) != 0;
}

/** Does nobody see or hear of a field with this role, or without one? Then it can be passed over. */
static inline bool
kafka_is_unheard(const kafka_reader *r, const proto_tree *tree, kafka_role role)
{
    return !tree && (r->listeners[role] & r->listening) == 0;
}

/** Does the message have `length` more bytes, all of which were captured? False after a failure. */
static inline bool
kafka_holds(const kafka_reader *r, uint32_t length)
{
    return r->end - r->offset >= length && r->captured >= r->offset + length;
}

/** The next `length` bytes, which must be there in the message. Throws if the capture does not hold them. */
static inline const uint8_t *
kafka_next_bytes(const kafka_reader *r, uint32_t length)
{
    if (G_UNLIKELY(r->captured < r->offset + length))
        tvb_ensure_bytes_exist(r->tvb, (int)r->offset, (int)length);
    return r->data + r->offset;
}

/** `length` bytes of the reader's buffer, from `offset` on. Throws if the capture does not hold them. */
static inline const uint8_t *
kafka_bytes_at(const kafka_reader *r, uint32_t offset, int32_t length)
{
    bool is_there = length >= 0 && offset <= r->captured && (uint32_t)length <= r->captured - offset;

    return G_LIKELY(is_there) ? r->data + offset : tvb_get_ptr(r->tvb, (int)offset, length);
}

/** Passes over a field of `length` bytes, at least 1, that nobody is told of. If false, it has to be read. */
static inline bool
kafka_pass_over(kafka_reader *r, const proto_tree *tree, kafka_role role, uint32_t length)
{
    if (!kafka_is_unheard(r, tree, role) || !kafka_holds(r, length))
        return false;
    r->offset += length;
    return true;
}

/* -------------------------------------------------------------------------------------------------- whole messages */

/** A reader that stands at the beginning of `tvb`, with all of it to read, no role callback and no context. */
void kafka_reader_init(kafka_reader *r, tvbuff_t *tvb, packet_info *pinfo);

/** Lets a reader read another buffer; its offset and end are to be set, too. */
void kafka_set_buffer(kafka_reader *r, tvbuff_t *tvb);

/** Calls `on_role` for all fields that have a role; NULL: for none. */
void kafka_tell_roles(kafka_reader *r, kafka_role_callback on_role, void *context);

/** Returns a copy of `r` that reads ahead without any effect but the calls of `on_role`, and that never throws. */
kafka_reader kafka_trial_reader(const kafka_reader *r, kafka_role_callback on_role, void *context);

/** Reads a message's fields in r->version, from where the reader stands, without an item around them. */
static inline void
kafka_read_fields(kafka_reader *r, proto_tree *tree, const kafka_message *message)
{
    const kafka_message *outer = r->message;

    r->message = message;
    message->dissect(r, tree);
    r->message = outer;
}

/**
 * Reads a message's fields in a version, from where the reader stands, and shows
 * them under an item of their own. Bytes may be left behind it. `version` must
 * be one of the message's.
 */
void kafka_read_message(kafka_reader *r, proto_tree *tree, const kafka_message *message, int16_t version);

/**
 * A trial that shows nothing and never throws: are the bytes from `offset` to the
 * end of `tvb` that message in that version, without any violation? False if the
 * capture does not hold all of them.
 */
bool kafka_fits(tvbuff_t *tvb, packet_info *pinfo, uint32_t offset, const kafka_message *message, int16_t version);

/**
 * Has the reader failed, if only within a tagged field, or left bytes unread? Any bytes fit into an unknown tagged
 * field, so together with a forbidden null, one of those counts as unread bytes.
 */
static inline bool
kafka_is_misfit(const kafka_reader *r)
{
    if (r->failure != KAFKA_FINE || r->offset < r->end)
        return true;
    if (G_LIKELY(r->checks.flaw.kind < KAFKA_FORBIDDEN_NULL))
        return false;
    return r->checks.flaw.kind == KAFKA_BROKEN_TAG || r->checks.unknown_tag_end != 0;
}

/** The bytes from `offset` to `end` of the reader's tvb, as an item; nothing if there are none. `tree` may be NULL. */
void kafka_show_undecoded(const kafka_reader *r, proto_tree *tree, uint32_t offset, uint32_t end);

/**
 * What is behind the last field that the reader took, up to the end of its tvb: all
 * from the field that it failed at, or bytes left over, with an expert info.
 */
void kafka_show_remaining(const kafka_reader *r, proto_tree *tree);

/* -------------------------------------------------------------------------------------- for the files of the types */

#define NULL_LENGTH (-1)

/** The name of a registered field. */
const char *kafka_name_of(int hf);

/** Makes the reader fail where it stands; false if it had failed before. Called through FAIL and COMPLAIN. */
bool kafka_fail(kafka_reader *r, kafka_expert failure);

/*
 * The field at r->offset breaks a rule, and what follows can't be found. Only the
 * first failure counts. A macro, so that trials format no text.
 */
#define FAIL(r, tree, hf, ei, format, ...)                                                             \
    do {                                                                                               \
        if ((r)->failure == KAFKA_FINE && !(r)->quiet)                                                 \
            kafka_add_expert_info((tree), (r)->pinfo, (r)->tvb, (r)->offset, 0, (ei), "%s: " format,   \
                                  kafka_name_of(hf), __VA_ARGS__);                                     \
        if (kafka_fail((r), (ei)))                                                                     \
            (r)->checks.failure_hf = (hf);                                                             \
    } while (0)

/* The field breaks a rule, but all that follows can be read; only a trial fails, unless it is tolerant. */
#define COMPLAIN(r, item, ei, ...)                                  \
    do {                                                            \
        if (!(r)->quiet)                                            \
            kafka_mark_item((item), (r)->pinfo, (ei), __VA_ARGS__); \
        else if (!(r)->checks.is_tolerant)                          \
            kafka_fail((r), (ei));                                  \
    } while (0)

/**
 * Calls the role callback for a field, and shows it under the role's
 * name too, if something refers to that.
 */
void kafka_report_role(kafka_reader *r, proto_tree *tree, kafka_role role, const kafka_value *value);

/** The reader keeps the first flaw of the most severe kind. */
static inline void
kafka_note_flaw(kafka_reader *r, kafka_flaw flaw)
{
    if (flaw.kind > r->checks.flaw.kind)
        r->checks.flaw = flaw;
}

/** A null: a violation unless the field is nullable. */
void kafka_check_null(kafka_reader *r, proto_item *item, int hf, bool nullable);

/** An item whose length is known only when its parts were read. */
typedef struct {
    proto_item *item;
    proto_tree *tree;                   /* where its parts go */
    uint32_t start;
    bool lacks_elements;                /* an expert info says that the array does not show all of them */
} open_item;

/** Opens an item, an FT_NONE, for what begins where the reader stands. */
open_item kafka_open_struct(kafka_reader *r, proto_tree *tree, int hf, int ett);

/** The item ends where the reader stands now. */
void kafka_close_item(const kafka_reader *r, const open_item *open);

static inline uint32_t
left(const kafka_reader *r)
{
    return r->end - r->offset;
}

/** What left() counts the bytes of, for the text of a failure. */
static inline const char *
kafka_whole_name(const kafka_reader *r)
{
    return r->checks.open_tags > 0 ? "tagged field" : "message";
}

static inline bool
is_visible(proto_tree *tree)
{
    return tree && PTREE_DATA(tree)->visible;
}

/** Are there `length` bytes left of the message? A failure if not. */
static inline bool
has_bytes(kafka_reader *r, proto_tree *tree, int hf, uint32_t length)
{
    if (left(r) < length)
        FAIL(r, tree, hf, KAFKA_TRUNCATED, "field length %u exceeds remaining %s length %u", length,
             kafka_whole_name(r), left(r));
    return left(r) >= length && r->failure == KAFKA_FINE;
}

/* Takes what a length announced and was checked against what is left. Throws if the capture does not hold it. */
static inline void
take(kafka_reader *r, uint32_t length)
{
    kafka_next_bytes(r, length);
    r->offset += length;
}

#endif
