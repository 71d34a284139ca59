/* context.h
 * The state that is shared while a message is dissected
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_CONTEXT_H
#define KAFKA_MESSAGE_CONTEXT_H

#include "conversation/assigned_offsets.h"
#include "conversation/conversation.h"
#include "conversation/topic_ids.h"
#include "decisions.h"
#include "embedded/group_protocols.h"
#include "info_column.h"
#include "records/observer.h"
#include "sasl/sasl.h"
#include "snapshot.h"
#include "summary/builder.h"

/** State of the message that is being dissected; the context of its reader's role callback. */
typedef struct kafka_dissection {
    kafka_reader reader;                /* the first member: see kafka_reader_init() */
    proto_tree *tree;
    kafka_conversation *conversation;
    unsigned ordinal;
    unsigned earlier_requests;          /* in the conversation; on later passes, all of them */
    kafka_exchange *exchange;           /* NULL: request not captured, or too short for a correlation ID */
    bool is_request;
    bool is_new_request;                /* first pass */
    bool lacks_links;                   /* to the request or response, which are shown behind the header */
    bool has_excess_size;               /* the body is complete, and the rest that the size announces was not sent */
    bool ends_at_error;                 /* the body is a refusal of which only the error code can be read */
    kafka_value error_message;          /* the last one in the message */
    kafka_group_protocol embedded;
    int64_t compression;                /* compression type of the metrics that follow */
    kafka_snapshot_fragment fragment;
    kafka_topic_pair topics;
    kafka_undecided undecided;
    kafka_broker_versions *broker_versions; /* from this message, on the first pass */
    bool is_shown;                      /* in the Info column or in the tree */
    bool is_marked;                     /* somebody sees its expert infos */
    bool is_tapped;
    bool is_analyzed;                   /* it is passed to the cluster model and the analyzers */
    bool proves_topics;                 /* it is passed to cluster/topic_proofs.h */
    bool shows_batch_links;             /* see batch_links.h */
    kafka_batch_observer observer;      /* the same */
    const kafka_field *last_linked_field; /* the last one before the previous records field; NULL: none */
    kafka_summary_builder builder;
    const char *title;                  /* of a message without an API, for the Info column; NULL: it has one */
    const char *forwarded;              /* the same of the forwarded message in an Envelope; NULL: none */
    kafka_info info;                    /* the last member: see kafka_begin_info() */
} kafka_dissection;

/** For whom kafka_message_on_role() listens to fields that have a role: see kafka_reader.listeners. */
enum {
    KAFKA_FOR_MESSAGE = 1 << 0,         /* what the message itself shows of them */
    KAFKA_FOR_LATER_MESSAGES = 1 << 1,  /* which need to know them */
    KAFKA_FOR_LATER_TOPICS = 1 << 2,    /* the same of topics: see kafka_message.tells_topics */
    KAFKA_FOR_ASSIGNMENTS = 1 << 3,     /* which contain topics for the summary */
    KAFKA_FOR_PRODUCED = 1 << 4,        /* records in a request show the offsets from its response */
    KAFKA_FOR_ERRORS = 1 << 5,          /* which are marked, or make the message say nothing else */
    KAFKA_FOR_OFFSETS = 1 << 6,         /* that the broker gave to produced records */
    KAFKA_FOR_INFO = 1 << 7,
    KAFKA_FOR_PARTIES = 1 << 8,
    KAFKA_FOR_RECORDS = 1 << 9,         /* their producer, and the lag */
    KAFKA_FOR_TAP = 1 << 10,
    KAFKA_FOR_ANALYSIS = 1 << 11,       /* the cluster model, and all analyzers of the message's API */
    KAFKA_FOR_BATCH_LINKS = 1 << 12,
    KAFKA_FOR_SESSION = 1 << 13,        /* see session_topics.h */

    /* Those that act where the field is read, and those that read the summary afterwards. */
    KAFKA_ROLE_HANDLERS = KAFKA_FOR_MESSAGE | KAFKA_FOR_LATER_MESSAGES | KAFKA_FOR_LATER_TOPICS |
                          KAFKA_FOR_ASSIGNMENTS | KAFKA_FOR_PRODUCED | KAFKA_FOR_ERRORS,
    KAFKA_SUMMARY_READERS = KAFKA_FOR_ERRORS | KAFKA_FOR_OFFSETS | KAFKA_FOR_INFO | KAFKA_FOR_PARTIES |
                            KAFKA_FOR_RECORDS | KAFKA_FOR_TAP | KAFKA_FOR_ANALYSIS | KAFKA_FOR_BATCH_LINKS |
                            KAFKA_FOR_SESSION
};

/** Who they are by role, for a message of this API; NULL stands for any other. */
const uint16_t *kafka_message_listeners(const kafka_api *api);

/** Called once, at handoff: the observer must be registered. */
void kafka_handoff_message_roles(void);

/** Keeps the offsets that a response has assigned to the records of its request. First pass only. */
void kafka_keep_assigned_offsets(kafka_dissection *m);

/** The role callback of the reader of a message. */
void kafka_message_on_role(kafka_reader *r, proto_tree *tree, kafka_role role, const kafka_value *value);

#endif
