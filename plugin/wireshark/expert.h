/* expert.h
 * Expert infos
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_EXPERT_H
#define KAFKA_WIRESHARK_EXPERT_H

#include <epan/packet.h>

#include "compat.h"

/** Each has a filter name, kafka.expert.…, and a severity: see expert.c. */
typedef enum {
    KAFKA_FINE,
    /* Errors on which a reader stops. */
    KAFKA_TRUNCATED,                    /* a field extends beyond the end of the message */
    KAFKA_BAD_STRING_LENGTH,
    KAFKA_BAD_BYTES_LENGTH,
    KAFKA_BAD_ARRAY_LENGTH,
    KAFKA_BAD_VARINT,
    KAFKA_BAD_NULL,                     /* null in a field that is not nullable in this version */
    KAFKA_BAD_STRUCT_MARKER,
    KAFKA_BAD_TAGGED_FIELD,             /* invalid size or order of a tagged field */
    /* About whole messages. */
    KAFKA_BAD_SIZE,
    KAFKA_TRAILING,
    KAFKA_TOLERATED_FLAW,               /* see types/flaws.h */
    KAFKA_LIKELY_MISTAKE,               /* see summary/mistakes.h */
    KAFKA_TOO_MANY_ITEMS,
    KAFKA_UNKNOWN_API,
    KAFKA_UNKNOWN_VERSION,
    KAFKA_ASSUMED_VERSION,
    KAFKA_NO_REQUEST,
    KAFKA_CLOCK_STEP,                   /* between a request and its response */
    KAFKA_NO_BEGIN,                     /* the start of the message was not captured */
    KAFKA_INCOMPLETE_MESSAGE,
    KAFKA_UNVERIFIED,                   /* decrypted from a TLS record that lacks its tag */
    KAFKA_NOT_OFFERED,                  /* an API or version that the broker does not support */
    KAFKA_BAD_TOKEN,                    /* a token that is invalid for its SASL mechanism */
    KAFKA_FALLBACK,
    /* Error codes in responses, by their kind: "errors" in schemas/names.json. */
    KAFKA_ERROR_IN_RESPONSE,            /* of none of these kinds */
    KAFKA_ROUTINE_ERROR,                /* part of what clients and brokers do all day */
    KAFKA_RETRIABLE_ERROR,              /* a later request can succeed, maybe at another broker */
    KAFKA_ACCESS_DENIED,
    KAFKA_FENCED,                       /* another member, producer, controller or broker has taken over */
    KAFKA_DATA_LOSS,                    /* records are missing or damaged */
    /* What is wrong with a broker's log: see logs/findings.c. */
    KAFKA_TORN_BATCH,
    KAFKA_OFFSETS_GO_BACK,
    KAFKA_LOG_HAS_GAP,
    KAFKA_UNCLEAN_EPOCH,                /* leader epochs don't fit, or one began with an unclean election */
    KAFKA_OPEN_TRANSACTION,
    KAFKA_BAD_INDEX_ENTRY,
    /* About records. */
    KAFKA_PARTIAL_BATCH,                /* cut off by the broker */
    KAFKA_NO_WHOLE_BATCH,               /* so the consumer cannot advance */
    KAFKA_BAD_BATCH_LENGTH,
    KAFKA_UNKNOWN_MAGIC,
    KAFKA_BAD_RECORD_LENGTH,
    KAFKA_BAD_RECORDS_COUNT,
    KAFKA_BAD_OFFSET_DELTA,
    KAFKA_BAD_CRC,
    KAFKA_BAD_COMPRESSION,
    KAFKA_DECOMPRESSION_LIMIT,
    KAFKA_EMPTY_COMPRESSION,
    KAFKA_NESTED_COMPRESSION,
    /* About structures in byte fields. */
    KAFKA_OLDER_LAYOUT,                 /* a structure in a byte field lacks the fields of its version */
    KAFKA_UNKNOWN_CONTENT,
    KAFKA_BAD_VALUE,                    /* a key or value that does not fit its schema */
    KAFKA_AMBIGUOUS_SCHEMA,             /* several schemas have the ID of a key or value */
    KAFKA_ASSUMED_SCHEMA,               /* its schema was chosen without conclusive evidence */
    KAFKA_IGNORED_SCHEMA,               /* a schema exceeds a limit, or the Protobuf search path lacks it */
    KAFKA_EXPERTS
} kafka_expert;

