/* arrays.c
 * Arrays and structs
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "arrays.h"

#include <epan/exceptions.h>

#include "fields.h"
#include "item_facts.h"
#include "item_label.h"
#include "lengths.h"
#include "number_items.h"
#include "numbers.h"
#include "references.h"
#include "summary.h"
#include "tolerance.h"
#include "value_labels.h"
#include "walk.h"
#include "wire_view.h"
#include "wireshark/expert_facts.h"
#include "wireshark/item_limit.h"

/*
 * Takes an array's length and opens its item. Returns the number of elements:
 * negative if null, 0 after a failure. Each element has a byte at least, so a count
 * beyond what is left cannot be right, whatever the elements are.
 */
static int32_t
open_array(kafka_reader *r, proto_tree *tree, int hf, bool nullable, length_kind kind, open_item *open)
{
    uint32_t prefix;
    int32_t count;

    open->item = NULL;
    open->tree = tree;
    open->start = r->offset;
    open->lacks_elements = false;
    if (!kafka_peek_length(r, tree, hf, kind, KAFKA_BAD_ARRAY_LENGTH, &count, &prefix))
        return 0;
    r->offset += prefix;
    if (tree) {
        if (proto_field_is_referenced(tree, hf))
            open->item = kafka_add_int(tree, hf, r->tvb, open->start, prefix, count);
        if (G_UNLIKELY(kafka_have_qualified_names))
            kafka_add_qualified_item(tree, r->message, r->structure, r->tvb,
                                     &(kafka_value){ open->start, (int32_t)prefix, count, open->item, hf });
        if (is_visible(tree)) {
            open->tree = proto_item_add_subtree(open->item, ett_kafka_array);
            if (count == NULL_LENGTH) {
                proto_item_set_text(open->item, "%s: null", kafka_name_of(hf));
                kafka_note_form(open->item, KAFKA_IS_NULL);
            }
        }
        /* Most records have no headers, and one line says so. */
        if (kind != LENGTH_VARINT || count > 0 || kafka_builds_wire_tree()) {
            kafka_show_length(r, open->tree, kind, open->start, prefix, count);
        } else if (kafka_current_wire_view && is_visible(tree)) {
            kafka_show_length(r, open->tree, kind, open->start, prefix, count);
            kafka_keep_wire_row(open->tree->last_child);
            proto_item_set_hidden(open->tree->last_child);
        }
    }
    if (G_UNLIKELY(count == NULL_LENGTH))
        kafka_check_null(r, open->item ? open->item : tree, hf, nullable);
    return count;
}

static void
set_array_type(const proto_item *item, const char *element_type)
{
    kafka_set_wire_type(item, (kafka_wire_type){ .name = element_type, .form = KAFKA_WIRE_ARRAY });
}

/* Begins the JSON of an array that open_array() has taken. Returns its writer if elements follow, else NULL. */
static inline kafka_json_writer *
open_json_array(const kafka_reader *r, int hf, int32_t count)
{
    kafka_json_writer *json = kafka_json_of(r);

    if (!json || r->failure != KAFKA_FINE)
        return NULL;
    if (count == NULL_LENGTH) {
        kafka_write_json_null(json, hf);
        return NULL;
    }
    kafka_open_json_field(json, hf, true);
    return json;
}

/* Ends the innermost array or object. `json` may be NULL. */
static inline void
close_json(kafka_json_writer *json)
{
    if (json)
        kafka_close_json(json, json->depth - 1);
}

proto_tree *
kafka_tree_of_element(kafka_reader *r, open_item *open)
{
    if (G_UNLIKELY(kafka_tree_is_nearly_full(open->tree))) {
        kafka_mark_item(open->item ? open->item : open->tree, r->pinfo, KAFKA_TOO_MANY_ITEMS,
                        KAFKA_NOT_SHOWN, "elements");
        open->tree = NULL;
    }
    return open->tree;
}

