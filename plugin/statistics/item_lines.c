/* item_lines.c
 * tshark -z kafka,items[,RULES[,FILTER]]: the names and values in the tree, from which kafkashark golden writes texts
 *
 * The internal statistic kafka,items makes the items of all messages visible, which also affects the other output.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "statistics.h"

#include <stdio.h>

#include <epan/epan_dissect.h>

#include "item_row.h"
#include "types/json_line.h"
#include "wireshark/builtin.h"

/*
 * Prints each frame that has Kafka messages and matches the filter.
 *
 * Most items recur, and so do whole structs. Each distinct one therefore gets a row only once, and later rows refer to
 * it by its number. The rows are counted from 0, and again from 0 after a line of the type items_reset.
 *
 *   {"type":"items","rows":[ROW,...]}
 *   {"type":"item_frame","frame":7,"transport":[NUMBER,...],"messages":[[NUMBER,...],...]}
 *
 * The row of an item without children has the six strings of item_row.h, whether the item is hidden, and whether it is
 * computed and so has no bytes. That of any other item has only numbers: that of such a row, and those of the children.
 * A message is a list of its own item and its facts. `transport` has the facts of all other layers, from the outermost
 * on. Wireshark adds those only if the filter names their fields.
 *
 * Hidden and computed items are left out, unless they lead to one that is kept. The RULES are separated by spaces. Each
 * is a sign and a pattern for filter names, in which * stands for any text:
 *
 *   -PATTERN   These items count as hidden.
 *   +PATTERN   These items are always kept.
 *   ~PATTERN   These items are timestamps. Any one between 1970 and 9999 may stand for all others of its field.
 *   =PATTERN   These items are facts. Of each field, a message has only the first one.
 */

static constexpr size_t MAX_LINE = 1 << 16;    /* bytes of rows, after which a line ends */
static constexpr size_t MAX_SHARED = 400;      /* bytes of a row; a longer one is not looked for again */
static constexpr size_t MAX_KNOWN = 1'000'000; /* bytes of all rows, after which the next frame counts from 0 */
static constexpr int64_t YEAR_10000 = 253'402'300'800'000; /* in milliseconds since 1970 */
static constexpr unsigned KNOWN_ROWS = 4093;               /* a prime */

/* What the rules say about one field. */
typedef struct {
    bool is_known;
    bool is_hidden;
    bool is_kept;
    bool is_fact;
    bool is_timestamp;
    unsigned message; /* the last one that had this fact */
} field_rules;

/* All that the row of most items follows from. Finding that takes a fraction of the time for writing the row again. */
typedef struct {
    int hf;
    int32_t facts; /* the index or the version, plus 1; 0 if there is neither */
    int64_t value;
    bool is_hidden;
    bool is_computed;
    unsigned number;
} known_row;

typedef struct {
    known_row known[KNOWN_ROWS];
    char **rules;
    GArray *by_field;    /* field_rules */
    GHashTable *numbers; /* of the rows that were printed, plus 1 */
    GStringChunk *rows;  /* the keys of that table */
    unsigned row_count;
    size_t known_length;   /* of these rows */
    wmem_strbuf_t *row;    /* the one that is being written */
    GString *new_rows;     /* those that are not printed yet */
    GArray *children;      /* the numbers of the items that wait for their parents */
    GArray *message_facts; /* the numbers of those of the current message */
    unsigned message;      /* counts the messages */
} listener;

static field_rules *
rules_of(listener *l, const header_field_info *field)
{
    if ((unsigned)field->id >= l->by_field->len)
        g_array_set_size(l->by_field, (unsigned)field->id + 1);

    field_rules *found = &g_array_index(l->by_field, field_rules, field->id);
    if (found->is_known)
        return found;
    found->is_known = true;
    for (char **rule = l->rules; *rule; rule++) {
        if (**rule == '\0' || !g_pattern_match_simple(*rule + 1, field->abbrev))
            continue;
        found->is_hidden |= **rule == '-';
        found->is_kept |= **rule == '+';
        found->is_timestamp |= **rule == '~';
        found->is_fact |= **rule == '=';
    }
    return found;
}

static void
print_rows(listener *l)
{
    if (l->new_rows->len > 0) {
        fputs("{\"type\":\"items\",\"rows\":[", stdout);
        fputs(l->new_rows->str, stdout);
        puts("]}");
    }
    g_string_truncate(l->new_rows, 0);
}

