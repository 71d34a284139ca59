/* registrar.c
 * Registers fields, some of which the built-in dissector already has
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "registrar.h"

#include "builtin.h"
#include "internals.h"
#include "scripts.h"

#define NAME_HASHES 65521               /* a prime, some 20 times the number of fields */
#define HASH_FACTOR UINT64_C(0x9e3779b97f4a7c15)
#define SPARE_VARIANTS 8192             /* more than the fields of the schemas, so that the table seldom grows */

uint8_t *kafka_field_variants;                /* by field ID */
unsigned kafka_field_variant_count;

static int last_builtin_field;
static bool *is_taken;                  /* for each ID from proto_kafka to last_builtin_field */
static int fields_by_hash[NAME_HASHES]; /* the ID of the last field whose filter name has this hash; 0: none */
static wmem_map_t *builtin_names;       /* filter name -> value_string, of the fields that we took over */
static wmem_map_t *unjoined;            /* a result of join_value_names() -> the names that the field had before */
static wmem_array_t *taken_fields;      /* of taken_field */
static wmem_map_t *shared_fields; /* protocol -> wmem_array_t of fields that are registered under another protocol */

/*
 * A field that we have taken over from the built-in dissector. It has one appearance for each dissector, and this
 * struct keeps the one that is not in use.
 */
typedef struct {
    header_field_info *field;
    const char *name;
    int display;
    const void *strings;
} taken_field;

/* Whether we have registered a field, here or elsewhere, or have taken it over. */
static bool
is_own_field(int hf)
{
    return hf > last_builtin_field || (hf > proto_kafka && is_taken[hf - proto_kafka]);
}

/*
 * Hashes only the length of a filter name, the 8 bytes after "kafka." and the last 16 bytes. Hashing whole names with
 * g_str_hash() would take a seventh of the plugin's startup.
 */
static uint32_t
hash_name(const char *name)
{
    size_t length = strlen(name);
    uint64_t start, end[2];

    if (length < sizeof end)
        return wmem_str_hash(name);
    memcpy(&start, name + strlen("kafka."), sizeof start);
    memcpy(end, name + length - sizeof end, sizeof end);
    return (uint32_t)((((start + length) * HASH_FACTOR + end[0]) * HASH_FACTOR + end[1]) * HASH_FACTOR >> 32);
}

/*
 * The last field with this filter name, or NULL; `id` is from `fields_by_hash`. Wireshark's lookup of a name costs almost
 * as much as its registration. A collision only costs that lookup, so the hash needs no seed.
 */
static header_field_info *
find_namesake(const char *abbrev, int id)
{
    header_field_info *field = id > 0 ? proto_registrar_get_nth((unsigned)id) : NULL;

    return !field || strcmp(field->abbrev, abbrev) == 0 ? field : proto_registrar_get_byname(abbrev);
}

static void
use_builtin_names(void)
{
    void *cookie;

    last_builtin_field = proto_kafka;
    for (const header_field_info *field = proto_get_first_protocol_field(proto_kafka, &cookie); field;
         field = proto_get_next_protocol_field(proto_kafka, &cookie)) {
        fields_by_hash[hash_name(field->abbrev) % NAME_HASHES] = field->id;
        last_builtin_field = MAX(last_builtin_field, field->id);
    }
    is_taken = wmem_alloc0_array(wmem_epan_scope(), bool, last_builtin_field - proto_kafka + 1);
}

/* Does everything that users see of two fields agree? */
static bool
look_the_same(const header_field_info *a, const header_field_info *b)
{
    return strcmp(a->name, b->name) == 0 && a->display == b->display && a->strings == b->strings &&
           g_strcmp0(a->blurb, b->blurb) == 0;
}

/* The field with the same filter name that was registered before, or NULL. */
static header_field_info *
earlier_namesake(const header_field_info *field)
{
    return field->same_name_prev_id > 0 ? proto_registrar_get_nth((unsigned)field->same_name_prev_id) : NULL;
}

/*
 * Without internals, others can still call the built-in dissector by name, so its fields should keep their labels.
 * A field with value names is always taken over, because filters look up a name in the first field that they find.
 */
static bool
may_take_over(const header_field_info *field, const header_field_info *ours)
{
    if (field->parent != proto_kafka)
        return false;
    return KAFKA_USES_INTERNALS || field->strings || strcmp(field->name, ours->name) == 0;
}

/*
 * Searches `field` and its earlier namesakes for one that can be used instead of registering `ours`. That is either a
 * field of the built-in dissector that we may take over, or an identical field of our own. Returns NULL without one.
 */
