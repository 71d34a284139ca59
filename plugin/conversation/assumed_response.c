/* assumed_response.c
 * The preference that names the API and version of responses whose request was not captured
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "assumed_response.h"

#include <wsutil/report_message.h>
#include <wsutil/strtoi.h>

#include "layout.h"

static const char *preference = "";
static int16_t assumed_key = -1, assumed_version;

/* Returns the key of an API that is given by its name or key, or -1. */
static int16_t
find_key(const char *name)
{
    int16_t key;

    if (ws_strtoi16(name, NULL, &key))
        return kafka_api_of(key) ? key : -1;
    for (const kafka_api *api = kafka_next_api(NULL); api; api = kafka_next_api(api))
        if (g_ascii_strcasecmp(api->name, name) == 0)
            return api->key;
    return -1;
}

static void
parse_preference(void)
{
    assumed_key = -1;
    if (!preference || *preference == '\0')
        return;

    char **words = g_strsplit(preference, ":", 2);
    int16_t key = find_key(g_strstrip(words[0]));
    const char *version = words[1] ? g_strstrip(words[1]) : "";
    if (key >= 0 && ws_strtoi16(version + (*version == 'v'), NULL, &assumed_version) &&
        kafka_version_to_read(kafka_api_of(key)->response, assumed_version) >= 0)
        assumed_key = key;
    else
        report_failure("kafka.assume_response is ignored: \"%s\" is not a known API and version, such as Produce:7",
                       preference);
    g_strfreev(words);
}

void
kafka_register_assumed_response(module_t *module)
{
    prefs_register_string_preference(module, "assume_response", "Decode responses without a request as",
                                     "The API and version of all responses whose request is not in the capture, such "
                                     "as Produce:7. If this is empty, such a response is decoded only if exactly one "
                                     "API and version fits, of all or of those on its connection",
                                     &preference);
    register_init_routine(parse_preference);
}

bool
kafka_assume_response(int16_t *api_key, int16_t *api_version)
{
    *api_key = assumed_key;
    *api_version = assumed_version;
    return assumed_key >= 0;
}
