/* trials.c
 * The limit on all searches for keys in a capture
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "trials.h"

static unsigned limit = 15'000'000;
static uint64_t spent;

uint64_t
kafka_trial_limit(void)
{
    return limit;
}

uint64_t
kafka_trials_left(void)
{
    return limit - MIN(spent, limit);
}

void
kafka_spend_trials(uint64_t count)
{
    spent += count;
}

static void
begin_capture(void)
{
    spent = 0;
}

void
kafka_register_key_trials(module_t *module)
{
    prefs_register_uint_preference(
        module, "tls_key_trials", "Limit of the search for TLS keys",
        "If no captured handshake names the key of a TLS connection, it is found by trying the "
        "sessions in the key log. This is the number of such trials for a whole capture. "
        "A million take about a second",
        10, &limit);
    register_init_routine(begin_capture);
}
