/* special_values.c
 * Values that mean something other than their number, such as -1 for "no leader"
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "special_values.h"

#include "wireshark/compat.h"

/* Whether the first string from the wire that stands before an item in its struct has this text. Null counts as "". */
static bool
follows_string(const proto_item *item, const char *text)
{
    for (proto_item *other = item->parent->first_child; other && other != item; other = other->next)
        if (PITEM_FINFO(other)->hfinfo->type == FT_STRING && !proto_item_is_generated(other))
            return strcmp(fvalue_get_string(KAFKA_VALUE_OF(PITEM_FINFO(other))), text) == 0;
    return false;
}

const kafka_special_value *
kafka_search_special_set(int hf, int64_t number, const proto_item *item)
{
    for (const kafka_special_value *value = kafka_special_set_of(hf)->values; value && value->name; value++)
        if (value->number == number && (!value->condition || (item && follows_string(item, value->condition))))
            return value;
    return NULL;
}

uint8_t
kafka_special_set_named(const char *name)
{
    for (unsigned i = 1; kafka_special_sets[i].name; i++)
        if (strcmp(kafka_special_sets[i].name, name) == 0)
            return (uint8_t)i;
    return 0;
}
