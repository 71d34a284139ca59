/* message_json.h
 * A message as JSON, for the listeners of the tap "kafka_messages"
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_MESSAGE_JSON_H
#define KAFKA_MESSAGE_MESSAGE_JSON_H

#include <epan/expert.h>

#include "summary/message_summary.h"
#include "types/json_writer.h"
#include "types/wire_view.h"

/** Messages are written as JSON only while this tap has a listener. Its data is a kafka_message_json. */
#define KAFKA_JSON_TAP "kafka_messages"

/** The tap for structures without a message, which have no summary. It is fed only while the other has a listener. */
#define KAFKA_STRUCTURE_TAP "kafka_structures"

/** A message, in packet scope. */
typedef struct kafka_message_json {
    struct kafka_message_json *next; /* another one of a frame that has too many to be tapped one by one; or NULL */
    kafka_message_summary summary;
    const char *text; /* an object with `header`, `body`, and what docs/json.md lists after them; NULL: not selected */
    wmem_array_t *record_bounds;      /* in that text: see kafka_json_writer; may be NULL */
    const kafka_wire_view *wire_view; /* NULL: none was requested */
    const kafka_message *structure;   /* of KAFKA_STRUCTURE_TAP */
    int16_t structure_version;
} kafka_message_json;

/** The name of an expert info's severity, such as "warning" for PI_WARN. */
static inline const char *
kafka_severity_name(uint32_t severity)
{
    return severity >= PI_ERROR ? "error" : severity >= PI_WARN ? "warning" : severity >= PI_NOTE ? "note" : "chat";
}

/** The file of an overlay by which the body is decoded, or else the header; NULL if there is none. Needs an API. */
const char *kafka_schema_file_of(const kafka_message_summary *message);

/** If anybody listens, gives the reader of a message a writer, and collects expert infos from now on. */
void kafka_begin_message_json(kafka_reader *r, bool is_legacy);

/** Takes the writer away again. The listeners then get only the summary. */
void kafka_stop_message_json(kafka_reader *r);

/** What the reader takes next is the header, or the body. Nothing after a failure. Requires r->json. */
void kafka_begin_json_part(kafka_reader *r, bool is_body);

/** Returns a writer for the fields of a group member's subscription or assignment. Requires a message's writer. */
kafka_json_writer *kafka_begin_member_json(void);

/** Adds what that writer has taken, if anything, to `subscriptions` or `assignments`. The names may be NULL. */
void kafka_end_member_json(bool is_assignment, const char *member_id, const char *protocol);

/** Completes the text and passes it to the listeners. The summary of a SASL token lacks its exchange. */
void kafka_end_message_json(kafka_reader *r, const kafka_message_summary *summary, const kafka_exchange *exchange);

/** Completes the text of a structure without a message, and passes it to the listeners. */
void kafka_end_structure_json(kafka_reader *r, const kafka_message *structure, int16_t version);

/** Registers the taps. */
void kafka_register_message_json(void);

#endif
