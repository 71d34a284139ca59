/* filter_names.c
 * The field that an item is added as
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "filter_names.h"

#include <wsutil/utf8_entities.h>

#include "item_facts.h"
#include "item_label.h"
#include "text.h"

int
kafka_find_name(const kafka_reader *r, int hf, kafka_role role, bool is_empty)
{
    bool is_decided = !is_empty && kafka_decided_roles[role] && r->decided_role < KAFKA_ROLE_COUNT &&
                      kafka_role_names[r->decided_role];
    kafka_role meaning = is_decided ? r->decided_role : role;

    if (r->is_stored || !kafka_role_names[meaning] || !(is_decided || r->is_embedded))
        return hf;

    const header_field_info *name = proto_registrar_get_nth((unsigned)*kafka_role_names[meaning]);
    const header_field_info *own = proto_registrar_get_nth((unsigned)hf);
    return name->type == own->type ? name->id : hf;
}

void
kafka_replace_name(proto_item *item, int shown, int hf)
{
    char label[ITEM_LABEL_LENGTH];

    if (!PITEM_FINFO(item))
        return;
    kafka_note_name(item, kafka_name_of(hf));
    kafka_get_label(item, label);

    const char *name = proto_registrar_get_nth((unsigned)shown)->name, *value = label + strlen(name);
    if (!g_str_has_prefix(label, name))
        return;

    /* Of a text that is too long Wireshark would say so before the name, and maybe behind it, too. */
    const char *own_name = proto_registrar_get_nth((unsigned)hf)->name;
    size_t room = sizeof label - 1 - strlen(own_name);
    if (strlen(value) <= room)
        proto_item_set_text(item, "%s%s", own_name, value);
    else
        proto_item_set_text(item, "%s%.*s" UTF8_HORIZONTAL_ELLIPSIS, own_name,
                            (int)kafka_length_within(value, room - strlen(UTF8_HORIZONTAL_ELLIPSIS)), value);
}