/* Appends the numbers from `first` on, as a JSON array. */
static void
append_numbers(wmem_strbuf_t *json, const GArray *numbers, unsigned first)
{
    wmem_strbuf_append_c(json, '[');
    for (unsigned i = first; i < numbers->len; i++) {
        if (i > first)
            wmem_strbuf_append_c(json, ',');
        kafka_append_json_number(json, g_array_index(numbers, unsigned, i));
    }
    wmem_strbuf_append_c(json, ']');
}

/* Returns the number of l->row, which is printed unless it is known. */
static unsigned
number_of_row(listener *l)
{
    const char *row = wmem_strbuf_get_str(l->row);
    size_t length = wmem_strbuf_get_len(l->row);

    if (length <= MAX_SHARED) {
        unsigned known = GPOINTER_TO_UINT(g_hash_table_lookup(l->numbers, row));
        if (known > 0)
            return known - 1;
        g_hash_table_insert(l->numbers, g_string_chunk_insert_len(l->rows, row, (gssize)length),
                            GUINT_TO_POINTER(l->row_count + 1));
    }
    if (l->new_rows->len > 0)
        g_string_append_c(l->new_rows, ',');
    g_string_append_len(l->new_rows, row, (gssize)length);
    if (l->new_rows->len > MAX_LINE)
        print_rows(l);
    l->known_length += length;
    return l->row_count++;
}

typedef struct {
    const kafka_item_facts *facts; /* may be NULL */
    bool is_hidden;
    bool is_computed;
} traits;

static unsigned
write_row(listener *l, const proto_item *item, traits t)
{
    wmem_strbuf_truncate(l->row, 0);
    wmem_strbuf_append_c(l->row, '[');
    kafka_append_item_row(l->row, item, t.facts);
    wmem_strbuf_append(l->row, t.is_hidden ? "true," : "false,");
    wmem_strbuf_append(l->row, t.is_computed ? "true]" : "false]");
    return number_of_row(l);
}

/* Returns the number of an item as if it had no children. */
static unsigned
number_alone(listener *l, const proto_item *item, traits t)
{
    static const kafka_item_facts none;
    const kafka_item_facts *facts = t.facts ? t.facts : &none;
    known_row key = { .hf = PITEM_FINFO(item)->hfinfo->id, .is_hidden = t.is_hidden, .is_computed = t.is_computed };

    if (facts->name || facts->text || facts->form != KAFKA_AS_TYPED || !kafka_number_of_row(item, &key.value))
        return write_row(l, item, t);
    if (rules_of(l, PITEM_FINFO(item)->hfinfo)->is_timestamp && key.value > 0 && key.value < YEAR_10000)
        key.value = 0;
    if (facts->has_version || facts->has_index)
        key.facts = 1 + (facts->has_version ? (uint16_t)facts->version : facts->position);

    known_row *known = &l->known[(((uint64_t)key.value + (unsigned)key.facts) * 1021 + (unsigned)key.hf) % KNOWN_ROWS];
    if (known->hf != key.hf || known->facts != key.facts || known->value != key.value ||
        known->is_hidden != key.is_hidden || known->is_computed != key.is_computed) {
        key.number = write_row(l, item, t);
        *known = key;
    }
    return known->number;
}

/* Returns the number of an item. Its children are those that wait from `first_child` on, which are removed. */
static unsigned
number_of(listener *l, const proto_item *item, traits t, unsigned first_child)
{
    unsigned alone = number_alone(l, item, t);

    if (l->children->len == first_child)
        return alone;
    g_array_insert_val(l->children, first_child, alone);
    wmem_strbuf_truncate(l->row, 0);
    append_numbers(l->row, l->children, first_child);
    g_array_set_size(l->children, first_child);
    return number_of_row(l);
}

