/* references.c
 * Which parts of a message hold fields that a filter, a column or a script refers to
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "references.h"

#include "qualified_names.h"
#include "role_fields.h"
#include "wireshark/compat.h"
#include "wireshark/expert.h"
#include "wireshark/passes.h"

#define MOST_COMMON_FIELDS 20
#define RECENT_MARKS 64

typedef const hf_ref_type *mark;        /* of a field, in Wireshark's table; NULL: kafka_references.shows_records */

struct kafka_marks {
    const kafka_message *message;
    mark *marks;                        /* of each field and of its names across messages, field by field */
    unsigned *begin;                    /* where those of a field begin; one more, for the end of the last one */
    bool has_qualified_names;           /* they were registered when the marks were looked up */
    bool is_final;                      /* see add_mark() */
};

static const hf_register_info *common_fields[MOST_COMMON_FIELDS];
static unsigned common_count;

bool kafka_is_container[KAFKA_ROLE_COUNT];
static kafka_role companions[KAFKA_ROLE_COUNT]; /* KAFKA_NO_ROLE: none */

static mark
mark_of(const hf_register_info *field)
{
    return &proto_registrar_get_nth((unsigned)*field->p_id)->ref_type;
}

void
kafka_add_common_fields(const hf_register_info *fields, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        DISSECTOR_ASSERT(common_count < MOST_COMMON_FIELDS);
        common_fields[common_count++] = &fields[i];
    }
}

void
kafka_add_companion(kafka_role role, kafka_role companion)
{
    companions[role] = companion;
}

static bool
is_all_needed(const proto_tree *tree)
{
    static mark marks[MOST_COMMON_FIELDS];

    for (unsigned i = 0; i < common_count; i++) {
        if (!marks[i])
            marks[i] = mark_of(common_fields[i]);
        if (*marks[i] != HF_REF_TYPE_NONE)
            return true;
    }
    return kafka_expert_infos_are_wanted(tree);
}

bool
kafka_find_references(kafka_references *references, const proto_tree *tree)
{
    static bool needs_all, is_final;    /* see add_mark() */

    if (!tree || PTREE_DATA(tree)->visible)
        return false;
    if (!is_final)
        needs_all = is_all_needed(tree);
    is_final = kafka_is_only_pass;
    *references = (kafka_references){ .shows_records = false };
    return !needs_all;
}

/* tshark's only pass marks the same fields for each frame, so the others need not be looked at again. */
static void
add_mark(wmem_array_t *marks, mark added)
{
    if (!kafka_is_only_pass || !added || *added != HF_REF_TYPE_NONE)
        wmem_array_append_one(marks, added);
}

static void
add_marks_of_role(wmem_array_t *marks, kafka_role role)
{
    static const hf_ref_type always = HF_REF_TYPE_DIRECT;

    if (role == KAFKA_NO_ROLE)
        return;
    if (kafka_is_container[role] || role == KAFKA_RECORDS)
        add_mark(marks, kafka_is_container[role] ? &always : NULL);
    for (const header_field_info *const *field = kafka_fields_of_role(role); *field; field++)
        add_mark(marks, &(*field)->ref_type);
    add_marks_of_role(marks, companions[role]);
}

static void
add_mark_of_qualified_name(wmem_array_t *marks, const kafka_message *message, const int *hf)
{
    const header_field_info *field = kafka_qualified_field(message, hf);

    if (field)
        add_mark(marks, &field->ref_type);
}

static void
add_mark_of_path_alias(wmem_array_t *marks, const kafka_message *message, const int *hf)
{
    for (unsigned i = 0; i < message->alias_count; i++)
        if (message->aliases[i].hf == hf)
            add_mark(marks, &proto_registrar_get_nth((unsigned)*message->aliases[i].alias)->ref_type);
}

/* The marks of a message's fields, looked up once, and again after the qualified names are registered. */
static const kafka_marks *
marks_of(const kafka_message *message)
{
    static wmem_map_t *found;
    static kafka_marks *recent[RECENT_MARKS];   /* saves most lookups in `found` */
    kafka_marks **slot = &recent[(uintptr_t)message / sizeof *message % RECENT_MARKS];

    if (!found)
        found = wmem_map_new(wmem_epan_scope(), g_direct_hash, g_direct_equal);
    if (!*slot || (*slot)->message != message)
        *slot = (kafka_marks *)wmem_map_lookup(found, message);

    kafka_marks *all = *slot;
    if (all && all->has_qualified_names == kafka_have_qualified_names && all->is_final == kafka_is_only_pass)
        return all;

    wmem_array_t *marks = wmem_array_new(wmem_epan_scope(), sizeof(mark));
    all = *slot = wmem_new(wmem_epan_scope(), kafka_marks);
    all->message = message;
    all->has_qualified_names = kafka_have_qualified_names;
    all->is_final = kafka_is_only_pass;
    all->begin = wmem_alloc_array(wmem_epan_scope(), unsigned, message->field_count + 1);
    for (unsigned i = 0; i < message->field_count; i++) {
        all->begin[i] = wmem_array_get_count(marks);
        add_mark(marks, mark_of(&message->fields[i]));
        add_mark_of_qualified_name(marks, message, message->fields[i].p_id);
        add_mark_of_path_alias(marks, message, message->fields[i].p_id);
        add_marks_of_role(marks, (kafka_role)message->roles[i]);
    }
    all->begin[message->field_count] = wmem_array_get_count(marks);
    all->marks = (mark *)wmem_array_get_raw(marks);
    wmem_map_insert(found, message, all);
    return all;
}

bool
kafka_are_referenced(kafka_references *references, const kafka_message *message, unsigned first, unsigned end)
{
    if (references->message != message) {
        references->message = message;
        references->marks = marks_of(message);
    }

    const kafka_marks *all = references->marks;
    for (unsigned i = all->begin[first]; i < all->begin[end]; i++)
        if (all->marks[i] ? *all->marks[i] != HF_REF_TYPE_NONE : references->shows_records)
            return true;
    return false;
}
