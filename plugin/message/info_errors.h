/* info_errors.h
 * The error codes in the Info column, each with what it applies to
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_INFO_ERRORS_H
#define KAFKA_MESSAGE_INFO_ERRORS_H

#include "info_scope.h"

/** The errors in a scope. */
typedef struct {
    const kafka_error_row *named[KAFKA_MAX_NAMED]; /* the first row of each code */
    unsigned codes;
    unsigned others;      /* rows with further codes */
    bool has_general;     /* One has no place, and so applies to all that follows. */
    bool ends_with_place; /* of the text */
} kafka_outcome;

/** Appends each error code with its places; codes without a place come last. `found` must be zero, and is filled. */
void kafka_append_errors(kafka_outcome *found, const kafka_info_scope *scope);

/**
 * May the column show the broker's error message? Not if the request can set values of settings, which the message may
 * quote and which may be passwords. The Flow Graph passes the column on.
 */
bool kafka_may_quote_errors(const kafka_message_summary *message);

/** Appends "; 2 more errors". */
void kafka_append_more_errors(const kafka_info_scope *scope, unsigned count);

#endif
