/* value_labels.c
 * Labels that say what a value means
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "value_labels.h"

#include <epan/unit_strings.h>
#include <wsutil/inet_addr.h>
#include <wsutil/pint.h>

#include "item_facts.h"
#include "item_label.h"
#include "labels.h"
#include "wireshark/compat.h"

#define IPV4_LENGTH 4
#define IPV6_LENGTH 16

static void
begin_label(kafka_line *label, const header_field_info *field)
{
    kafka_begin_line(label, field->name);
    kafka_append(label, ": ");
}

/* These labels need no escapes, so that they can be copied where they are only printed. */
static void
set_label(proto_item *item, kafka_line *label)
{
    if (kafka_prints_text && label->length < ITEM_LABEL_LENGTH)
        kafka_copy_label(item, kafka_line_text(label), label->length);
    else
        kafka_set_label(item, kafka_line_text(label));
}

bool
kafka_write_integer_label(proto_item *item, int hf, int64_t number)
{
    const kafka_special_value *special = kafka_find_special_value(hf, number, item);
    kafka_line label;

    if (!special && number < KAFKA_SMALLEST_SCALED)
        return false;

    const header_field_info *field = proto_registrar_get_nth((unsigned)hf);
    if (!special && !(field->display & BASE_UNIT_STRING))
        return false;

    begin_label(&label, field);
    if (special) {
        kafka_append(&label, special->name);
        kafka_append_number(&label, " (", number);
    } else {
        kafka_append_digits(&label, number);
        kafka_append(&label, unit_name_string_get_value64((uint64_t)number, field->strings));
        kafka_append(&label, " (");
        if (!kafka_append_scaled(&label, field, number))
            return false;
    }
    kafka_append(&label, ")");
    set_label(item, &label);
    if (PITEM_FINFO(item)->hfinfo != field)
        kafka_note_name(item, field->name);
    return true;
}

void
kafka_explain_double(proto_item *item, int hf, double number)
{
    kafka_line label;

    begin_label(&label, proto_registrar_get_nth((unsigned)hf));
    kafka_append_double(&label, number);
    set_label(item, &label);
}

void
kafka_explain_uuid(proto_item *item, int hf, const uint8_t *bytes)
{
    const kafka_special_value *special =
        pntoh64(bytes) == 0 ? kafka_find_special_value(hf, (int64_t)pntoh64(bytes + 8), NULL) : NULL;
    char text[KAFKA_UUID_TEXT];

    if (!special)
        kafka_format_uuid(text, bytes);
    proto_item_append_text(item, " (%s)", special ? special->name : text);
}

void
kafka_explain_null(proto_item *item, int hf)
{
    const char *name = kafka_special_set_of(hf)->null_name;

    if (name)
        proto_item_set_text(item, "%s: %s (null)", proto_registrar_get_nth((unsigned)hf)->name, name);
}

bool
kafka_shows_null(const proto_item *item)
{
    field_info *field = PITEM_FINFO(item);
    const char *name = field->hfinfo->name;

    if (!field->rep || !g_str_has_prefix(field->rep->representation, name) ||
        (field->hfinfo->type == FT_STRING && *fvalue_get_string(KAFKA_VALUE_OF(field))))
        return false;

    const char *value = field->rep->representation + strlen(name);
    return strcmp(value, ": null") == 0 ||
           (kafka_special_set_of(field->hfinfo->id)->null_name && g_str_has_suffix(value, " (null)"));
}

bool
kafka_explain_bytes(proto_item *item, int hf, const uint8_t *bytes, size_t length)
{
    char text[WS_INET6_ADDRSTRLEN];

    if (!kafka_special_set_of(hf)->is_address || (length != IPV4_LENGTH && length != IPV6_LENGTH))
        return false;
    if (length == IPV4_LENGTH)
        ws_inet_ntop4(bytes, text, sizeof text);
    else
        ws_inet_ntop6(bytes, text, sizeof text);
    proto_item_set_text(item, "%s: %s", proto_registrar_get_nth((unsigned)hf)->name, text);
    return true;
}