static G_GNUC_NO_INLINE void
any_array(kafka_reader *r, proto_tree *tree, int hf, bool nullable, kafka_element element, int hf_element,
          kafka_role role)
{
    open_item open;
    int32_t count = open_array(r, tree, hf, nullable, usual_length(r), &open);
    kafka_summary *summary = r->summary;
    kafka_json_writer *json = open_json_array(r, hf, count);

    if (G_UNLIKELY(kafka_current_wire_view))
        set_array_type(open.item, kafka_wire_type_of_field(hf_element));
    if (summary) {
        kafka_summarize_array(summary, role, r->failure == KAFKA_FINE ? count : NULL_LENGTH, kafka_name_of(hf));
        r->summary = summary->array.is_listing ? summary : NULL;
    }
    if (count < 0 && role == KAFKA_REPLICA_ID && kafka_is_heard(r, role))     /* null cancels a reassignment */
        r->on_role(r, NULL, role, &(kafka_value){ r->offset, NULL_LENGTH, 0, open.item, hf });
    for (int32_t i = 0; i < count && r->failure == KAFKA_FINE; i++)
        element(r, kafka_tree_of_element(r, &open), hf_element, role);
    r->summary = summary;
    if (summary)
        kafka_end_summarized_array(summary, count, kafka_name_of(hf));
    close_json(json);
    kafka_close_item(r, &open);
}

/* A Metadata response has three arrays for each partition, so those that nobody sees take a short way. */
static inline void
array(kafka_reader *r, proto_tree *tree, int hf, bool nullable, kafka_element element, int hf_element, kafka_role role)
{
    int32_t count;
    uint32_t prefix;

    if (tree || r->summary || r->json || !peek_short_length(r, usual_length(r), &count, &prefix) || count < 0) {
        any_array(r, tree, hf, nullable, element, hf_element, role);
        return;
    }
    for (r->offset += prefix; count > 0 && r->failure == KAFKA_FINE; count--)
        element(r, NULL, hf_element, role);
}

/* "ApiVersion[3]: Produce 0-13" */
static void
label_element(proto_item *item, const kafka_struct *structure, int32_t i, kafka_summary *summary)
{
    const char *text = kafka_summary_text(summary);
    kafka_line label;

    kafka_begin_line(&label, structure->name);
    kafka_append_number(&label, "[", i);
    kafka_append(&label, *text ? "]: " : "]");
    kafka_append(&label, text);
    kafka_set_label(item, kafka_line_text(&label));
}

static void
visible_element(kafka_reader *r, proto_tree *tree, const kafka_struct *structure, int32_t i, bool is_only)
{
    open_item element = { .start = r->offset };
    kafka_summary summary, *outer = r->summary;

    kafka_begin_summary(&summary, false);
    element.item = proto_tree_add_item(tree, *structure->hf, r->tvb, (int)r->offset, 0, ENC_NA);
    element.tree = proto_item_add_subtree(element.item, is_only ? ett_kafka_only_element : *structure->ett);
    r->summary = &summary;
    TRY {
        structure->dissect(r, element.tree);
    }
    FINALLY {                           /* also of an element that was not captured to its end */
        label_element(element.item, structure, i, &summary);
    }
    ENDTRY;
    if (outer)
        kafka_summarize_element(outer, &summary);
    kafka_close_item(r, &element);
}

static void
stop_if_remarkable(kafka_reader *r, proto_tree *tree _U_, kafka_role role, const kafka_value *value)
{
    if ((role == KAFKA_ERROR_CODE && value->number != 0) || (role == KAFKA_RECORDS && value->length > 0))
        kafka_fail(r, KAFKA_TOO_MANY_ITEMS);
}

/* A crowded tree gets only the elements that are damaged, or have an error, records or tagged fields. */
static G_GNUC_NO_INLINE proto_tree *
crowded_tree_of_element(kafka_reader *r, open_item *open, const kafka_struct *structure)
{
    if (!kafka_tree_of_element(r, open))
        return NULL;

    kafka_reader trial = kafka_trial_reader(r, stop_if_remarkable, NULL);
    structure->dissect(&trial, NULL);
    if (trial.failure != KAFKA_FINE || trial.checks.has_tags)
        return open->tree;
    if (!open->lacks_elements) {
        proto_item *item = open->item ? open->item : open->tree;
        kafka_mark_item(item, r->pinfo, KAFKA_TOO_MANY_ITEMS, KAFKA_NOT_SHOWN, "elements without errors");
        kafka_add_successes_omitted(item);
    }
    open->lacks_elements = true;
    return NULL;
}

