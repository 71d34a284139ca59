/* item_lines.c
 * tshark -z kafka,items[,FIELD]...: the part of PDML that kafkashark golden reads, with a line for each item
 *
 * The internal statistic kafka,items packs the plain records of a batch into one item, which also affects all other
 * output of the run.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "statistics.h"

#include <stdio.h>

#include <epan/epan_dissect.h>
#include <epan/prefs.h>
#include <wsutil/to_str.h>

#include "records/packed.h"
#include "wireshark/private_tree.h"

/*
 * Prints each frame with Kafka messages. The tree must be visible, as it is with -V. An item has the line
 *
 *   {"type":"item","values":[FLAGS,NAME,SHOWNAME,SHOW,VALUE]}
 *
 * The last four are the attributes of PDML. The flags are f for a frame, p for a protocol, h for a hidden item, 0 for
 * one without bytes, and + if items follow below it, up to a line of the type item_end.
 * As in PDML, the texts may have bytes that are not valid in UTF-8.
 *
 * Of the other layers, only the fields that identify the connection are printed. The argument names fields to leave
 * out unless they have items below them; hidden:FIELD names only hidden items. The plain records of a batch are the
 * one field kafka.record.packed: see records/packed.h.
 */

#define ITEM           "{\"type\":\"item\",\"values\":["
#define END            "{\"type\":\"item_end\"}\n"
#define MAX_VALUE      35000 /* bytes; a string has at most 32 KiB */
#define LONGEST_NUMBER 8     /* bytes */
#define BUFFER_SIZE    (1 << 16)

typedef struct {
    GString *lines;
    char **omitted;    /* the argument */
    GHashTable *known; /* whether a field is omitted, by twice its ID, plus 1 if the item is hidden */
    packet_info *pinfo;
} listener;

static void
flush(GString *lines)
{
    fwrite(lines->str, 1, lines->len, stdout);
    g_string_truncate(lines, 0);
}

/*
 * Ends the previous string of an item, and begins the next. Control characters become what a parser makes of
 * Wireshark's PDML, in which a tab or a line end is a space.
 */
static void
add_column(GString *lines, const char *text)
{
    g_string_append(lines, "\",\"");
    for (;; text++) {
        const char *plain = text;
        while ((uint8_t)*text >= ' ' && *text != '\x7f' && *text != '"' && *text != '\\')
            text++;
        g_string_append_len(lines, plain, text - plain);
        if (*text == '\0')
            return;
        if (*text == '"' || *text == '\\')
            g_string_append_c(g_string_append_c(lines, '\\'), *text);
        else if (!strchr("\t\n\r", *text))
            g_string_append_printf(lines, "\\\\x%x", (unsigned)*text);
        else if (text[0] != '\r' || text[1] != '\n')
            g_string_append_c(lines, ' ');
    }
}

static bool
has_value(const field_info *field)
{
    return field->hfinfo->type != FT_PROTOCOL && field->hfinfo->type != FT_NONE;
}

static void
add_shown_value(GString *lines, field_info *field)
{
    char *text = has_value(field)
                     ? fvalue_to_string_repr(NULL, KAFKA_VALUE_OF(field), FTREPR_DISPLAY, field->hfinfo->display)
                     : NULL;

    add_column(lines, text ? text : "");
    wmem_free(NULL, text);
}

/* Among Kafka's own items, golden reads the bytes of strings, of their lengths, and of bitmasks. */
static bool
needs_bytes(const proto_item *item)
{
    const field_info *field = PITEM_FINFO(item);
    const header_field_info *info = field->hfinfo;

    if (!has_value(field))
        return info->id == hf_text_only;
    if (info->type == FT_STRING || !g_str_has_prefix(info->abbrev, "kafka."))
        return !info->bitmask;
    return item->first_child ? field->length <= LONGEST_NUMBER : g_str_has_suffix(info->abbrev, "length");
}

static void
add_bytes(GString *lines, const proto_item *item)
{
    const field_info *field = PITEM_FINFO(item);
    size_t length = (size_t)field->length;

    add_column(lines, "");
    if (field->length > 0 && field->length < MAX_VALUE && needs_bytes(item) && field->ds_tvb &&
        tvb_bytes_exist(field->ds_tvb, field->start, field->length)) {
        size_t start = lines->len;
        g_string_set_size(lines, start + 2 * length);
        bytes_to_hexstr(lines->str + start, tvb_get_ptr(field->ds_tvb, field->start, field->length), length);
    }
}

/* Completes a line whose flags have been written. */
static void
add_columns(listener *l, const proto_item *item)
{
    field_info *field = PITEM_FINFO(item);
    const char *label = field->rep ? field->rep->representation : "", *packed = NULL;
    char filled[ITEM_LABEL_LENGTH];

    if (field->hfinfo->id == hf_text_only) {
        packed = kafka_packed_records(l->pinfo, item);
        add_column(l->lines, packed ? "kafka.record.packed" : "");
        add_column(l->lines, "");
        add_column(l->lines, packed ? packed : label);
    } else {
        if (!field->rep)
            kafka_fill_label(field, filled);
        bool is_data = field->hfinfo->type == FT_PROTOCOL && kafka_item_is(item, "data"); /* PDML has no label of it */
        add_column(l->lines, field->hfinfo->abbrev);
        if (is_data)
            add_column(l->lines, "");
        else
            add_column(l->lines, field->rep ? label : filled);
        add_shown_value(l->lines, field);
    }
    if (packed)
        add_column(l->lines, "");
    else
        add_bytes(l->lines, item);
    g_string_append(l->lines, "\"]}\n");
}

