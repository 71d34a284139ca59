/* overlay_fields.c
 * Registers the fields of an overlay beside those that exist
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "overlay_fields.h"

#include <wsutil/report_message.h>
#include <wsutil/str_util.h>

#include "messages.h"
#include "types/qualified_names.h"
#include "wireshark/builtin.h"
#include "wireshark/lazy_fields.h"
#include "wireshark/registrar.h"

typedef struct {
    GHashTable *ids;          /* of the fields that this overlay uses */
    const char *blocked;      /* the first filter name that an earlier overlay has with another type; NULL: none */
    const char *substitute;   /* the name that is used instead */
    bool has_qualified_names; /* of generated messages, among the ordinary names of its fields */
} registration;

static GHashTable *overlay_ids; /* of the fields whose filter names only overlays have */

static bool
has_id(GHashTable *ids, int id)
{
    return g_hash_table_contains(ids, GINT_TO_POINTER(id));
}

const kafka_message *
kafka_generated_message(const char *name)
{
    for (unsigned i = 0; i < kafka_message_count; i++)
        if (strcmp(kafka_messages[i]->name, name) == 0)
            return kafka_messages[i];
    return NULL;
}

static void
choose_name(registration *all, header_field_info *field, const kafka_message *known)
{
    const header_field_info *other = kafka_namesake_of_other_type(field);
    const header_field_info *qualified = known ? kafka_field_qualified_as(known, field->abbrev) : NULL;
    const char *wanted = field->abbrev;

    if (!other && (!qualified || qualified->type == field->type)) {
        all->has_qualified_names |= qualified != NULL;
        return;
    }

    g_autofree char *suffix = g_ascii_strdown(ftype_name(field->type) + strlen("FT"), -1);
    field->abbrev = wmem_strconcat(wmem_epan_scope(), wanted, suffix, NULL);
    if (other && !all->blocked && has_id(overlay_ids, other->id) && !has_id(all->ids, other->id)) {
        all->blocked = wanted;
        all->substitute = field->abbrev;
    }
}

static void
register_message(registration *all, const kafka_layer *layer)
{
    const kafka_message *message = layer->message;
    const kafka_message *known = layer->continues ? kafka_generated_message(message->name) : NULL;

    for (hf_register_info *field = message->fields; field < message->fields + message->field_count; field++) {
        choose_name(all, &field->hfinfo, known);
        kafka_adopt_variants(kafka_protocol_of(message), field,
                             message->special_sets ? &message->special_sets[field - message->fields] : NULL, 1);
        g_hash_table_add(all->ids, GINT_TO_POINTER(*field->p_id));
        int earlier = field->hfinfo.same_name_prev_id;
        if (field->hfinfo.id == *field->p_id && (earlier <= 0 || has_id(overlay_ids, earlier)))
            g_hash_table_add(overlay_ids, GINT_TO_POINTER(*field->p_id));
    }
    proto_register_subtree_array(message->trees, (int)message->tree_count);
    kafka_add_qualified_names(message);
}

void
kafka_register_overlay_fields(const kafka_layer *layers)
{
    g_autoptr(GHashTable) ids = g_hash_table_new(NULL, NULL);
    registration all = { .ids = ids };

    if (!overlay_ids)
        overlay_ids = g_hash_table_new(NULL, NULL);
    kafka_suspend_lazy_fields(true);
    for (const kafka_layer *layer = layers; layer->message; layer++)
        if (*layer->message->hf <= 0) /* the generated overlay may be installed again */
            register_message(&all, layer);
    kafka_prefer_fields(proto_kafka, kafka_alias_fields, kafka_alias_field_count);
    kafka_suspend_lazy_fields(false);
    if (all.has_qualified_names)
        kafka_register_lazy_fields_now();
    if (all.blocked)
        report_warning("Restart Wireshark to filter on %s, because its type has changed in kafka.message_schemas. "
                       "Until then, its name is %s.",
                       all.blocked, all.substitute);
}
