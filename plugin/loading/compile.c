/* compile.c
 * Turns a message of the generator's model into steps and fields
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "catalog.h"
#include "messages.h"
#include "program.h"

/* The generator's headers come last, because its types have names that parameters in the plugin's headers have. */
#include "compile.h"
#include "emit/places.h"
#include "emit/traits.h"

static const struct {
    ftenum_t type;
    kafka_element read, read_nullable;
    kafka_place_type place;
} types[] = {
    [TYPE_BOOL] = { FT_BOOLEAN, kafka_bool, NULL, KAFKA_BOOL_PLACE },
    [TYPE_INT8] = { FT_INT8, kafka_int8, NULL, KAFKA_INTEGER_PLACE },
    [TYPE_INT16] = { FT_INT16, kafka_int16, NULL, KAFKA_INTEGER_PLACE },
    [TYPE_UINT16] = { FT_UINT16, kafka_uint16, NULL, KAFKA_INTEGER_PLACE },
    [TYPE_INT32] = { FT_INT32, kafka_int32, NULL, KAFKA_INTEGER_PLACE },
    [TYPE_UINT32] = { FT_UINT32, kafka_uint32, NULL, KAFKA_INTEGER_PLACE },
    [TYPE_INT64] = { FT_INT64, kafka_int64, NULL, KAFKA_INTEGER_PLACE },
    [TYPE_FLOAT64] = { FT_DOUBLE, kafka_float64, NULL, KAFKA_OPAQUE_PLACE },
    [TYPE_UUID] = { FT_GUID, kafka_uuid, NULL, KAFKA_OPAQUE_PLACE },
    [TYPE_VARINT] = { FT_INT32, kafka_varint, NULL, KAFKA_INTEGER_PLACE },
    [TYPE_VARLONG] = { FT_INT64, kafka_varlong, NULL, KAFKA_INTEGER_PLACE },
    [TYPE_STRING] = { FT_STRING, kafka_string, kafka_nullable_string, KAFKA_STRING_PLACE },
    [TYPE_BYTES] = { FT_BYTES, kafka_bytes, kafka_nullable_bytes, KAFKA_BYTES_PLACE },
    [TYPE_RECORDS] = { FT_NONE, kafka_records, kafka_nullable_records, KAFKA_RECORDS_PLACE },
    [TYPE_STRUCT] = { FT_NONE, NULL, NULL, KAFKA_STRUCT_PLACE },
};

static const kafka_named_format no_format = { NULL, BASE_NONE, NULL };

typedef struct {
    const names *names;
    wmem_array_t *fields, *roles, *special_sets, *qualified, *aliases, *trees, *headers; /* of kafka_message */
    GHashTable *programs; /* structure -> kafka_program */
} compiler;

static const char *
keep(const char *text)
{
    return wmem_strdup(wmem_epan_scope(), text);
}

static int *
new_id(void)
{
    return (int *)wmem_memdup(wmem_epan_scope(), &(int){ -1 }, sizeof(int));
}

static kafka_versions
range_of(versions v)
{
    return versions_empty(v) ? (kafka_versions){ 1, 0 } : (kafka_versions){ (int16_t)v.first, (int16_t)v.last };
}

/* The baseline has vouched for the numbers of the roles of fields. */
static kafka_role
role_named(const compiler *c, const char *name)
{
    unsigned number = name ? names_role(c->names, name)->number : KAFKA_NO_ROLE;

    return number < KAFKA_ROLE_COUNT ? (kafka_role)number : KAFKA_NO_ROLE;
}

static kafka_named_format
format_of(const field *f)
{
    const kafka_named_format *format = kafka_named_formats;

    while (format->name && (!f->format || strcmp(format->name, f->format) != 0))
        format++;
    return format->name || strstr(type_of_item(f->kind), "INT") ? *format : no_format;
}

static int *
add_item(compiler *c, const char *label, const char *filter, ftenum_t type, kafka_named_format format,
         const char *blurb, kafka_role meaning, const special_set *special)
{
    hf_register_info item = {
        new_id(),
        { keep(label), keep(filter), type, format.display, format.strings, 0, keep(blurb), HFILL },
    };
    kafka_stored_role stored_role = (kafka_stored_role)meaning;
    uint8_t special_place = special ? kafka_special_set_named(special->name) : 0;

    wmem_array_append_one(c->fields, item);
    wmem_array_append_one(c->roles, stored_role);
    wmem_array_append_one(c->special_sets, special_place);
    return item.p_id;
}