static bool
is_omitted(listener *l, const header_field_info *field, bool is_hidden)
{
    void *key = GINT_TO_POINTER(2 * field->id + is_hidden), *answer;

    if (!g_hash_table_lookup_extended(l->known, key, NULL, &answer)) {
        const char *const *names = (const char *const *)l->omitted;
        char *hidden = g_strconcat("hidden:", field->abbrev, NULL);
        bool is_named = g_strv_contains(names, field->abbrev) || (is_hidden && g_strv_contains(names, hidden));
        g_hash_table_insert(l->known, key, answer = GINT_TO_POINTER(is_named));
        g_free(hidden);
    }
    return answer != NULL;
}

static void
add_item(listener *l, const proto_item *item)
{
    const field_info *field = PITEM_FINFO(item);
    bool is_hidden = FI_GET_FLAG(field, FI_HIDDEN) && !prefs.display_hidden_proto_items;

    if (!item->first_child && is_omitted(l, field->hfinfo, is_hidden))
        return;
    g_string_append(l->lines, ITEM "\"");
    if (field->hfinfo->type == FT_PROTOCOL && !kafka_item_is(item, "_ws.expert") && !kafka_item_is(item, "data"))
        g_string_append_c(l->lines, 'p');
    if (is_hidden && field->hfinfo->id != hf_text_only)
        g_string_append_c(l->lines, 'h');
    if (field->length == 0)
        g_string_append_c(l->lines, '0');
    if (item->first_child)
        g_string_append_c(l->lines, '+');
    add_columns(l, item);
    for (const proto_item *child = item->first_child; child; child = child->next)
        add_item(l, child);
    if (item->first_child)
        g_string_append(l->lines, END);
    if (l->lines->len > BUFFER_SIZE)
        flush(l->lines);
}

static bool
identifies_connection(const char *name)
{
    if (g_str_has_prefix(name, "tcp."))
        return g_str_equal(name, "tcp.stream") || g_str_equal(name, "tcp.srcport") || g_str_equal(name, "tcp.dstport");
    return g_str_has_suffix(name, ".src") || g_str_has_suffix(name, ".dst") || g_str_has_prefix(name, "exported_pdu.");
}

static void
add_connection(listener *l, const proto_item *layer)
{
    static const char *const layers[] = { "ip", "ipv6", "tcp", "exported_pdu", NULL };

    if (!g_strv_contains(layers, PITEM_FINFO(layer)->hfinfo->abbrev))
        return;
    for (const proto_item *item = layer; (item = kafka_next_item(layer, item)) != NULL;) {
        const header_field_info *field = PITEM_FINFO(item)->hfinfo;
        if (!identifies_connection(field->abbrev) || is_omitted(l, field, false))
            continue;
        g_string_append(l->lines, ITEM "\"");
        add_columns(l, item); /* without the items below it, which an IPv6 address has from Wireshark 4.4 on */
    }
}

static tap_packet_status
print_frame(void *data, packet_info *pinfo, epan_dissect_t *edt, const void *tapped _U_, tap_flags_t flags _U_)
{
    listener *l = data;
    const proto_item *first = is_visible(edt->tree) ? edt->tree->first_child : NULL, *layer = first;

    while (layer && !kafka_item_is(layer, "kafka"))
        layer = layer->next;
    if (!layer)
        return TAP_PACKET_DONT_REDRAW;
    l->pinfo = pinfo;
    g_string_append(l->lines, ITEM "\"f+\",\"\",\"\",\"\",\"\"]}\n");
    g_string_append(l->lines, ITEM "\"p+\",\"geninfo\",\"\",\"\",\"\"]}\n");
    g_string_append_printf(l->lines, ITEM "\"\",\"num\",\"\",\"%u\",\"\"]}\n", pinfo->num);
    for (layer = first; layer; layer = layer->next)
        add_connection(l, layer);
    g_string_append(l->lines, END);
    for (layer = first; layer; layer = layer->next)
        if (kafka_item_is(layer, "kafka"))
            add_item(l, layer);
    flush(g_string_append(l->lines, END));
    return TAP_PACKET_DONT_REDRAW;
}

void
kafka_start_item_lines(const char *argument, const char *rest)
{
    listener *l = g_new(listener, 1);

    *l = (listener){ .lines = g_string_new(NULL),
                     .omitted = g_strsplit(rest, ",", -1),
                     .known = g_hash_table_new(g_direct_hash, g_direct_equal) };
    kafka_listen(argument, "", "frame", l, TL_REQUIRES_PROTO_TREE, print_frame, NULL);
}
