/* value_names.c
 * The names of API keys and error codes in an overlay
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "value_names.h"

#include "conversation/apis.h"

static int
compare_values(const void *left, const void *right)
{
    uint32_t a = ((const value_string *)left)->value, b = ((const value_string *)right)->value;

    return (a > b) - (a < b);
}

/* Fields point to `table`, so it is changed in place. Wireshark's binary search needs the unsigned order. */
static void
replace_names(value_string_ext *table, const char *table_name, wmem_array_t *names)
{
    static const value_string none[] = { { 0, NULL } };
    unsigned count = wmem_array_get_count(names);
    value_string_ext fresh = VALUE_STRING_EXT_INIT(none);

    wmem_array_sort(names, compare_values);
    wmem_array_append_one(names, none[0]);
    VALUE_STRING_EXT_VS_P(&fresh) = wmem_array_get_raw(names);
    VALUE_STRING_EXT_VS_NUM_ENTRIES(&fresh) = count;
    VALUE_STRING_EXT_VS_NAME(&fresh) = table_name;
    *table = fresh;
}

void
kafka_name_api_keys(void)
{
    wmem_array_t *names = wmem_array_new(wmem_epan_scope(), sizeof(value_string));

    for (const kafka_api *api = kafka_next_api(NULL); api; api = kafka_next_api(api))
        wmem_array_append_one(names, ((value_string){ (uint32_t)api->key, api->name }));
    replace_names(&kafka_api_values, "api_values", names);
}

void
kafka_name_error_codes(const value_string *errors)
{
    static const value_string *apaches;
    wmem_array_t *names = wmem_array_new(wmem_epan_scope(), sizeof(value_string));

    if (!apaches)
        apaches = VALUE_STRING_EXT_VS_P(&kafka_error_values);
    kafka_replaced_codes = (kafka_replaced){ 0 };
    for (const value_string *error = apaches; error->strptr; error++) {
        if (try_val_to_str(error->value, errors))
            kafka_mark_replaced(&kafka_replaced_codes, (int16_t)error->value);
        else
            wmem_array_append(names, error, 1);
    }
    for (const value_string *error = errors; error->strptr; error++)
        if (try_val_to_str(error->value, errors) == error->strptr) /* the first of its code */
            wmem_array_append(names, error, 1);
    replace_names(&kafka_error_values, "error_values", names);
}
