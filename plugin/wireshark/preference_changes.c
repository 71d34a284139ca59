/* preference_changes.c
 * A callback for changes in a preferences module that the built-in dissector may own
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "preference_changes.h"

#include <epan/prefs-int.h>

#include "internals.h"

static void (*apply_callbacks[2])(void); /* the built-in dissector's, which may be NULL, and ours */

static void
call_apply_callbacks(void)
{
    if (apply_callbacks[0])
        apply_callbacks[0]();
    apply_callbacks[1]();
}

bool
kafka_call_when_applied(module_t *module, void (*callback)(void))
{
    if (!KAFKA_USES_INTERNALS)
        return false;
    apply_callbacks[0] = module->apply_cb;
    apply_callbacks[1] = callback;
    module->apply_cb = call_apply_callbacks;
    return true;
}
