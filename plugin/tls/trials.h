/* trials.h
 * The limit on all searches for keys in a capture
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TLS_TRIALS_H
#define KAFKA_TLS_TRIALS_H

#include <epan/prefs.h>

#include "piece.h"

/* A "trial" is one key tried on one short record, which takes about a microsecond. Other work counts by its time. */

/** The preference kafka.tls_key_trials. */
uint64_t kafka_trial_limit(void);

/** How much of it the capture has not spent yet. */
uint64_t kafka_trials_left(void);

void kafka_spend_trials(uint64_t count);

/** A trial on a longer record takes longer, and counts several times. */
static inline unsigned
kafka_trials_for(const kafka_tls_piece *record)
{
    return 1 + record->length / 2048;
}

void kafka_register_key_trials(module_t *module);

#endif
