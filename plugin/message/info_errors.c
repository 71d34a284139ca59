/* info_errors.c
 * The error codes in the Info column, each with what it applies to
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "info_errors.h"

#include "conversation/apis.h"
#include "places.h"
#include "types/reader.h"

static void
append_code(const kafka_info_scope *scope, const kafka_error_row *error)
{
    const char *name = kafka_error_name(scope->message, error->code);

    kafka_mark_info_part(scope->marks, scope->line, KAFKA_MARK_ERROR_CODE, error->code);
    if (name)
        kafka_append_word(scope->line, name);
    else
        kafka_append_number(scope->line, " error ", error->code);
    kafka_begin_info_part(scope, KAFKA_MARK_PLACES);
    if (error->secondary_hf) {
        kafka_append(scope->line, " in");
        kafka_append_word(scope->line, kafka_name_of(error->secondary_hf));
    }
}

/* For entries that name nothing, such as the results of CreateAcls: "for entry 2 of 3", or "for 2 of 3 entries". */
static void
append_share(const kafka_info_scope *scope, const kafka_error_row *first)
{
    unsigned same = 0, all = scope->message->successes;

    for (const kafka_error_row *error = scope->message->errors; error; error = error->next) {
        same += error->entry != 0 && error->code == first->code;
        all += error->entry != 0;
    }
    if (same == all)
        return;
    kafka_append_number(scope->line, same == 1 ? " for entry " : " for ", same == 1 ? first->position + 1LL : same);
    kafka_append_number(scope->line, " of ", all);
    kafka_append(scope->line, same == 1 ? "" : " entries");
}

void
kafka_append_more_errors(const kafka_info_scope *scope, unsigned count)
{
    kafka_append_omitted_count(scope, count);
    kafka_append(scope->line, count == 1 ? " more error" : " more errors");
}

static void
find_errors(kafka_outcome *found, const kafka_info_scope *scope)
{
    for (const kafka_error_row *error = scope->message->errors; error; error = error->next) {
        unsigned i = 0;
        if (!kafka_is_in_scope(scope, error->entry))
            continue;
        found->has_general |= !kafka_has_place(error);
        while (i < found->codes &&
               (found->named[i]->code != error->code || found->named[i]->secondary_hf != error->secondary_hf))
            i++;
        if (i == KAFKA_MAX_NAMED)
            found->others++;
        else if (i == found->codes)
            found->named[found->codes++] = error;
    }
}

void
kafka_append_errors(kafka_outcome *found, const kafka_info_scope *scope)
{
    unsigned shown = 0;

    find_errors(found, scope);
    for (int has_place = true; has_place >= false; has_place--) {
        for (unsigned i = 0; i < found->codes; i++) {
            const kafka_error_row *error = found->named[i];
            if (kafka_has_place(error) != has_place)
                continue;
            if (shown++ > 0)
                kafka_append_separator(scope, ";");
            append_code(scope, error);
            if (error->entry != 0 && scope->entry == KAFKA_ALL_ENTRIES && !has_place)
                append_share(scope, error);
            found->ends_with_place = kafka_append_failed_places(scope, error);
        }
    }
    if (found->others > 0)
        kafka_append_more_errors(scope, found->others);
}

bool
kafka_may_quote_errors(const kafka_message_summary *message)
{
    const kafka_exchange *forwarded = message->exchange ? message->exchange->inner : NULL;
    const kafka_api *api = forwarded ? kafka_api_of(forwarded->api_key) : message->api;

    if (!api || api->is_private)
        return false;
    for (unsigned i = 0; i < api->request->field_count; i++)
        if (api->request->roles[i] == KAFKA_CONFIG_VALUE)
            return false;
    return true;
}
