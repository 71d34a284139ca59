/* standing.h
 * How each client has fared
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_JUDGE_STANDING_H
#define KAFKA_DIAGNOSIS_JUDGE_STANDING_H

#include "diagnosis/core/findings.h"
#include "diagnosis/harm/continuity.h"

typedef enum {
    KAFKA_CLIENT_HARMED,      /* it has an episode that is a warning or an error */
    KAFKA_CLIENT_UNDECIDED,   /* the capture does not show that it succeeded */
    KAFKA_CLIENT_UNCONFIRMED, /* it writes with acks=0 */
    KAFKA_CLIENT_UNHARMED
} kafka_standing;

typedef struct {
    const kafka_client *client;
    kafka_standing standing;
    unsigned attempted, succeeded; /* a bit for each activity */
    const kafka_episode *worst;    /* NULL: it has none */
    kafka_continuity continuity;
} kafka_client_standing;

/**
 * Once findings are ranked: a kafka_client_standing for each client that has tried anything, whatever is selected.
 * To be freed with g_array_unref().
 */
GArray *kafka_judge_clients(void);

#endif
