/* analyzers.c
 * The table of analyzers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "analyzers.h"

#include "diagnosis/analysis.h"

#define ADDRESS_OF(name) &kafka_##name##_analyzer,

void
kafka_register_analyzers(void)
{
    static const kafka_analyzer *const all[] = { KAFKA_ANALYZERS(ADDRESS_OF) };

    kafka_register_analysis(all, array_length(all));
}
