/* registrar.h
 * Registers fields, some of which the built-in dissector already has
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_REGISTRAR_H
#define KAFKA_WIRESHARK_REGISTRAR_H

#include <epan/packet.h>

/**
 * Registers fields under `proto`, one of the protocols in builtin.h. If the built-in dissector has a field with the
 * same name and type, that one is used, with our label, display and value strings. If the type differs, both are
 * registered. Our own fields that agree in all of this, and in their description, become one field.
 */
void kafka_adopt_fields(int proto, hf_register_info *fields, unsigned count);

/**
 * The same for fields that differ in more than Wireshark knows of. `variants` has a number for each of them, or is NULL
 * if all are 0. Only fields of the same variant become one.
 */
void kafka_adopt_variants(int proto, hf_register_info *fields, const uint8_t *variants, unsigned count);

/* For kafka_field_variant(). */
extern uint8_t *kafka_field_variants;
extern unsigned kafka_field_variant_count;

/** The variant that a field was registered with; 0 for any other ID. */
static inline uint8_t
kafka_field_variant(int hf)
{
    return (unsigned)hf < kafka_field_variant_count ? kafka_field_variants[hf] : 0;
}

/**
 * Makes fields that are registered already the ones by which Wireshark knows their filter names, among all fields with
 * the same name: those that statistics, graphs and conversions of filter values look at. Called after all others are
 * registered. The fields get new IDs.
 */
void kafka_prefer_fields(int proto, hf_register_info *fields, unsigned count);

/**
 * Makes display filters accept the names that the built-in dissector has for values, besides ours:
 * kafka.error == "Unknown member". Called after all fields are registered, and again when fields or names change.
 */
void kafka_add_builtin_value_names(void);

/** A field with the filter name of one that is not registered yet, if all of them have other types; else NULL. */
const header_field_info *kafka_namesake_of_other_type(const header_field_info *ours);

/** Gives the built-in dissector's fields their own labels and value strings back, or ours again. */
void kafka_return_fields(bool to_builtin);

/** Do two fields that we registered have the same filter name? */
static inline bool
kafka_have_same_name(const header_field_info *a, const header_field_info *b)
{
    return a->abbrev == b->abbrev;
}

/** Makes kafka_fields_are_referenced() consider a field of another protocol as one of `proto`, too. */
void kafka_share_field(int proto, int hf);

/** Does something refer to a field of `proto`? False if `tree` is NULL. */
bool kafka_fields_are_referenced(const proto_tree *tree, int proto);

#endif