static inline void
enter_element(kafka_reader *r, int32_t i)
{
    r->element = r->offset;
    if (r->depth == 1)
        r->position = i;
    if (r->depth <= KAFKA_PATH_LENGTH)
        r->path[r->depth - 1] = r->offset;
}

static void
struct_element(kafka_reader *r, open_item *open, const kafka_struct *structure, int32_t i, bool is_only)
{
    proto_tree *tree = kafka_tree_is_crowded(open->tree) ? crowded_tree_of_element(r, open, structure) : open->tree;
    kafka_summary *outer = r->summary;
    const kafka_struct *parent = r->structure;
    uint32_t around = r->element;
    kafka_json_writer *json = kafka_json_of(r);

    r->depth++;
    enter_element(r, i);
    r->structure = structure;
    if (json)
        kafka_open_json(json, NULL, false);
    if (is_visible(tree) && kafka_omitted_items < KAFKA_OMITS_HEADER_FIELDS && !kafka_notes_facts(tree))
        visible_element(r, tree, structure, i, is_only);
    else {
        open_item element = { .tree = tree };
        if (kafka_wants_item(tree, *structure->hf, KAFKA_OMITS_HEADER_FIELDS))
            element = kafka_open_struct(r, tree, *structure->hf, *structure->ett);
        kafka_note_index(element.item, i);
        r->summary = NULL;
        structure->dissect(r, element.tree);
        kafka_close_item(r, &element);
    }
    close_json(json);
    r->summary = outer;
    r->structure = parent;
    r->depth--;
    r->element = around;
}

/* Is anybody told of a field of these structs? */
static bool
are_heard(const kafka_reader *r, const kafka_struct *structure)
{
    unsigned listeners = 0;

    for (unsigned i = structure->items.first; i < structure->items.end; i++)
        listeners |= r->listeners[r->message->roles[i]];
    return (listeners & r->listening) != 0;
}

/* Passes over elements of a fixed size that nobody is told of, up to one with tagged fields. Returns how many. */
static int32_t
pass_over_elements(kafka_reader *r, const kafka_struct *structure, int32_t count)
{
    uint32_t size = structure->size, whole = size + r->flexible;
    int32_t passed = 0;

    if (size == 0 || count < 2 || are_heard(r, structure))
        return 0;
    for (; passed < count && kafka_holds(r, whole) && !(r->flexible && r->data[r->offset + size] != 0); passed++)
        r->offset += whole;
    return passed;
}

/* Resumes at the element that an earlier trial of the same message has reached. */
static void
walk_elements(kafka_reader *r, const kafka_struct *structure, int32_t count)
{
    kafka_walk *walk = r->checks.walk;
    kafka_bookmark fresh = { r->offset, r->offset, 0 }, *bookmark = &walk->bookmarks[walk->depth++];

    if (bookmark->array < r->offset)
        *bookmark = fresh;
    else if (bookmark->array > r->offset)
        bookmark = &fresh;
    walk->jumped += bookmark->element - r->offset;
    r->offset = bookmark->element;
    for (int32_t i = bookmark->number; i < count && r->failure == KAFKA_FINE; i++) {
        bookmark->element = r->offset;
        bookmark->number = i;
        structure->dissect(r, NULL);
    }
    walk->depth--;
}

/* Without a tree. */
static inline void
read_elements(kafka_reader *r, const kafka_struct *structure, int32_t count)
{
    kafka_summary *summary = r->summary;
    uint32_t around = r->element;
    uint32_t listening = r->listening;

    r->summary = NULL;
    r->listening &= (uint32_t)~KAFKA_FOR_SUMMARY;
    r->depth++;
    for (int32_t i = pass_over_elements(r, structure, count); i < count && r->failure == KAFKA_FINE; i++) {
        enter_element(r, i);
        structure->dissect(r, NULL);
    }
    r->summary = summary;
    r->listening = listening;
    r->depth--;
    r->element = around;
}

