/* snapshot.c
 * Reassembles metadata snapshots
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "snapshot.h"

#include <epan/reassemble.h>

#include "conversation/apis.h"
#include "compression/budget.h"
#include "records/common.h"
#include "records/exported.h"
#include "records/records.h"
#include "wireshark/builtin.h"
#include "wireshark/compat.h"
#include "wireshark/registrar.h"

#define MAX_FRAGMENTS 1000 /* per snapshot; followers request several MiB at once */

static reassembly_table snapshots;

static int hf_snapshot = -1;
static int hf_fragments = -1;
static int hf_fragment = -1;
static int hf_overlap = -1;
static int hf_overlap_conflict = -1;
static int hf_multiple_tails = -1;
static int hf_too_long = -1;
static int hf_error = -1;
static int hf_count = -1;
static int hf_reassembled_in = -1;
static int hf_reassembled_length = -1;

static int ett_snapshot = -1;
static int ett_fragments = -1;
static int ett_fragment = -1;

static hf_register_info snapshot_fields[] = {
    { &hf_snapshot,
      { "Snapshot", "kafka.snapshot", FT_NONE, BASE_NONE, NULL, 0, "Reassembled metadata snapshot", HFILL } },
    { &hf_fragments,
      { "Snapshot fragments", "kafka.snapshot.pieces", FT_NONE, BASE_NONE, NULL, 0,
        "Fragments of a metadata snapshot", HFILL } },
    { &hf_fragment,
      { "Snapshot fragment", "kafka.snapshot.piece", FT_FRAMENUM, BASE_NONE, NULL, 0,
        "Fragment of a metadata snapshot", HFILL } },
    { &hf_overlap,
      { "Snapshot fragment overlap", "kafka.snapshot.piece.overlap", FT_BOOLEAN, BASE_NONE, NULL, 0,
        "Snapshot fragment overlaps another fragment", HFILL } },
    { &hf_overlap_conflict,
      { "Snapshot fragment overlapping with conflicting data", "kafka.snapshot.piece.overlap.conflict", FT_BOOLEAN,
        BASE_NONE, NULL, 0, "Snapshot fragment overlaps another fragment with different data", HFILL } },
    { &hf_multiple_tails,
      { "Snapshot has multiple tail fragments", "kafka.snapshot.piece.multiple_tails", FT_BOOLEAN, BASE_NONE, NULL, 0,
        "Several fragments contain the end of the snapshot", HFILL } },
    { &hf_too_long,
      { "Snapshot fragment too long", "kafka.snapshot.piece.too_long", FT_BOOLEAN, BASE_NONE, NULL, 0,
        "Snapshot fragment extends beyond the end of the snapshot", HFILL } },
    { &hf_error,
      { "Snapshot defragmentation error", "kafka.snapshot.piece.error", FT_FRAMENUM, BASE_NONE, NULL, 0,
        "Reassembly of the snapshot failed in this frame", HFILL } },
    { &hf_count,
      { "Snapshot fragment count", "kafka.snapshot.piece.count", FT_UINT32, BASE_DEC, NULL, 0,
        "Number of fragments of the snapshot", HFILL } },
    { &hf_reassembled_in,
      { "Reassembled in", "kafka.snapshot.reassembled_in", FT_FRAMENUM, BASE_NONE, NULL, 0,
        "The snapshot is reassembled in this frame", HFILL } },
    { &hf_reassembled_length,
      { "Reassembled length", "kafka.snapshot.reassembled_length", FT_UINT32, BASE_DEC, NULL, 0,
        "Length of the reassembled snapshot, in bytes", HFILL } },
};

static int *const snapshot_trees[] = { &ett_snapshot, &ett_fragments, &ett_fragment };

static const fragment_items items = {
    &ett_fragment, &ett_fragments, &hf_fragments, &hf_fragment, &hf_overlap, &hf_overlap_conflict, &hf_multiple_tails,
    &hf_too_long, &hf_error, &hf_count, &hf_reassembled_in, &hf_reassembled_length, NULL, "Snapshot fragments",
};

/* ---------------------------------------------------------------------------------------- identity of a snapshot */

typedef struct {
    address follower; /* who fetches it; each follower gets all fragments */
    char *topic;
    int64_t partition;
    int64_t end_offset;
    int64_t epoch;
    int64_t size;
} snapshot_key;

static unsigned
hash_key(const void *key)
{
    const snapshot_key *k = (const snapshot_key *)key;

    return wmem_str_hash(k->topic) ^ wmem_strong_hash((const uint8_t *)&k->partition, 4 * sizeof k->partition) ^
           wmem_strong_hash((const uint8_t *)k->follower.data, (size_t)k->follower.len);
}

