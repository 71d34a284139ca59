/* detail.c
 * Divides the items of a packet among its records, so that details give way before records do
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "detail.h"

#include <epan/exceptions.h>
#include <epan/prefs.h>
#include <epan/proto_data.h>

#include "common.h"
#include "compression/budget.h"
#include "embedded/internal_topics.h"
#include "embedded/topic_dissectors.h"
#include "exported.h"
#include "record_count.h"
#include "types/text.h"
#include "types/wire_view.h"
#include "values/registry.h"
#include "wireshark/item_limit.h"
#include "wireshark/passes.h"
#include "wireshark/value_dissectors.h"

#define PLAN_KEY UINT32_C(0xffffff00) /* key of the packet data */

/* These are percentages of gui.max_tree_items. */
#define SAMPLE        3   /* The first records have all details, so that the user sees which fields there are. */
#define WINDOW_VALUES 25  /* More decoded values would make a click take seconds. */
#define SHOWN_RECORDS 30  /* This counts records. If they are small, half of the memory remains for a filter. */
#define DETAILED      90  /* Records that need no more than this are shown whole. */
#define WITH_HEADERS  290 /* If the records would need more, each header gets a single line. */
#define VISIBLE       300 /* These items take less than 2 GB. */
#define REFERENCED    400 /* Filters see this, and up to as much again with an item for each byte on the wire. */

#define LEAST_DETAILED 10  /* items of a record with all details; the header of a batch has twice as many */
#define LEAST_BRIEF    9   /* items that are set aside for a record, which may have a compressed batch of its own */
#define MAX_NOTES      200 /* of a packet */

/* Each level also lacks what the earlier ones lack. */
typedef enum {
    ALL_DETAILS,
    NO_DECODED_VALUES,
    NO_LENGTHS,
    ONLY_LINES,
    NO_RECORDS
} level;

static const char *const notes[] = {
    [NO_DECODED_VALUES] = "the fields within later keys and values (such as JSON members)",
    [NO_LENGTHS] = "the lengths, timestamps and decoded fields of later records",
    [ONLY_LINES] = "the details of later batches, records and headers",
};

/* What the records of a packet have used so far. */
typedef struct {
    level level;
    uint64_t items, value_items; /* in a visible tree; the latter are among the former */
    uint64_t unseen_items;       /* which only filters, columns and -e need */
    uint64_t wire_bytes, bytes, batches, records;
    uint64_t foreign_bytes; /* of the keys and values after the sample that other dissectors would get */
    uint64_t pairs;         /* headers that have a single item */
    uint64_t items_at_level, records_at_level; /* when the current level began */
    uint64_t expected_records;                 /* by the end of the message that `counted` has */
    const tvbuff_t *counted;
    unsigned notes;
    bool counts_foreign_bytes, has_lost_records, knows_readers, has_readers;
} plan;

/* The records field that is being dissected. */
typedef struct {
    plan *plan;
    kafka_budget *budget;
    const kafka_reader *reader;
    uint32_t offset, end;
    kafka_record_count count;
    uint64_t earlier_records, sample;
    level noted;
    kafka_item_omission omitted; /* outside of records */
} records_field;

static records_field *field;

static uint64_t
share(unsigned percent)
{
    return (uint64_t)prefs.gui_max_tree_items * percent / 100;
}

/* Moves Wireshark's count into the plan. Its own limit thus applies to one record at a time. */
static inline void
take_count(plan *p, proto_tree *tree)
{
    if (!tree)
        return;

    tree_data_t *data = PTREE_DATA(tree);
    unsigned unseen = data->visible ? MIN(kafka_items_for_filters, data->count) : data->count;
    p->unseen_items += unseen;
    p->items += data->count - unseen;
    data->count = kafka_items_for_filters = 0;
}

void
kafka_add_record_items(const kafka_reader *r, proto_tree *tree, kafka_record_count count, kafka_tree_filler add_records,
                       void *context)
{
    packet_info *pinfo = r->pinfo;
    plan *volatile p = p_get_proto_data(pinfo->pool, pinfo, proto_kafkashark, PLAN_KEY);

    if (!p)
        p_add_proto_data(pinfo->pool, pinfo, proto_kafkashark, PLAN_KEY, p = wmem_new0(pinfo->pool, plan));

    records_field *const outer = field;
    const volatile unsigned other_items = tree ? PTREE_DATA(tree)->count : 0;
    records_field current = { .plan = p,
                              .budget = kafka_budget_of(pinfo),
                              .reader = r,
                              .offset = r->offset,
                              .end = r->end,
                              .count = count,
                              .earlier_records = p->records,
                              .sample = share(SAMPLE),
                              .omitted = kafka_omitted_items };

    p->wire_bytes += left(r);
    current.budget->records += left(r) / KAFKA_SHORTEST_RECORD; /* only compression can exceed the budget */
    if (tree)
        PTREE_DATA(tree)->count = kafka_items_for_filters = 0;
    field = &current;
    TRY
    {
        add_records(tree, context);
    }
    FINALLY
    {
        take_count(p, tree);
        if (tree)
            PTREE_DATA(tree)->count = other_items;
        kafka_omitted_items = field->omitted;
        field = outer;
    }
    ENDTRY;
}

