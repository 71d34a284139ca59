/* special_values.h
 * Values that mean something other than their number, such as -1 for "no leader"
 *
 * The tables come from "special_values" in schemas/names.json. They are no value strings of Wireshark's, because a
 * field cannot have both those and a unit, and because its column would no longer be sorted as numbers. So only labels
 * have these names: see value_labels.h.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_SPECIAL_VALUES_H
#define KAFKA_TYPES_SPECIAL_VALUES_H

#include "wireshark/registrar.h"

typedef struct {
    int64_t number;        /* of an integer, or of a UUID whose first half is 0 */
    const char *name;      /* printable ASCII; NULL ends a list */
    const char *condition; /* the text that the first string of the struct must have; NULL: any */
    bool is_unset;         /* see kafka_is_unset() */
} kafka_special_value;

typedef struct {
    const char *name; /* as in names.json */
    const kafka_special_value *values;
    const char *null_name; /* what null means, or NULL */
    bool is_address;       /* the bytes are an IP address */
} kafka_special_set;

/** Generated. The first and the last one are empty. The place of a field's set is its variant: see registrar.h. */
extern const kafka_special_set kafka_special_sets[];

/** The set of a field. Its members are NULL if the field has no special values. */
static inline const kafka_special_set *
kafka_special_set_of(int hf)
{
    return &kafka_special_sets[kafka_field_variant(hf)];
}

/**
 * What a number means in a field, or NULL. `item` is the field's item in a visible tree; if it is NULL, values that
 * depend on a string in the same struct are not found.
 */
const kafka_special_value *kafka_search_special_set(int hf, int64_t number, const proto_item *item);

/** kafka_search_special_set(), without a call for the many fields that have no set. */
static inline const kafka_special_value *
kafka_find_special_value(int hf, int64_t number, const proto_item *item)
{
    return kafka_field_variant(hf) != 0 ? kafka_search_special_set(hf, number, item) : NULL;
}

/** The place of the set with this name in kafka_special_sets; 0 if there is none. */
uint8_t kafka_special_set_named(const char *name);

#endif
