/* replaced.h
 * API keys and error codes of Apache's to which an overlay gives another meaning
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CONVERSATION_REPLACED_H
#define KAFKA_CONVERSATION_REPLACED_H

#include <stdint.h>

/*
 * Much code compares keys and codes with Apache's constants. So that none of it mistakes a replaced number, exchanges
 * and summaries hold such a number with its sign bit set. Only its display needs the number as it was sent.
 */

#define KAFKA_REPLACEABLE 512 /* Apache's keys and codes are below this */

typedef struct {
    bool is_replaced[KAFKA_REPLACEABLE];
} kafka_replaced;

extern kafka_replaced kafka_replaced_keys, kafka_replaced_codes;

static inline void
kafka_mark_replaced(kafka_replaced *set, int16_t sent)
{
    if ((uint16_t)sent < KAFKA_REPLACEABLE)
        set->is_replaced[sent] = true;
}

/** A number from the wire as exchanges and summaries hold it. */
static inline int16_t
kafka_as_held(const kafka_replaced *set, int16_t sent)
{
    return (uint16_t)sent < KAFKA_REPLACEABLE && set->is_replaced[sent] ? (int16_t)(INT16_MIN + sent) : sent;
}

/** The reverse. It leaves a number from the wire unchanged. */
static inline int16_t
kafka_as_sent(const kafka_replaced *set, int16_t held)
{
    return held < INT16_MIN + KAFKA_REPLACEABLE && set->is_replaced[held - INT16_MIN] ? (int16_t)(held - INT16_MIN)
                                                                                      : held;
}

/** The name of an error code of the current protocol, as it is held or sent; NULL if it is unknown. */
const char *kafka_name_of_error(int16_t code);

#endif