/** Is told of each of these expert infos; NULL: nobody is. While it is set, they count as listed. */
struct expert_field_info;
extern void (*kafka_expert_listener)(kafka_expert ei, const struct expert_field_info *info, const char *text);

/** Tells the listener, if there is one, of an expert info that one of Wireshark's functions adds. */
void kafka_tell_expert_listener(kafka_expert ei, const char *text);

/** Registers the expert infos. */
void kafka_register_expert(void);

/** Adds an expert info as an item of its own, for `length` bytes of `tvb` from `offset`. `tree` may be NULL. */
void kafka_add_expert_info(proto_tree *tree, packet_info *pinfo, tvbuff_t *tvb, uint32_t offset, uint32_t length,
                           kafka_expert ei, const char *format, ...) G_GNUC_PRINTF(7, 8);

/** Adds kafka.expert_message and kafka.expert_severity for an expert info that the caller adds. `tree` may be NULL. */
void kafka_add_expert_fields(proto_tree *tree, const struct expert_field_info *info, const char *text);
void kafka_add_expert_message(proto_tree *tree, kafka_expert ei, const char *text);

/** The preference kafka.judged_severities: an expert info takes the severity that the observer gives its event. */
extern kafka_pref_bool kafka_has_judged_severities;

/**
 * Wireshark takes a severity from the registration, so this changes it there, unless `severity` is 0 or the user has
 * set one in the preferences. Returns the value that the caller must restore.
 */
int kafka_override_severity(struct expert_field_info *info, int severity);

/** For Wireshark's functions that add the expert info themselves. */
struct expert_field *kafka_expert_field(kafka_expert ei);

/** Are expert infos collected even without a tree: by Wireshark's Expert Information dialog or by tshark -z expert? */
bool kafka_expert_infos_are_listed(void);

/** Does Wireshark itself list them, with those of other dissectors? */
bool kafka_expert_infos_are_tapped(void);

/** Does something refer to the fields that the expert infos of all dissectors share? */
bool kafka_all_expert_infos_are_referenced(void);

/** Adds KAFKA_TOO_MANY_ITEMS as a warning, because filters miss something too. */
void kafka_add_loss(proto_tree *tree, packet_info *pinfo, tvbuff_t *tvb, uint32_t offset, const char *text);

/** Does a filter, a column or -T fields refer to expert infos? `tree` may be NULL. */
bool kafka_expert_infos_are_referenced(const proto_tree *tree);

/** Either of the two. */
bool kafka_expert_infos_are_wanted(const proto_tree *tree);

/** Is the tree visible, or does something refer to a Kafka field or to expert infos? `tree` may be NULL. */
bool kafka_message_is_wanted(proto_tree *tree);

/** Lets the filter names of an expert info match, without the expert info itself. `tree` may be NULL. */
void kafka_add_filters_of(proto_tree *tree, tvbuff_t *tvb, uint32_t offset, kafka_expert ei);

/** Would an expert info of the item, which may be NULL, be shown anywhere? */
bool kafka_is_marked(const proto_item *item, packet_info *pinfo);

/** Adds an expert info to an item, which may be NULL. Does nothing if it would not be shown anywhere. */
void kafka_mark_item(proto_item *item, packet_info *pinfo, kafka_expert ei, const char *format, ...)
    G_GNUC_PRINTF(4, 5);

/**
 * Marks an error code whose item kafka_is_marked(), with another severity than the usual one unless `severity` is 0.
 * Wireshark's expert info has the description, if there is one; kafka.expert_message and the listener get the name.
 */
void kafka_mark_error(proto_item *item, packet_info *pinfo, kafka_expert ei, int severity, const char *name,
                      const char *description);

#endif