/* Lets the number of an item wait for its parent, unless the item is left out. */
static void
add_item(listener *l, const proto_item *item, bool is_parent_shown)
{
    const field_info *field = PITEM_FINFO(item);
    field_rules *stored = rules_of(l, field->hfinfo);
    field_rules rules = *stored; /* The children may move the array. */
    bool is_fact = rules.is_fact && rules.message != l->message;
    traits t = { .is_hidden = rules.is_hidden || (FI_GET_FLAG(field, FI_HIDDEN) && field->hfinfo->id != hf_text_only) };
    bool is_needless = !rules.is_kept && !is_fact && !item->first_child;
    bool may_be_empty = field->hfinfo->type == FT_BYTES || field->hfinfo->type == FT_STRING;

    if (is_needless && (t.is_hidden || !is_parent_shown || (field->length == 0 && !may_be_empty)))
        return;
    stored->message = l->message;
    t.facts = kafka_facts_of(item);
    /* The item of a record's empty key or value does not cover its length. */
    t.is_computed = field->length == 0 && !(t.facts && t.facts->form == KAFKA_IS_EMPTY);

    bool is_shown = is_parent_shown && !t.is_hidden && !t.is_computed;
    unsigned first_child = l->children->len;
    for (const proto_item *child = item->first_child; child; child = child->next)
        add_item(l, child, is_shown);

    bool is_kept = is_shown || rules.is_kept || l->children->len > first_child;
    if (!is_kept && !is_fact)
        return;

    unsigned number = number_of(l, item, t, first_child);
    if (is_kept)
        g_array_append_val(l->children, number);
    if (is_fact)
        g_array_append_val(l->message_facts, number);
}

static void
append_message(listener *l, wmem_strbuf_t *line, const proto_item *layer)
{
    l->message++;
    g_array_set_size(l->message_facts, 1);
    for (const proto_item *child = layer->first_child; child; child = child->next)
        add_item(l, child, true);

    unsigned number = number_of(l, layer, (traits){ .facts = kafka_facts_of(layer) }, 0);
    g_array_index(l->message_facts, unsigned, 0) = number;
    append_numbers(kafka_add_json_name(line, nullptr), l->message_facts, 0);
}

/* Since Wireshark 4.6, an invisible tree has nodes without a field in place of the items that nobody has asked for. */
static bool
is_message(const proto_item *item)
{
    return PITEM_FINFO(item) && PITEM_FINFO(item)->hfinfo->id == proto_kafka;
}

static void
append_transport(listener *l, wmem_strbuf_t *line, const proto_item *parent)
{
    for (const proto_item *item = parent->first_child; item; item = item->next) {
        if (is_message(item))
            continue;
        if (PITEM_FINFO(item) && rules_of(l, PITEM_FINFO(item)->hfinfo)->is_fact)
            kafka_add_json_number(line, nullptr, write_row(l, item, (traits){}));
        append_transport(l, line, item);
    }
}

static void
forget_rows(listener *l)
{
    puts("{\"type\":\"items_reset\"}");
    g_hash_table_remove_all(l->numbers);
    g_string_chunk_clear(l->rows);
    memset(l->known, 0, sizeof l->known);
    l->row_count = 0;
    l->known_length = 0;
}

static tap_packet_status
print_frame(void *data, packet_info *pinfo, epan_dissect_t *edt, const void *tapped _U_, tap_flags_t flags _U_)
{
    listener *l = data;
    wmem_strbuf_t *line = kafka_new_typed_line("item_frame");

    if (l->known_length > MAX_KNOWN)
        forget_rows(l);
    kafka_add_json_number(line, "frame", pinfo->num);
    kafka_add_json(line, "transport", "[");
    append_transport(l, line, edt->tree);
    wmem_strbuf_append_c(line, ']');
    kafka_add_json(line, "messages", "[");
    for (const proto_item *layer = edt->tree->first_child; layer; layer = layer->next)
        if (is_message(layer))
            append_message(l, line, layer);
    wmem_strbuf_append_c(line, ']');
    print_rows(l);
    kafka_print_json_line(line);
    return TAP_PACKET_DONT_REDRAW;
}

void
kafka_start_item_lines(const char *argument, const char *rest)
{
    listener *l = g_new(listener, 1);

    kafka_take_prefix(&rest, ",");

    g_autofree char *rules = g_strndup(rest, strcspn(rest, ","));
    *l = (listener){ .rules = g_strsplit(rules, " ", -1),
                     .by_field = g_array_new(false, true, sizeof(field_rules)),
                     .numbers = g_hash_table_new(g_str_hash, g_str_equal),
                     .rows = g_string_chunk_new(MAX_LINE),
                     .row = wmem_strbuf_new(nullptr, ""),
                     .new_rows = g_string_new(nullptr),
                     .children = g_array_new(false, false, sizeof(unsigned)),
                     .message_facts = g_array_new(false, false, sizeof(unsigned)) };
    kafka_listen(argument, rest, KAFKA_ITEMS_TAP, l, TL_REQUIRES_PROTO_TREE, print_frame, nullptr);
}