static void
qualify(compiler *c, const int *hf, const kafka_struct *owner, const char *filter)
{
    if (filter)
        wmem_array_append_one(c->qualified, ((kafka_qualified_name){ hf, owner, keep(filter) }));
}

/* The plugin's aliases were generated from the same file, and so have the same order. */
static void
add_alias(compiler *c, const int *hf, const kafka_struct *owner, const alias *a)
{
    unsigned number = 0;

    if (a && g_ptr_array_find(c->names->aliases, a, &number))
        wmem_array_append_one(c->aliases, ((kafka_field_alias){ hf, owner, kafka_alias_fields[number].p_id }));
}

/* The same items as emit_field_items() in the generator. */
static void
add_items(compiler *c, const field *f, kafka_step *step, const kafka_struct *owner)
{
    const kafka_named_format count = { NULL, BASE_DEC | BASE_UNIT_STRING, &kafka_units_elements };
    bool has_elements = field_has_elements(f);

    if (f->array) {
        step->hf = add_item(c, f->label, has_elements ? f->count_filter : f->filter, FT_INT32, count, f->blurb,
                            has_elements ? KAFKA_NO_ROLE : step->role, f->special_set);
        qualify(c, step->hf, owner, has_elements ? f->qualified_count_filter : f->qualified_filter);
    }
    if (!f->array || has_elements) {
        const int *hf =
            add_item(c, f->label, f->filter, types[f->kind].type, format_of(f), f->blurb, step->role, f->special_set);
        *(has_elements ? &step->hf_element : &step->hf) = hf;
        qualify(c, hf, owner, f->qualified_filter);
        add_alias(c, hf, owner, f->alias);
    }
}

static void
add_step(compiler *c, const part *p, kafka_program *program, unsigned at)
{
    const field *f = p->fields->pdata[at];
    kafka_step *step = &program->steps[program->step_count++];
    const char *default_role;

    *step = (kafka_step){
        .plain = range_of(field_plain(f)),
        .tagged = range_of(field_tagged(f)),
        .nullable = range_of(f->nullable),
        .tag = (uint32_t)f->tag,
        .is_array = f->array,
        .read = types[f->kind].read,
        .read_nullable = types[f->kind].read_nullable,
        .inner = f->structure ? g_hash_table_lookup(c->programs, f->structure) : NULL,
        .role = role_named(c, f->role),
    };
    if (f->has_flexible) {
        step->flexible = range_of(f->flexible);
        step->read_fixed = f->kind == TYPE_STRING ? kafka_string_int16 : kafka_bytes_int32;
        step->read_fixed_nullable = f->kind == TYPE_STRING ? kafka_nullable_string_int16 : kafka_nullable_bytes_int32;
    }
    add_items(c, f, step, p->structure ? &program->structure : NULL);
    program->has_tags |= f->tag >= 0;
    if (step->inner)
        program->structure.items.first = MIN(program->structure.items.first, step->inner->structure.items.first);
    if (part_decides_late(p, at, c->names, &default_role)) {
        program->decides_late = true;
        program->deciding = range_of(f->present);
        program->default_role = role_named(c, default_role);
    }
}

/* The structs that it contains are compiled already. */
static void
compile_part(compiler *c, const part *p)
{
    kafka_program *program = wmem_new0(wmem_epan_scope(), kafka_program);
    kafka_struct *s = &program->structure;

    *s = (kafka_struct){ .name = keep(p->name), .dissect = kafka_run_struct, .ett = new_id() };
    s->items.first = wmem_array_get_count(c->fields);
    wmem_array_append_one(c->trees, s->ett);
    if (part_is_element(p)) {
        g_autofree char *blurb = g_strconcat("Element of ", p->structure->array->label, NULL);
        s->hf = add_item(c, p->name, p->structure->filter, FT_NONE, no_format, blurb, KAFKA_NO_ROLE, NULL);
        s->role = role_named(c, p->structure->array->role);
    }
    program->steps = wmem_alloc_array(wmem_epan_scope(), kafka_step, p->fields->len);
    for (unsigned i = 0; i < p->fields->len; i++)
        if (!versions_empty(versions_intersect(((const field *)p->fields->pdata[i])->present, p->present)))
            add_step(c, p, program, i);
    s->items.end = wmem_array_get_count(c->fields);
    g_hash_table_insert(c->programs, (void *)p->structure, program);
}

