/* timestamp.c
 * Parses the times of --from and --until
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "timestamp.h"

#include <glib.h>

/* May 1970 to 2286. Other numbers are more likely seconds, microseconds or a date such as 20261217. */
#define MIN_EPOCH_MS INT64_C(10000000000)
#define MAX_EPOCH_MS INT64_C(9999999999999)

static void
replace(char **text, const char *pattern, const char *replacement)
{
    g_autoptr(GRegex) regex = g_regex_new(pattern, G_REGEX_CASELESS, 0, NULL);
    g_autofree char *old = *text;

    *text = g_regex_replace(regex, old, -1, 0, replacement, 0, NULL);
}

bool
timestamp_parse(const char *text, bool is_end, int64_t *ms)
{
    g_autofree char *iso = g_strstrip(g_utf8_make_valid(text, -1));
    gint64 number;

    if (g_ascii_string_to_signed(iso, 10, 0, MAX_EPOCH_MS, &number, NULL)) {
        *ms = number;
        return number == 0 || number >= MIN_EPOCH_MS;
    }

    /* GLib parses only complete ISO 8601 times: normalize the zone, then add the time of day or the seconds. */
    replace(&iso, " *(UTC|GMT|Z)$", "Z");
    replace(&iso, " +(?=[+-][0-9:]+$)", "");
    replace(&iso, "^[0-9]{4}-[0-9]{2}-[0-9]{2}(?=$|[Z+-])", is_end ? "\\0T23:59:59.9999" : "\\0T00:00:00");
    replace(&iso, "[T ][0-9]{2}:[0-9]{2}(?=$|[Z+-])", "\\0:00");

    g_autoptr(GTimeZone) utc = g_time_zone_new_utc();
    g_autoptr(GDateTime) time = g_date_time_new_from_iso8601(iso, utc);
    if (time)
        *ms = g_date_time_to_unix(time) * 1000 + g_date_time_get_microsecond(time) / 1000;
    return time != NULL;
}
