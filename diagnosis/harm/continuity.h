/* continuity.h
 * Whether a client works until the capture ends, slows down, stops or finishes
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_CONTINUITY_H
#define KAFKA_DIAGNOSIS_HARM_CONTINUITY_H

#include "diagnosis/core/analyzer.h"

/** A client that both writes and reads has the earlier of its two states. */
typedef enum {
    KAFKA_STOPPED,
    KAFKA_SLOWED,
    KAFKA_OUT_OF_VIEW, /* it was sent to another broker, or its later requests cannot be read */
    KAFKA_PAUSED,      /* the capture is too short to tell its silence from its usual pace */
    KAFKA_ACTIVE,
    KAFKA_FINISHED,
    KAFKA_NO_WORK /* it only connects, looks up, or keeps up its membership */
} kafka_continuity_state;

typedef struct {
    kafka_continuity_state state;
    int64_t last;              /* the time of its last successful work */
    const char *work;          /* what that was: "write", "Fetch", "commit" or "request" */
    const char *since;         /* a phrase about what it has done since, if it has stopped */
    bool is_gone;              /* it has left its group or closed its connections */
    double rate, earlier_rate; /* records per second, if it has slowed down */
    int64_t record_age;        /* of the last new records that it sent; 0: there were none */
} kafka_continuity;

/** Once the capture has ended. It needs kafka_findings_are_required. */
kafka_continuity kafka_continuity_of(const kafka_client *client);

#endif
