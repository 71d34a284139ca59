/* list_json.h
 * The members of a line of -z kafka,list
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATISTICS_LIST_JSON_H
#define KAFKA_STATISTICS_LIST_JSON_H

#include "summary/message_summary.h"

/** How an exchange has ended. */
typedef enum {
    KAFKA_ENDS_OK,
    KAFKA_ENDS_WITH_ERROR,
    KAFKA_ENDS_UNANSWERED, /* The response was due. */
    KAFKA_ENDS_NOT_DUE,    /* The connection or the capture has ended first. */
    KAFKA_ENDS_NO_RESPONSE_EXPECTED,
    KAFKA_ENDS_UNKNOWN, /* The message that would tell was not decoded completely. */
    KAFKA_ENDINGS
} kafka_ending;

extern const char *const kafka_ending_names[KAFKA_ENDINGS];

/** What a line needs of an exchange, apart from its response. */
typedef struct {
    const kafka_connection *connection;
    const kafka_exchange *exchange; /* NULL: unknown */
    const kafka_api *api;           /* NULL: unknown */
    kafka_moment began;             /* the last segment of the request, or of a response without one */
    char *request;                  /* from kafka_list_parts(); NULL: it was not captured */
    int32_t correlation_id;
    int32_t wait_ms; /* see kafka_allowed_wait() */
    bool is_legacy;
    bool are_settings_known;
} kafka_list_row;

/** Were all fields of the message read? */
bool kafka_is_decoded(const kafka_message_summary *message);

/** Does kafka_print_settings() find every setting that the request may have? */
bool kafka_are_settings_known(const kafka_message_summary *request);

/** Was the message read with the schema of an overlay, whose fields may lack their roles? */
bool kafka_is_foreign(const kafka_message_summary *message);

/** Prints a line with the settings in a request, if any, so that a program can conceal them in error messages. */
void kafka_print_settings(wmem_allocator_t *pool, const kafka_message_summary *request);

/** Adds an error code to an open array. Returns false, and adds nothing, if `is_narrowed` leaves it no subject. */
bool kafka_add_list_error(wmem_strbuf_t *json, wmem_allocator_t *pool, const kafka_message_summary *response,
                          const kafka_error_row *error, bool is_narrowed);

/** Likewise the errors of a response whose SASL token refuses the login, as a JSON array; NULL if not selected. */
const char *kafka_format_list_refusal(wmem_allocator_t *pool, const char *refusal, bool is_narrowed);

/** A line with the members that all exchanges have, for kafka_print_json_line(). */
wmem_strbuf_t *kafka_begin_list_line(const kafka_list_row *row, kafka_ending ending);

#endif