/* Arrays of the same struct may differ in their roles, as the voters and the observers of a quorum do. */
static G_GNUC_NO_INLINE void
tell_array(kafka_reader *r, const open_item *open, int hf, int32_t count)
{
    kafka_role role = KAFKA_NO_ROLE;

    for (unsigned i = r->message->field_count; i-- > 0;) {
        if (*r->message->fields[i].p_id == hf) {
            role = (kafka_role)r->message->roles[i];
            break;
        }
    }
    if (kafka_is_heard(r, role))
        r->on_role(r, open->tree, role, &(kafka_value){ r->offset, 0, count, open->item, hf });
}

static void
structs(kafka_reader *r, proto_tree *tree, int hf, const kafka_struct *structure, bool nullable, length_kind kind)
{
    open_item open;
    int32_t count;
    uint32_t prefix;

    if (!tree && !r->summary && !r->json && !r->checks.walk && !kafka_is_heard(r, structure->role) &&
        peek_short_length(r, kind, &count, &prefix)) {
        r->offset += prefix;
        read_elements(r, structure, count);
        return;
    }
    count = open_array(r, tree, hf, nullable, kind, &open);
    if (G_UNLIKELY(kafka_current_wire_view))
        set_array_type(open.item, structure->name);
    if (r->summary)
        kafka_summarize_array(r->summary, KAFKA_NO_ROLE, count, kafka_name_of(hf));
    if (G_UNLIKELY(kafka_is_heard(r, structure->role)) && r->failure == KAFKA_FINE)
        tell_array(r, &open, hf, count);
    open.tree = kafka_tree_for(r->references, open.tree, r->message, structure->items.first, structure->items.end);
    if (G_UNLIKELY(r->checks.walk) && count > 0 && r->checks.walk->depth < KAFKA_WALK_DEPTH) {
        walk_elements(r, structure, count);
        return;
    }
    if (!open.tree && !r->json) {
        read_elements(r, structure, count);
    } else {
        kafka_json_writer *json = open_json_array(r, hf, count);
        for (int32_t i = 0; i < count && r->failure == KAFKA_FINE; i++)
            struct_element(r, &open, structure, i, count == 1);
        close_json(json);
    }
    if (r->summary)
        kafka_end_summarized_array(r->summary, count, kafka_name_of(hf));
    kafka_close_item(r, &open);
}

void
kafka_array(kafka_reader *r, proto_tree *tree, int hf, kafka_element element, int hf_element, kafka_role role)
{
    array(r, tree, hf, false, element, hf_element, role);
}

void
kafka_nullable_array(kafka_reader *r, proto_tree *tree, int hf, kafka_element element, int hf_element, kafka_role role)
{
    array(r, tree, hf, true, element, hf_element, role);
}

void
kafka_structs(kafka_reader *r, proto_tree *tree, int hf, const kafka_struct *structure)
{
    structs(r, tree, hf, structure, false, usual_length(r));
}

void
kafka_nullable_structs(kafka_reader *r, proto_tree *tree, int hf, const kafka_struct *structure)
{
    structs(r, tree, hf, structure, true, usual_length(r));
}

void
kafka_structs_int16(kafka_reader *r, proto_tree *tree, int hf, const kafka_struct *structure)
{
    structs(r, tree, hf, structure, false, LENGTH_INT16);
}

void
kafka_nullable_structs_int16(kafka_reader *r, proto_tree *tree, int hf, const kafka_struct *structure)
{
    structs(r, tree, hf, structure, true, LENGTH_INT16);
}

void
kafka_structs_int32(kafka_reader *r, proto_tree *tree, int hf, const kafka_struct *structure)
{
    structs(r, tree, hf, structure, false, LENGTH_INT32);
}

void
kafka_nullable_structs_int32(kafka_reader *r, proto_tree *tree, int hf, const kafka_struct *structure)
{
    structs(r, tree, hf, structure, true, LENGTH_INT32);
}

void
kafka_structs_varint(kafka_reader *r, proto_tree *tree, int hf, const kafka_struct *structure)
{
    structs(r, tree, hf, structure, false, LENGTH_VARINT);
}