/* ----------------------------------------------------------------------------------------------------------- levels */

/* The headers are counted only now, so a message of ordinary size costs nothing. */
static uint64_t
remaining_records(plan *p)
{
    const kafka_reader *r = field->reader;

    if (p->counted != r->tvb && field->count != KAFKA_COUNT_NOTHING) {
        p->counted = r->tvb;
        p->expected_records = field->earlier_records + kafka_expect_records(r, field->offset, field->end) +
                              (field->count == KAFKA_COUNT_MESSAGE ? kafka_expect_later_records(r, field->end) : 0);
    }
    return MIN(MAX(p->expected_records, p->records) - p->records, field->budget->records);
}

/* Decoded values count twice, for the memory of their parsers. A header's pair has no label, and counts less. */
static uint64_t
weight(const plan *p)
{
    return p->items + p->value_items - MIN(p->pairs, p->items) * 2 / 5 + p->bytes / KAFKA_BYTES_OF_ITEM;
}

/* A golden text and the wire view would be wrong without the details. */
static bool
keeps_details(void)
{
    static int is_asked_for = -1;

    if (is_asked_for < 0)
        is_asked_for = g_getenv("KAFKASHARK_ALL_DETAILS") != NULL;
    return is_asked_for || kafka_current_wire_view;
}

static bool
values_give_way(const plan *p, packet_info *pinfo, uint64_t remaining)
{
    uint64_t cost = MAX(p->value_items, kafka_value_bytes(pinfo) / 2);

    if (p->items + remaining * LEAST_DETAILED > share(DETAILED))
        return true;
    return !kafka_is_tshark() && cost > field->sample && cost + cost / p->records * remaining > share(WINDOW_VALUES);
}

static level
level_for_display(plan *p, packet_info *pinfo)
{
    if (p->items > share(DETAILED) && (weight(p) > share(VISIBLE) || p->records >= share(SHOWN_RECORDS)))
        return NO_RECORDS;
    if (keeps_details() || p->level >= ONLY_LINES)
        return p->level;

    uint64_t remaining = remaining_records(p);
    if (p->level == NO_LENGTHS) {
        uint64_t items = p->items - p->items_at_level, records = MAX(p->records - p->records_at_level, 1);
        uint64_t needed = MAX(items * remaining / records, LEAST_BRIEF * remaining);
        return items > field->sample && weight(p) + needed > share(WITH_HEADERS) ? ONLY_LINES : NO_LENGTHS;
    }
    if (p->items - p->value_items + remaining * LEAST_DETAILED > share(DETAILED))
        return NO_LENGTHS;
    return p->level == NO_DECODED_VALUES || (p->records > 0 && values_give_way(p, pinfo, remaining)) ? NO_DECODED_VALUES
                                                                                                     : ALL_DETAILS;
}

static void
note_omission(const kafka_reader *r, proto_tree *tree, const char *what)
{
    kafka_add_expert_info(tree, r->pinfo, r->tvb, r->offset, 0, KAFKA_TOO_MANY_ITEMS, KAFKA_ONLY_FOR_FILTERS, what);
}

static bool
admit_visible(plan *p, const kafka_reader *r, proto_tree *tree, bool is_batch)
{
    level next = level_for_display(p, r->pinfo);

    if (next != p->level) {
        p->level = next;
        p->items_at_level = p->items;
        p->records_at_level = p->records;
        kafka_mark_printed_fields(tree);
        kafka_warn_of_unprinted(next == NO_RECORDS ? KAFKA_MISSING_RECORDS : KAFKA_MISSING_DETAILS, r->pinfo);
    }
    kafka_omitted_items = field->omitted;
    if (next == NO_RECORDS)
        return false;
    if (next > field->noted && (p->notes++ < MAX_NOTES || p->items == p->items_at_level))
        note_omission(r, tree, notes[next]);
    field->noted = next;
    if (next == ONLY_LINES)
        kafka_omitted_items = KAFKA_OMITS_HEADER_FIELDS;
    else if (next == NO_LENGTHS)
        kafka_omitted_items = is_batch ? KAFKA_OMITS_HIDDEN : KAFKA_OMITS_DETAILS;
    return true;
}

static bool
has_room_for_filters(const plan *p)
{
    return field->budget->records > 0 && p->unseen_items <= share(REFERENCED) + MIN(p->wire_bytes, share(REFERENCED));
}

/* Expert Information and filters build no visible tree, so they get this forecast. */
static bool
is_too_large_to_show(const plan *p)
{
    uint64_t value_items = p->foreign_bytes * 3 / 4; /* as in JSON with short keys and values */

    return (p->records + 2 * p->batches) * LEAST_DETAILED + value_items > share(DETAILED) ||
           (value_items > share(WINDOW_VALUES) && !kafka_is_tshark());
}

