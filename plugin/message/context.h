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
#include "demand_table.h"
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
    kafka_exchange *kept;               /* the exchange that the first pass has kept for it; NULL: none */
    bool is_request;
    bool is_new_request;                /* first pass */
    bool lacks_links;                   /* to the request or response, which are shown behind the header */
    bool has_excess_size;               /* the body is complete, and the rest that the size announces was not sent */
    bool ends_at_error;                 /* the body is a refusal of which only the error code can be read */
    kafka_group_protocol embedded;
    int64_t compression;                /* compression type of the metrics that follow */
    kafka_snapshot_fragment fragment;
    kafka_topic_pair topics;
    kafka_undecided undecided;
    kafka_broker_versions *broker_versions; /* from this message, on the first pass */
    kafka_batch_observer observer;      /* see batch_links.h */
    kafka_summary_builder builder;
    const char *title;                  /* of a message without an API, also in stored golden texts; NULL: it has one */
    const char *forwarded;              /* the same of the forwarded message in an Envelope; NULL: none */
    kafka_info info;                    /* the last member: see kafka_begin_info() */
} kafka_dissection;

/** Does any of these consumers of demand_table.h want the message? */
static inline bool
kafka_wants(const kafka_dissection *m, uint32_t consumers)
{
    return (m->reader.listening & consumers) != 0;
}

/** Before the header: sets the demands, and sets m->tree to NULL if nobody wants it. False: skip the message. */
bool kafka_find_message_demands(kafka_dissection *m);

/** Before the body: applies the selectors, adds the demands that depend on the API, and prepares the reader. */
void kafka_find_body_demands(kafka_dissection *m, const kafka_api *api, const kafka_message *body, int16_t version);

/** Called once, at handoff. */
void kafka_handoff_message_roles(void);

/** Keeps the offsets that a response has assigned to the records of its request. First pass only. */
void kafka_keep_assigned_offsets(kafka_dissection *m);

/** The kind of expert info for an error code in a response. */
kafka_expert kafka_expert_of_error_in(const kafka_exchange *exchange, int64_t code);

/** The role callback of the reader of a message. */
void kafka_message_on_role(kafka_reader *r, proto_tree *tree, kafka_role role, const kafka_value *value);

#endif
