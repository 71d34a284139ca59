/* avro_names.c
 * Filter names for the fields of Avro records
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "avro_names.h"

#include "avro/avro_fields.h"
#include "schemas.h"
#include "wireshark/builtin.h"

#define DEEPEST 20 /* types in each other, of a field */

/* A filter name, with the fields that it stands for. */
typedef struct {
    char *name;
    const char *field;                  /* the names in a schema */
    const char *record;
    int hf[KAFKA_AVRO_CLASSES];         /* 0: no values of that class */
    int general[KAFKA_AVRO_CLASSES];    /* the field for all values of the type: kafka.avro.long */
    kafka_avro_class newest;            /* has the name as it is; the others have something behind it */
} field_name;

static GPtrArray *names;                /* of field_name */

/*
 * All fields that were ever registered, by their names: colour rules and compiled filters may refer to them as long as
 * Wireshark runs. If the folder is read again, a field with the same name and type is the same one.
 */
static GHashTable *fields;              /* to const header_field_info */

/* What is found in the schemas. */
typedef struct {
    GHashTable *by_name;                /* to field_name */
    unsigned registered;                /* fields */
    unsigned left_out;
} collection;

/* The field that has room for the values of both. */
static int
wider(int one, int other)
{
    static const kafka_avro_type real = { .kind = KAFKA_AVRO_DOUBLE }, whole = { .kind = KAFKA_AVRO_LONG };
    ftenum_t type = one > 0 ? proto_registrar_get_nth((unsigned)one)->type : FT_NONE;
    ftenum_t other_type = proto_registrar_get_nth((unsigned)other)->type;

    if (one <= 0 || type == other_type)
        return other;
    if ((type == FT_INT32 || type == FT_INT64) && (other_type == FT_INT32 || other_type == FT_INT64))
        return kafka_avro_field_of(&whole);
    return kafka_avro_field_of(&real);
}

/* Adds the types that values in a field can have. Those of records in it have names of their own. */
static void
add_types(collection *all, field_name *name, const kafka_avro_type *type, unsigned depth, bool *is_first)
{
    kafka_avro_class which;

    if (type->kind == KAFKA_AVRO_RECORD || depth == DEEPEST)
        return;
    if (type->kind == KAFKA_AVRO_UNION || type->kind == KAFKA_AVRO_ARRAY || type->kind == KAFKA_AVRO_MAP) {
        for (unsigned i = 0; i < type->count; i++)
            add_types(all, name, type->types[i], depth + 1, is_first);
        return;
    }
    which = kafka_avro_class_of(type);
    if (which == KAFKA_AVRO_CLASSES)
        return;
    if (name->general[which] == 0)
        all->registered++;
    name->general[which] = wider(name->general[which], kafka_avro_field_of(type));
    if (*is_first)
        name->newest = which;
    *is_first = false;
}

/* "com.example.SalesOrder" as "com_example_sales_order": what filters can have, in the way of Kafka's other names. */
static void
append_name(GString *out, const char *name)
{
    for (const char *c = name; *c; c++) {
        if (c > name && g_ascii_isupper(*c) && (g_ascii_islower(c[-1]) || g_ascii_isdigit(c[-1])))
            g_string_append_c(out, '_');
        g_string_append_c(out, g_ascii_isalnum(*c) ? g_ascii_tolower(*c) : '_');
    }
}

static void
add_field(collection *all, const kafka_avro_type *record, kafka_avro_field *field)
{
    GString *text = g_string_new("kafka.avro.");
    bool is_first = true;

    append_name(text, record->name);
    g_string_append_c(text, '.');
    append_name(text, field->name);
    field_name *name = (field_name *)g_hash_table_lookup(all->by_name, text->str);
    if (!name && all->registered >= KAFKA_AVRO_MOST_NAMES) {
        all->left_out++;
        g_string_free(text, TRUE);
        return;
    }
    if (!name) {
        name = g_new0(field_name, 1);
        name->name = g_strdup(text->str);
        name->field = field->name;
        name->record = record->name;
        g_hash_table_insert(all->by_name, name->name, name);
        g_ptr_array_add(names, name);
    }
    g_string_free(text, TRUE);
    add_types(all, name, field->type, 0, &is_first);
    field->hf = name->hf;
}

static void
add_type(void *key _U_, void *value, void *context)
{
    const kafka_avro_type *type = (const kafka_avro_type *)value;

    for (unsigned i = 0; type->kind == KAFKA_AVRO_RECORD && i < type->count; i++)
        if (!type->fields[i].hf)        /* else it is in several schemas */
            add_field((collection *)context, type, &type->fields[i]);
}

static void
add_schema(kafka_schema *schema, void *context)
{
    if (schema->content.avro && schema->content.own.names)
        wmem_map_foreach(schema->content.own.names, add_type, context);
}

/* Finds the field for the values of a class, or adds it to those that are to be registered. */
static void
add_class(field_name *name, kafka_avro_class which, GArray *added)
{
    static const char *const endings[] = { ".number", ".boolean", ".string", ".bytes", ".timestamp" };
    const header_field_info *general = proto_registrar_get_nth((unsigned)name->general[which]);
    char *text = g_strconcat(name->name, which == name->newest ? "" : endings[which], NULL);
    const header_field_info *known = (const header_field_info *)g_hash_table_lookup(fields, text);

    if (known && known->type == general->type) {
        name->hf[which] = known->id;
        g_free(text);
        return;
    }
    hf_register_info info = { &name->hf[which],
                              { g_strdup(name->field), text, general->type, general->display, NULL, 0,
                                g_strdup_printf("Field of the Avro record %s", name->record), HFILL } };
    name->hf[which] = -1;
    g_array_append_val(added, info);
}

static void
register_fields(GArray *added)
{
    unsigned count = added->len;
    hf_register_info *registered = (hf_register_info *)(void *)g_array_free(added, count == 0);

    if (count == 0)
        return;
    proto_register_field_array(proto_kafka_values, registered, (int)count);
    for (unsigned i = 0; i < count; i++)
        g_hash_table_replace(fields, (void *)registered[i].hfinfo.abbrev, &registered[i].hfinfo);
}

unsigned
kafka_add_avro_names(void)
{
    collection all = { g_hash_table_new(wmem_str_hash, g_str_equal), 0, 0 };
    GArray *added = g_array_new(FALSE, FALSE, sizeof(hf_register_info));

    if (!fields)
        fields = g_hash_table_new(wmem_str_hash, g_str_equal);
    names = g_ptr_array_new();
    kafka_schema_foreach(KAFKA_SCHEMAS_OF_FOLDER, add_schema, &all);
    for (unsigned i = 0; i < names->len; i++)
        for (unsigned which = 0; which < KAFKA_AVRO_CLASSES; which++)
            if (((field_name *)names->pdata[i])->general[which] > 0)
                add_class((field_name *)names->pdata[i], (kafka_avro_class)which, added);
    register_fields(added);
    g_hash_table_destroy(all.by_name);
    return all.left_out;
}

void
kafka_forget_avro_names(void)
{
    if (!names)
        return;
    for (unsigned i = 0; i < names->len; i++) {
        field_name *name = (field_name *)names->pdata[i];
        g_free(name->name);
        g_free(name);
    }
    g_ptr_array_free(names, TRUE);
    names = NULL;
}
