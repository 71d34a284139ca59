/* preferences.h
 * Reads preferences that another dissector has registered
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_PREFERENCES_H
#define KAFKA_WIRESHARK_PREFERENCES_H

#include <epan/prefs.h>

#include <epan/prefs-int.h>

static inline bool
kafka_has_preference(module_t *module, const char *name)
{
    return prefs_find_preference(module, name) != NULL;
}

/** Returns false if there is no such preference. */
static inline bool
kafka_preference_is_on(const char *module, const char *name)
{
    pref_t *preference = prefs_find_preference(prefs_find_module(module), name);

    return preference && prefs_get_bool_value(preference, pref_current);
}

#endif