static gboolean
equal_keys(const void *a, const void *b)
{
    const snapshot_key *x = (const snapshot_key *)a, *y = (const snapshot_key *)b;

    return strcmp(x->topic, y->topic) == 0 && x->partition == y->partition && x->end_offset == y->end_offset &&
           x->epoch == y->epoch && x->size == y->size && addresses_equal(&x->follower, &y->follower);
}

/* The ID is not part of the key: `data` identifies the snapshot. */
static void *
copy_key(const packet_info *pinfo _U_, const uint32_t id _U_, const void *data)
{
    snapshot_key *copy = g_new(snapshot_key, 1);

    *copy = *(const snapshot_key *)data;
    copy->topic = g_strdup(copy->topic);
    copy_address(&copy->follower, &((const snapshot_key *)data)->follower);
    return copy;
}

static void
free_key(void *key)
{
    free_address(&((snapshot_key *)key)->follower);
    g_free(((snapshot_key *)key)->topic);
    g_free(key);
}

static const reassembly_table_functions functions = {
    hash_key, equal_keys, copy_key, copy_key, free_key, free_key,
};

void
kafka_register_snapshot(void)
{
    kafka_adopt_fields(proto_kafka, snapshot_fields, array_length(snapshot_fields));
    proto_register_subtree_array(snapshot_trees, array_length(snapshot_trees));
    reassembly_table_register(&snapshots, &functions);
}

/* ------------------------------------------------------------------------------------------------------- fragments */

static bool
is_one_of_several(const kafka_snapshot_fragment *fragment, int32_t length)
{
    return length > 0 && fragment->size > length && fragment->size <= kafka_max_size && fragment->position >= 0 &&
           fragment->position <= fragment->size - length && fragment->topic.length > 0;
}

/* Wireshark searches all fragments for each new one, so their number is limited. */
static bool
has_room(packet_info *pinfo, unsigned id, const snapshot_key *key)
{
    unsigned count = 0;

    if (PINFO_FD_VISITED(pinfo))
        return true;
    const fragment_head *all = fragment_get(&snapshots, pinfo, id, key);
    for (const fragment_item *fragment = all ? all->next : NULL; fragment; fragment = fragment->next)
        count++;
    return count < MAX_FRAGMENTS;
}

static bool
show_fragment(kafka_snapshot_fragment *fragment, kafka_reader *r, proto_tree *tree, const kafka_value *value)
{
    kafka_budget *budget = kafka_budget_of(r->pinfo);

    if (kafka_headers_only || value->length != value->number || !is_one_of_several(fragment, value->length))
        return value->length > 0;

    snapshot_key key = {
        .follower = r->pinfo->dst,
        .topic = (char *)(uintptr_t)kafka_name_text(&fragment->topic, r),
        .partition = fragment->partition,
        .end_offset = fragment->end_offset,
        .epoch = fragment->epoch,
        .size = fragment->size,
    };
    unsigned id = hash_key(&key);
    if (!has_room(r->pinfo, id, &key))
        return false;

    bool more = fragment->position + value->length < fragment->size;
    fragment_head *all = fragment_add_check(&snapshots, r->tvb, (int)value->offset, r->pinfo, id, &key,
                                            (uint32_t)fragment->position, (uint32_t)value->length, more);
    if (budget->snapshots == 0)
        return false;
    tvbuff_t *tvb = process_reassembled_data(r->tvb, (int)value->offset, r->pinfo, "Reassembled snapshot", all, &items,
                                             NULL, tree);
    if (!tvb || !(tree || kafka_collects_records(r)))
        return false;

    budget->snapshots--;
    uint32_t length = tvb_captured_length(tvb);
    kafka_reader whole = kafka_reader_inside(r, tvb, 0, length, NULL, NULL);
    proto_item *item = proto_tree_add_item(tree, hf_snapshot, tvb, 0, (int)length, ENC_NA);
    kafka_show_records(&whole, proto_item_add_subtree(item, ett_snapshot), 0, length);
    return true;
}

bool
kafka_snapshot_field(kafka_snapshot_fragment *fragment, kafka_reader *r, proto_tree *tree, kafka_role role,
                     const kafka_value *value)
{
    switch (role) {
    case KAFKA_TOPIC_NAME:
        *fragment = (kafka_snapshot_fragment){ .topic = kafka_name_at(value, KAFKA_LONGEST_TOPIC) };
        break;
    case KAFKA_SNAPSHOT_PARTITION:
        fragment->partition = value->number;
        break;
    case KAFKA_SNAPSHOT_END_OFFSET:
        fragment->end_offset = value->number;
        break;
    case KAFKA_SNAPSHOT_EPOCH:
        fragment->epoch = value->number;
        break;
    case KAFKA_SNAPSHOT_SIZE:
        fragment->size = value->number;
        break;
    case KAFKA_SNAPSHOT_POSITION:
        fragment->position = value->number;
        break;
    case KAFKA_SNAPSHOT_RECORDS:
        return show_fragment(fragment, r, tree, value);
    default:
        break;
    }
    return false;
}
