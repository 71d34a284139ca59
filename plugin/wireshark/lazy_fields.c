/* lazy_fields.c
 * Fields that are registered on demand
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "lazy_fields.h"

#define MAX_INITIALIZERS 4

static prefix_initializer_t initializers[MAX_INITIALIZERS];
static unsigned initializer_count;
static bool is_suspended;

void
kafka_register_lazy_fields(prefix_initializer_t initializer)
{
    DISSECTOR_ASSERT(initializer_count < MAX_INITIALIZERS);
    initializers[initializer_count++] = initializer;
}

/* Each initializer is removed before it runs, since a lookup of its own would call this function again. */
static void
run_initializers(const char *name)
{
    while (initializer_count > 0 && !is_suspended)
        initializers[--initializer_count](name);
}

void
kafka_handoff_lazy_fields(void)
{
    proto_register_prefix("kafka", run_initializers);
}

void
kafka_register_lazy_fields_now(void)
{
    run_initializers("");
}

/* Wireshark calls the function of a prefix only once. */
void
kafka_suspend_lazy_fields(bool suspends)
{
    is_suspended = suspends;
    if (!suspends && initializer_count > 0)
        kafka_handoff_lazy_fields();
}
