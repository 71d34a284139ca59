/* selection.h
 * Applies the selectors of -z kafka,only to messages, exchanges and records
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_SELECTION_H
#define KAFKA_MESSAGE_SELECTION_H

#include "message_json.h"

/** A message must match one value of each kind that is given. */
typedef enum {
    KAFKA_BY_API,
    KAFKA_BY_CLIENT,
    KAFKA_BY_BROKER,
    KAFKA_BY_GROUP,
    KAFKA_BY_TOPIC,
    KAFKA_BY_FRAMES,
    KAFKA_BY_FROM, /* see time_range.h */
    KAFKA_BY_UNTIL,
    KAFKA_AS_CONTEXT, /* selects nothing, but has these APIs and topics described, and all messages of an overlay */
    KAFKA_SELECTOR_KINDS
} kafka_selector_kind;

typedef struct {
    uint32_t first, last;
} kafka_frame_range;

/** The selectors, and what they have found so far. */
extern struct kafka_selection {
    unsigned kinds; /* a bit for each kind that is given */
    struct {
        GHashTable *given, *matched, *seen; /* sets of names; `seen` grows only until something is selected */
        GSList *patterns;                   /* the clients or topics that are given with ~= */
    } names[KAFKA_SELECTOR_KINDS];
    GSList *frames;             /* kafka_frame_range */
    int64_t selected, left_out; /* messages or records */
    int64_t unnamed;            /* those that are left out and have a topic whose name is unknown */
    bool is_count_partial;      /* the batches' headers do not tell how many records are left out */

    /* Called before a decision that the unknown name of a topic ID could change. May be NULL. */
    void (*on_unnamed_topic)(void);
    /* Called after `unnamed` has grown. May be NULL. */
    void (*on_unnamed_left_out)(void);
} kafka_selection;

/** Is it a request with records, or the response to one? In Kafka 0.7, those are the requests without a response. */
static inline bool
kafka_is_write(const kafka_message_summary *message)
{
    return message->api && (message->is_legacy ? !message->api->response : message->api->request->has_records);
}

/** Reads FIRST-LAST. Returns the text after it, or NULL if it is no range of frames. */
const char *kafka_parse_frames(const char *text, kafka_frame_range *range);

/** Before the body: if the message cannot be selected, ends its JSON and its wire view, and returns true. */
bool kafka_rule_out(kafka_reader *r, const kafka_message_summary *message, const kafka_message *body, int16_t version);

/** Can the records of this topic be selected? `topic` may be NULL. */
bool kafka_may_select_topic(wmem_allocator_t *pool, const kafka_topic_row *topic);

/** For tap listeners: the final decisions on a message and on the records of a partition, which are counted. */
bool kafka_select_message(wmem_allocator_t *pool, const kafka_message_json *message);
bool kafka_select_records(const packet_info *pinfo, const kafka_message_summary *message,
                          const kafka_partition_row *row);

/** What the messages of an exchange have matched so far. Initially zero. */
typedef struct {
    unsigned kinds;
    bool has_unnamed; /* All other kinds match, and the name of a topic is unknown. */
} kafka_match;

/** Compares the request or the response of an exchange, whose time is `began`. Either message may match a kind. */
void kafka_match_exchange(kafka_match *so_far, wmem_allocator_t *pool, const kafka_message_summary *message,
                          kafka_moment began);

/** For a Fetch that is overdue or has failed as a whole: also compares the topics that are only in its session. */
void kafka_match_session(kafka_match *so_far, const kafka_connection *connection, const kafka_exchange *exchange);

bool kafka_is_selected(kafka_match so_far);

/** Is an error in a selected exchange about a selected topic, and not about another group than the selected ones? */
bool kafka_select_subject(const kafka_error_subject *subject);

#endif