static kafka_place_versions
place_versions(versions v)
{
    return versions_empty(v) ? (kafka_place_versions){}
                             : (kafka_place_versions){ (uint16_t)v.first, (uint16_t)(v.last + 1) };
}

/* The same table as emit_places() in the generator. */
static const kafka_place *
compile_places(const message *m)
{
    g_autoptr(GArray) rows = message_places(m);

    if (!rows)
        return nullptr;

    kafka_place *places = wmem_alloc_array(wmem_epan_scope(), kafka_place, rows->len);
    for (unsigned i = 0; i < rows->len; i++) {
        const place_row *row = &g_array_index(rows, place_row, i);
        places[i] = (kafka_place){
            .name = keep(row->name),
            .type = row->name ? types[row->kind].place : KAFKA_END_PLACE,
            .size = (uint8_t)row->size,
            .is_array = row->is_array,
            .compact_from = (uint16_t)row->compact_from,
            .below = (uint16_t)row->below,
            .plain = place_versions(row->plain),
            .tagged = place_versions(row->tagged),
            .nullable = place_versions(row->nullable),
            .tag = (uint32_t)row->tag,
        };
    }
    return places;
}

static wmem_array_t *
new_table(size_t element_size)
{
    return wmem_array_sized_new(wmem_epan_scope(), element_size, 8);
}

const kafka_message *
kafka_compile_message(const message *m, const names *n)
{
    g_autoptr(GPtrArray) parts = message_parts(m);
    g_autoptr(GHashTable) programs = g_hash_table_new(NULL, NULL);
    compiler c = {
        .names = n,
        .fields = new_table(sizeof(hf_register_info)),
        .roles = new_table(sizeof(kafka_stored_role)),
        .special_sets = new_table(sizeof(uint8_t)),
        .qualified = new_table(sizeof(kafka_qualified_name)),
        .aliases = new_table(sizeof(kafka_field_alias)),
        .trees = new_table(sizeof(int *)),
        .headers = new_table(sizeof(kafka_header_version)),
        .programs = programs,
    };
    int *hf = add_item(&c, m->label, m->filter, FT_NONE, no_format, m->blurb, KAFKA_NO_ROLE, NULL);

    for (unsigned i = 0; i < parts->len; i++)
        compile_part(&c, parts->pdata[i]);
    for (unsigned i = 0; i < m->headers->len; i++) {
        const header_rule *rule = &g_array_index(m->headers, header_rule, i);
        wmem_array_append_one(c.headers, ((kafka_header_version){ (int16_t)rule->of.first, (int16_t)rule->header }));
    }

    const kafka_program *program = g_hash_table_lookup(programs, NULL);
    kafka_message made = {
        .name = keep(m->name),
        .file = keep(m->overlay_file),
        .dissect = kafka_run_message,
        .program = program,
        .hf = hf,
        .ett = program->structure.ett,
        .versions = range_of(m->valid),
        .flexible = range_of(m->flexible),
        .headers = wmem_array_get_raw(c.headers),
        .header_count = wmem_array_get_count(c.headers),
        .is_stored = message_is_stored(m),
        .has_records = message_has_records(m),
        .tells_topics = message_tells_topics(m),
        .lacks_info = message_shows_fields(m, n),
        .fallback = (int16_t)m->fallback,
        .fields = wmem_array_get_raw(c.fields),
        .field_count = wmem_array_get_count(c.fields),
        .roles = wmem_array_get_raw(c.roles),
        .special_sets = wmem_array_get_raw(c.special_sets),
        .qualified_names = wmem_array_get_raw(c.qualified),
        .qualified_count = wmem_array_get_count(c.qualified),
        .aliases = wmem_array_get_raw(c.aliases),
        .alias_count = wmem_array_get_count(c.aliases),
        .trees = wmem_array_get_raw(c.trees),
        .tree_count = wmem_array_get_count(c.trees),
        .places = compile_places(m),
    };
    return wmem_memdup(wmem_epan_scope(), &made, sizeof made);
}