static header_field_info *
find_field(header_field_info *field, int proto, const header_field_info *ours, uint8_t variant)
{
    for (; field; field = earlier_namesake(field)) {
        if (field->type != ours->type)
            continue;
        if (is_own_field(field->id)
                ? field->parent == proto && kafka_field_variant(field->id) == variant && look_the_same(field, ours)
                : may_take_over(field, ours))
            break;
    }
    return field;
}

/* The built-in dissector registers some names twice; all of them get the description. */
static void
describe(header_field_info *field, const char *blurb)
{
    field->blurb = blurb;
    while ((field = earlier_namesake(field))) {
        if (field->parent == proto_kafka && !field->blurb)
            field->blurb = blurb;
    }
}

/* Remembers how a field of the built-in dissector calls its values. */
static void
keep_value_names(const header_field_info *field)
{
    if (field->strings && field->type != FT_FRAMENUM && field->type != FT_BOOLEAN && !is_own_field(field->id))
        wmem_map_insert(builtin_names, field->abbrev, (void *)field->strings);
}

static void
set_variant(int hf, uint8_t variant)
{
    if (variant == 0)
        return;
    if ((unsigned)hf >= kafka_field_variant_count) {
        unsigned count = (unsigned)hf + SPARE_VARIANTS;
        uint8_t *larger = g_new0(uint8_t, count); /* unlike memset(), this need not touch the unused pages */
        if (kafka_field_variants)
            memcpy(larger, kafka_field_variants, kafka_field_variant_count);
        g_free(kafka_field_variants);
        kafka_field_variants = larger;
        kafka_field_variant_count = count;
    }
    kafka_field_variants[hf] = variant;
}

void
kafka_adopt_fields(int proto, hf_register_info *fields, unsigned count)
{
    kafka_adopt_variants(proto, fields, NULL, count);
}

void
kafka_adopt_variants(int proto, hf_register_info *fields, const uint8_t *variants, unsigned count)
{
    if (!builtin_names) {
        builtin_names = wmem_map_new(wmem_epan_scope(), wmem_str_hash, g_str_equal);
        unjoined = wmem_map_new(wmem_epan_scope(), g_direct_hash, g_direct_equal);
        taken_fields = wmem_array_new(wmem_epan_scope(), sizeof(taken_field));
        use_builtin_names();
    }
    for (unsigned i = 0; i < count; i++) {
        const char *abbrev = fields[i].hfinfo.abbrev;
        int *last = &fields_by_hash[hash_name(abbrev) % NAME_HASHES];
        header_field_info *namesake = find_namesake(abbrev, *last);
        uint8_t variant = variants ? variants[i] : 0;
        header_field_info *field = find_field(namesake, proto, &fields[i].hfinfo, variant);

        if (!field) {
            while (namesake && namesake->parent != proto && kafka_is_script(namesake->parent))
                namesake = earlier_namesake(namesake);
            if (namesake)               /* one text for both: see kafka_have_same_name() */
                fields[i].hfinfo.abbrev = namesake->abbrev;
            if (namesake && !namesake->blurb && !is_own_field(namesake->id))    /* the built-in's has another type */
                describe(namesake, fields[i].hfinfo.blurb);
            proto_register_field_array(proto, &fields[i], 1);
            *last = *fields[i].p_id;
            set_variant(*last, variant);
            continue;
        }
        keep_value_names(field);
        if (!is_own_field(field->id)) {
            taken_field taken = { field, field->name, field->display, field->strings };
            wmem_array_append_one(taken_fields, taken);
            is_taken[field->id - proto_kafka] = true;
        }
        *fields[i].p_id = field->id;
        set_variant(field->id, variant);
        field->name = fields[i].hfinfo.name;
        field->display = fields[i].hfinfo.display;
        field->strings = fields[i].hfinfo.strings;
        describe(field, fields[i].hfinfo.blurb);
        if (field->parent != proto)
            kafka_share_field(proto, field->id);
    }
}

const header_field_info *
kafka_namesake_of_other_type(const header_field_info *ours)
{
    const header_field_info *last = find_namesake(ours->abbrev, fields_by_hash[hash_name(ours->abbrev) % NAME_HASHES]);

    for (const header_field_info *field = last; field; field = earlier_namesake(field))
        if (field->type == ours->type)
            return NULL;
    return last;
}

void
kafka_return_fields(bool to_builtin)
{
    static bool are_returned;

    for (unsigned i = 0; to_builtin != are_returned && i < wmem_array_get_count(taken_fields); i++) {
        taken_field *taken = (taken_field *)wmem_array_index(taken_fields, i);
        header_field_info *field = taken->field;
        taken_field shown = { field, field->name, field->display, field->strings };
        field->name = taken->name;
        field->display = taken->display;
        field->strings = taken->strings;
        *taken = shown;
    }
    are_returned = to_builtin;
}