static G_GNUC_NO_INLINE bool
admit_after_sample(plan *p, const kafka_reader *r, proto_tree *tree, bool is_batch)
{
    p->counts_foreign_bytes = kafka_topic_dissectors_are_chosen();
    if (p->foreign_bytes > 0) /* also without such a filter, for the window's tree and its list */
        kafka_check_value_bytes(r->pinfo, tree, r->tvb, r->offset, p->foreign_bytes);
    if (!has_room_for_filters(p))
        return false;
    if (is_visible(tree))
        return admit_visible(p, r, tree, is_batch);
    if (p->unseen_items > share(DETAILED))
        p->level = MAX(p->level, NO_DECODED_VALUES);
    if (p->notes == 0 && is_too_large_to_show(p) &&
        (kafka_expert_infos_are_tapped() || kafka_expert_infos_are_referenced(tree))) {
        p->notes++;
        kafka_add_expert_info(tree, r->pinfo, r->tvb, r->offset, 0, KAFKA_TOO_MANY_ITEMS,
                              "The tree of this large frame may lack details of its records" KAFKA_RECORDS_REMEDY);
    }
    return true;
}

bool
kafka_admit_record(const kafka_reader *r, proto_tree *tree, bool is_batch)
{
    plan *p = field->plan;

    take_count(p, tree);
    if (G_UNLIKELY(p->items + p->unseen_items + p->records + p->bytes / 2 > field->sample) &&
        !admit_after_sample(p, r, tree, is_batch))
        return false;
    if (field->budget->records == 0)
        return false;
    field->budget->records--;
    ++*(is_batch ? &p->batches : &p->records);
    return true;
}

static inline uint32_t
length_of(const kafka_value *value)
{
    return (uint32_t)MAX(value->length, 0);
}

void
kafka_count_record_header(const kafka_value *key, const kafka_value *value)
{
    field->plan->bytes += length_of(key) + length_of(value);
    field->plan->pairs += field->plan->level == ONLY_LINES;
}

/* ----------------------------------------------------------------------------------------------- what has given way */

static void
look_for_readers(proto_tree *side, void *p)
{
    ((plan *)p)->has_readers = kafka_message_is_wanted(side) || kafka_subdissectors_are_wanted(side);
}

/* Could a filter, a column or -e refer to anything that the tree leaves out? */
static bool
has_readers(plan *p, proto_tree *tree)
{
    if (!p->knows_readers && kafka_has_field_readers(tree))
        kafka_fill_side_tree(tree, look_for_readers, p);
    p->knows_readers = true;
    return p->has_readers;
}

bool
kafka_omit_records(kafka_reader *r, proto_tree *tree, kafka_tree_filler add_rest, void *context)
{
    plan *p = field->plan;
    uint32_t start = r->offset, end = r->end;
    bool is_lost = !has_room_for_filters(p);

    if (!is_lost) {
        note_omission(r, tree, "the remaining records");
    } else if (is_visible(tree) || !p->has_lost_records) {
        p->has_lost_records = true;
        kafka_warn_once(KAFKA_MISSING_FIELDS, r->pinfo);
        kafka_add_loss(tree, r->pinfo, r->tvb, start,
                       "This frame has too many records, so the remaining ones are not shown and filters miss "
                       "them" KAFKA_RECORDS_REMEDY);
    }

    bool is_filtered = !is_lost && has_readers(p, tree),
         is_read = is_filtered || (!is_lost && kafka_collects_records(r));
    if (is_filtered)
        kafka_fill_side_tree(tree, add_rest, context);
    else if (is_read)
        add_rest(NULL, context);
    kafka_show_record_data(r, tree, start, end);
    return is_read;
}

typedef struct {
    kafka_reader *reader;
    kafka_role role;
    const kafka_value *key, *part;
} record_part;

static inline const char *
decode(const record_part *what, proto_tree *tree, const kafka_value *part)
{
    kafka_reader *r = what->reader;

    return what->role == KAFKA_RECORD_KEY ? kafka_show_key(r, tree, r->topic, part)
                                          : kafka_show_value(r, tree, r->topic, what->key, part);
}

static void
decode_for_filters(proto_tree *side, void *what)
{
    kafka_value part = *((record_part *)what)->part;

    part.item = side;
    decode(what, side, &part);
}

const char *
kafka_decode_record_part(kafka_reader *r, proto_tree *tree, kafka_role role, const kafka_value *key,
                         const kafka_value *part)
{
    record_part what = { r, role, key, part };
    plan *p = field->plan;

    p->bytes += length_of(part);
    if (G_UNLIKELY(p->counts_foreign_bytes) && kafka_may_go_to_dissector(r, part, role == KAFKA_RECORD_KEY))
        p->foreign_bytes += length_of(part);
    if (G_LIKELY(p->level == ALL_DETAILS || !tree)) {
        take_count(p, tree);
        uint64_t before = p->items;
        const char *line = decode(&what, tree, part);
        take_count(p, tree);
        p->value_items += p->items - before;
        return line;
    }
    if (has_readers(p, tree) && kafka_may_have_content(r, part, role == KAFKA_RECORD_KEY))
        p->unseen_items += kafka_fill_side_tree(tree, decode_for_filters, &what);
    else if (role == KAFKA_RECORD_VALUE)
        kafka_learn_schema_record(r, tree, part);
    kafka_show_text(part->item, r, part);
    return NULL;
}
