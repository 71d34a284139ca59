/* certificate_names.c
 * Which hosts a certificate is for
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "certificate_names.h"

#include "cluster/names.h"

#define MAX_LISTED 4

/* The DNS names, or else the common name, and then the addresses; NULL after the last one. */
static const char *
name_at(const kafka_certificate *certificate, unsigned position)
{
    unsigned names = certificate->dns_name_count > 0 ? certificate->dns_name_count : certificate->common_name != NULL;

    if (position < names)
        return certificate->dns_name_count > 0 ? certificate->dns_names[position] : certificate->common_name;
    return position - names < certificate->address_count ? certificate->addresses[position - names] : NULL;
}

static size_t
length_without_root(const char *name)
{
    return strlen(name) - (g_str_has_suffix(name, ".") ? 1 : 0);
}

/* A wildcard stands for characters within one label. */
static bool
matches(const char *pattern, const char *host)
{
    size_t length = length_without_root(pattern), host_length = length_without_root(host);
    const char *wildcard = strchr(pattern, '*');

    if (!wildcard)
        return length == host_length && g_ascii_strncasecmp(pattern, host, length) == 0;

    size_t before = (size_t)(wildcard - pattern), after = length - before - 1;
    return host_length >= before + after && g_ascii_strncasecmp(pattern, host, before) == 0 &&
           g_ascii_strncasecmp(wildcard + 1, host + host_length - after, after) == 0 &&
           !memchr(host + before, '.', host_length - before - after);
}

bool
kafka_certificate_is_for(const kafka_certificate *certificate, const char *host)
{
    for (unsigned i = 0; name_at(certificate, i); i++)
        if (matches(name_at(certificate, i), host))
            return true;
    return false;
}

bool
kafka_has_short_name(const kafka_certificate *certificate)
{
    for (unsigned i = 0; name_at(certificate, i); i++)
        if (!strpbrk(name_at(certificate, i), ".:"))
            return true;
    return false;
}

const char *
kafka_list_certificate_names(const kafka_certificate *certificate)
{
    GString *list = g_string_new("");
    unsigned count = 0;

    for (; name_at(certificate, count); count++)
        if (count < MAX_LISTED)
            g_string_append_printf(list, count > 0 ? ", %s" : "%s", name_at(certificate, count));
    if (count > MAX_LISTED)
        g_string_append_printf(list, " and %u more", count - MAX_LISTED);

    const char *kept = kafka_keep_string(list->str);
    g_string_free(list, true);
    return kept;
}