void
kafka_prefer_fields(int proto, hf_register_info *fields, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        const header_field_info *known = proto_registrar_get_byname(fields[i].hfinfo.abbrev);
        if (known->id == *fields[i].p_id)
            continue;

        hf_register_info *again = (hf_register_info *)wmem_memdup(wmem_epan_scope(), &fields[i], sizeof fields[i]);
        const char *abbrev = proto_registrar_get_nth((unsigned)*fields[i].p_id)->abbrev;
        const char *name = again->hfinfo.name, *blurb = again->hfinfo.blurb;
        again->hfinfo = (header_field_info){ name, abbrev, again->hfinfo.type, again->hfinfo.display,
                                             again->hfinfo.strings, 0, blurb, HFILL };
        *again->p_id = -1;
        proto_register_field_array(proto, again, 1);
    }
}

/* The names that a field has for its values, and behind them `more`: for the field's "strings". */
static const void *
join_value_names(const header_field_info *field, const value_string *more)
{
    wmem_array_t *all = wmem_array_new(wmem_epan_scope(), sizeof(value_string));
    value_string_ext *quick = field->display & BASE_EXT_STRING ? (value_string_ext *)(uintptr_t)field->strings : NULL;
    const value_string *own = quick ? VALUE_STRING_EXT_VS_P(quick) : (const value_string *)field->strings;
    unsigned count = 0;

    while (own && own[count].strptr)
        count++;
    if (count > 0)
        wmem_array_append(all, own, count);
    for (; more->strptr; more++) {
        const char *name = quick ? try_val_to_str_ext(more->value, quick) : try_val_to_str(more->value, own);
        if (!name || (strcmp(name, more->strptr) != 0 && g_ascii_strcasecmp(name, more->strptr) != 0))
            wmem_array_append(all, more, 1);
    }
    wmem_array_append_one(all, ((value_string){ 0, NULL }));
    if (!quick)
        return wmem_array_get_raw(all);

    /* Labels have the field's own names, and find them as they did before; filters read the array to its end. */
    try_val_to_str_ext(0, quick);       /* the first call looks how the names are sorted */
    value_string_ext *joined = (value_string_ext *)wmem_memdup(wmem_epan_scope(), quick, sizeof *quick);
    VALUE_STRING_EXT_VS_P(joined) = (const value_string *)wmem_array_get_raw(all);
    return joined;
}

/* Wireshark takes a name for a number if all fields with the filter name have it. Most of them share their names. */
static void
add_value_names(void *abbrev, void *names, void *data _U_)
{
    header_field_info *field = proto_registrar_get_byname((const char *)abbrev);
    const void *own = NULL, *all = NULL;

    for (; field; field = earlier_namesake(field)) {
        if (FIELD_DISPLAY(field->display) == BASE_CUSTOM)
            continue;
        if (wmem_map_contains(unjoined, field->strings))
            field->strings = wmem_map_lookup(unjoined, field->strings);
        if (!all || field->strings != own) {
            own = field->strings;
            all = join_value_names(field, (const value_string *)names);
            wmem_map_insert(unjoined, all, (void *)own);
        }
        field->strings = all;
    }
}

void
kafka_add_builtin_value_names(void)
{
    if (builtin_names)
        wmem_map_foreach(builtin_names, add_value_names, NULL);
}

void
kafka_share_field(int proto, int hf)
{
    const header_field_info *field = proto_registrar_get_nth((unsigned)hf);

    if (!shared_fields)
        shared_fields = wmem_map_new(wmem_epan_scope(), g_direct_hash, g_direct_equal);

    wmem_array_t *shared = (wmem_array_t *)wmem_map_lookup(shared_fields, GINT_TO_POINTER(proto));
    if (!shared) {
        shared = wmem_array_new(wmem_epan_scope(), sizeof field);
        wmem_map_insert(shared_fields, GINT_TO_POINTER(proto), shared);
    }
    wmem_array_append_one(shared, field);
}

bool
kafka_fields_are_referenced(const proto_tree *tree, int proto)
{
    if (!tree)
        return false;
    if (proto_registrar_get_nth((unsigned)proto)->ref_type != HF_REF_TYPE_NONE)
        return true;

    wmem_array_t *shared = (wmem_array_t *)wmem_map_lookup(shared_fields, GINT_TO_POINTER(proto));
    if (!shared)
        return false;

    const header_field_info **fields = (const header_field_info **)wmem_array_get_raw(shared);
    for (unsigned i = 0, count = wmem_array_get_count(shared); i < count; i++)
        if (fields[i]->ref_type != HF_REF_TYPE_NONE)
            return true;
    return false;
}