void
kafka_nullable_structs_varint(kafka_reader *r, proto_tree *tree, int hf, const kafka_struct *structure)
{
    structs(r, tree, hf, structure, true, LENGTH_VARINT);
}

void
kafka_structs_rest(kafka_reader *r, proto_tree *tree, int hf, const kafka_struct *structure)
{
    uint32_t before = r->end;
    int32_t count = 0;

    if (r->failure != KAFKA_FINE)
        return;

    open_item open = kafka_open_struct(r, tree, hf, ett_kafka_array);
    kafka_json_writer *json = open_json_array(r, hf, 0);
    if (G_UNLIKELY(kafka_current_wire_view))
        set_array_type(open.item, structure->name);
    while (r->offset < r->end && r->offset != before) {
        before = r->offset;
        struct_element(r, &open, structure, count++, false);
    }
    close_json(json);
    if (is_visible(tree))
        proto_item_append_text(open.item, ": %d element%s", count, count == 1 ? "" : "s");
    kafka_close_item(r, &open);
}

/* A struct that is no element: the summary of the one around it does not go into it. */
static void
read_struct(kafka_reader *r, proto_tree *tree, int hf, const kafka_struct *structure)
{
    kafka_summary *summary = r->summary;
    const kafka_struct *parent = r->structure;
    kafka_json_writer *json = kafka_json_of(r);

    r->summary = NULL;
    r->structure = structure;
    if (json)
        kafka_open_json_field(json, hf, false);
    structure->dissect(r, tree);
    close_json(json);
    r->structure = parent;
    r->summary = summary;
}

void
kafka_one_struct(kafka_reader *r, proto_tree *tree, int hf, const kafka_struct *structure)
{
    if (r->failure != KAFKA_FINE)
        return;

    open_item open = kafka_open_struct(r, tree, hf, *structure->ett);
    kafka_name_wire_type(open.item, structure->name);
    read_struct(r, open.tree, hf, structure);
    kafka_close_item(r, &open);
}

/* Kafka reads any negative marker as null, and any other as present. Returns false if the reader fails. */
static G_GNUC_NO_INLINE bool
check_odd_marker(kafka_reader *r, proto_tree *tree, int hf, int8_t marker, int8_t null)
{
    if (null != NULL_LENGTH || !kafka_tolerates(r, (kafka_flaw){ KAFKA_ODD_MARKER, hf, r->offset, marker })) {
        FAIL(r, tree, hf, KAFKA_BAD_STRUCT_MARKER, "marker %d is neither %d (null) nor 1 (present)", marker, null);
        return false;
    }
    kafka_show_tolerated(r, tree, KAFKA_BAD_STRUCT_MARKER, "%s: marker %d should be -1 or 1; Kafka reads it as %s",
                         kafka_name_of(hf), marker, marker < 0 ? "null" : "present");
    return true;
}

static void
nullable_struct(kafka_reader *r, proto_tree *tree, int hf, const kafka_struct *structure, int8_t null)
{
    if (!has_bytes(r, tree, hf, 1))
        return;

    int8_t marker = (int8_t)*kafka_next_bytes(r, 1);
    if (marker != null && marker != 1 && !check_odd_marker(r, tree, hf, marker, null))
        return;

    bool is_present = marker > null;
    open_item open = kafka_open_struct(r, tree, hf, *structure->ett);
    kafka_name_wire_type(open.item, structure->name);
    kafka_int8(r, open.tree, hf_kafka_struct_marker, KAFKA_NO_ROLE);
    if (is_present)
        read_struct(r, open.tree, hf, structure);
    else if (is_visible(tree)) {
        proto_item_append_text(open.item, ": null");
        kafka_explain_null(open.item, hf);
    }
    if (!is_present && kafka_json_of(r))
        kafka_write_json_null(r->json, hf);
    kafka_close_item(r, &open);
}

void
kafka_nullable_struct(kafka_reader *r, proto_tree *tree, int hf, const kafka_struct *structure)
{
    nullable_struct(r, tree, hf, structure, NULL_LENGTH);
}

void
kafka_nullable_struct_tagged(kafka_reader *r, proto_tree *tree, int hf, const kafka_struct *structure)
{
    nullable_struct(r, tree, hf, structure, 0);
}
