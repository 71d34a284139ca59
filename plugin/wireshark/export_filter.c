/* export_filter.c
 * The display filter with which tshark writes a capture in two passes
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "export_filter.h"

#include <glib.h>
#include <string.h>

#define LONG_OPTION "--display-filter"

static const char *export_filter;

/* Unlike getopt, this reads on after the argument of an unknown long option. */
void
kafka_find_export_filter(char **words)
{
    const char *filter = NULL;
    bool has_two_passes = false;
    bool writes = false;

    for (char **word = words; word && *word; word++) {
        if (g_str_equal(*word, LONG_OPTION))
            filter = word[1];
        if (g_str_has_prefix(*word, LONG_OPTION "="))
            filter = *word + strlen(LONG_OPTION "=");
        if (**word != '-')
            continue;

        const char *flags = *word + 1;
        size_t flag_count = strspn(flags, KAFKA_TSHARK_FLAGS);
        const char *option = flags + flag_count;
        if (memchr(flags, '2', flag_count))
            has_two_passes = true;
        if (*option == 'w')
            writes = true;
        if (*option == 'Y')
            filter = option[1] ? option + 1 : word[1];
    }
    if (has_two_passes && writes)
        export_filter = filter;
}

const char *
kafka_export_filter(void)
{
    return export_filter;
}
