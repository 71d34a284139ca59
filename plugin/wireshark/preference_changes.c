/* preference_changes.c
 * A callback for changes in a preferences module that the built-in dissector may own
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "preference_changes.h"

#include <epan/prefs-int.h>

#include "internals.h"

#define MAX_CALLBACKS 3

static void (*apply_callbacks[MAX_CALLBACKS])(void); /* the built-in dissector's, if it has one, and ours */
static unsigned callback_count;

static void
call_apply_callbacks(void)
{
    for (unsigned i = 0; i < callback_count; i++)
        apply_callbacks[i]();
}

bool
kafka_call_when_applied(module_t *module, void (*callback)(void))
{
    if (!KAFKA_USES_INTERNALS)
        return false;
    if (callback_count == 0 && module->apply_cb)
        apply_callbacks[callback_count++] = module->apply_cb;
    DISSECTOR_ASSERT(callback_count < MAX_CALLBACKS);
    apply_callbacks[callback_count++] = callback;
    module->apply_cb = call_apply_callbacks;
    return true;
}
