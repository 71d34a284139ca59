/* topic_proofs.c
 * Infers the name of a topic ID from a batch that crosses the wire under both
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "topic_proofs.h"

#include "batch_index.h"
#include "conversation/topic_ids.h"
#include "names.h"
#include "records/record_batch.h"
#include "wireshark/dependencies.h"

#define CAPACITY     65536U         /* sightings; a power of two */
#define MAX_AGE      (CAPACITY / 2) /* of a write that proves a name: a rival just before it is still remembered */
#define CHAINS       (CAPACITY / 2) /* for each key */
#define MAX_COMPARED 32             /* sightings in one chain */

/* How a message refers to the topic. */
typedef enum {
    BY_NAME,
    BY_NAMELESS_ID, /* neither the capture nor kafka.topic_names has stated its name */
    BY_KNOWN_ID
} reference;

typedef enum {
    OF_BATCH,
    OF_REQUEST, /* only produced batches have this key, by which the response finds them */
    KEYS
} key_kind;

/* A batch in a message. Sightings are numbered from 1, and those with the same hash of a key form a chain. */
typedef struct {
    uint64_t keys[KEYS];
    uint32_t previous[KEYS];
    const kafka_topic *topic;
    int64_t offset;           /* KAFKA_ABSENT: the batch is produced, and not acknowledged */
    uint32_t frame;           /* of the message */
    uint32_t acknowledged_in; /* the frame of the response, if this write can prove a name; else 0 */
    uint8_t reference;
    bool is_produced;
    bool is_cut;         /* the capture lacks a part of its request, where a rival may be */
    bool may_lack_rival; /* the same batch may have gone to another topic just before the capture began */
} sighting;

/* It is a ring and not a kafka_table, because every produced batch gets an entry before anybody needs it. */
static struct {
    sighting *all; /* not initialized, so that a short capture does not pay for all of it */
    uint32_t newest[KEYS][CHAINS];
    uint32_t count;
    bool has_nameless; /* until then, nothing is judged, and a fetch adds only its first batch */
    bool has_named;    /* until then, there is no name to prove */
} *ring;

kafka_pref_bool kafka_infers_topic_names = true;

/* NULL if there is none, or if it has been overwritten. */
static sighting *
sighting_at(uint32_t number)
{
    return number != 0 && ring->count - number < CAPACITY ? &ring->all[number % CAPACITY] : NULL;
}

static uint32_t *
chain_of(key_kind kind, uint64_t key)
{
    return &ring->newest[kind][key % CHAINS];
}

static void
add_sighting(const sighting *seen)
{
    sighting *kept = &ring->all[++ring->count % CAPACITY];

    *kept = *seen;
    ring->has_named |= seen->reference == BY_NAME;
    for (key_kind kind = 0; kind < (seen->is_produced ? KEYS : OF_REQUEST); kind++) {
        kept->previous[kind] = *chain_of(kind, seen->keys[kind]);
        *chain_of(kind, seen->keys[kind]) = ring->count;
    }
}

static bool
has_same_topic(const sighting *a, const sighting *b)
{
    return a->topic == b->topic && a->reference == b->reference;
}

/* The newest sighting that has the key and the topic of `wanted`, and also its offset and direction. */
static sighting *
find_sighting(key_kind kind, const sighting *wanted)
{
    sighting *at = sighting_at(*chain_of(kind, wanted->keys[kind]));

    for (unsigned i = 0; at && i < MAX_COMPARED; at = sighting_at(at->previous[kind]), i++)
        if (at->keys[kind] == wanted->keys[kind] && has_same_topic(at, wanted) && at->offset == wanted->offset &&
            at->is_produced == wanted->is_produced)
            return at;
    return NULL;
}

/* ---------------------------------------------------------------------------------------------------------- judging */

/* The sightings of one batch. */
typedef struct {
    const sighting *placed[MAX_COMPARED]; /* those at the offset, the newest first */
    const sighting *unplaced[MAX_COMPARED];
    unsigned placed_count, unplaced_count;
    const sighting *write; /* the oldest one that can prove a name; NULL: none */
    bool is_complete;
} evidence;

static void
gather(evidence *found, uint64_t batch, int64_t offset)
{
    uint32_t number = *chain_of(OF_BATCH, batch);
    const sighting *at = sighting_at(number);

    found->placed_count = found->unplaced_count = 0;
    found->write = NULL;
    for (unsigned i = 0; at && i < MAX_COMPARED; at = sighting_at(number = at->previous[OF_BATCH]), i++) {
        if (at->keys[OF_BATCH] != batch)
            continue;
        if (at->offset == KAFKA_ABSENT)
            found->unplaced[found->unplaced_count++] = at;
        if (at->offset != offset)
            continue;
        found->placed[found->placed_count++] = at;
        if (at->acknowledged_in != 0 && ring->count - number < MAX_AGE)
            found->write = at;
    }
    found->is_complete = !at;
}

static void
mark_ambiguous(const evidence *found)
{
    for (unsigned i = 0; i < found->placed_count; i++) {
        if (found->placed[i]->reference == BY_NAMELESS_ID) {
            kafka_refuse_inference(found->placed[i]->topic->id);
            kafka_set_inferred_name(found->placed[i]->topic, NULL);
        }
    }
}

/* A batch that is fetched from a topic before it is written to the other one is a copy. */
static bool
has_two_topics(const evidence *found, const sighting *by_id, const sighting *by_name)
{
    const sighting *oldest = found->placed[found->placed_count - 1];

    for (unsigned i = 0; i < found->placed_count; i++) {
        const sighting *one = found->placed[i];
        if (!has_same_topic(one, by_id) && !(by_name && has_same_topic(one, by_name)))
            return true;
        if (one->is_produced && !has_same_topic(one, oldest))
            return true;
    }
    return false;
}

/* To be called when a sighting has got its offset. */
static void
judge_batch(packet_info *pinfo, uint64_t batch, int64_t offset)
{
    const sighting *by_id = NULL, *by_name = NULL;
    evidence found;

    gather(&found, batch, offset);
    for (unsigned i = 0; i < found.placed_count; i++) {
        by_id = found.placed[i]->reference == BY_NAMELESS_ID ? found.placed[i] : by_id;
        by_name = found.placed[i]->reference == BY_NAME ? found.placed[i] : by_name;
    }
    if (!by_id)
        return;

    const kafka_topic *inferred = by_id->topic->successor;
    if (has_two_topics(&found, by_id, by_name) || (by_name && inferred && inferred != by_name->topic)) {
        mark_ambiguous(&found);
        return;
    }
    if (!by_name || !found.write || !found.is_complete)
        return;
    for (unsigned i = 0; i < found.unplaced_count; i++) /* a write to another topic may have got the same offset */
        if (!has_same_topic(found.unplaced[i], found.write))
            return;
    if (!kafka_infer_topic(by_id->topic->id, by_name->topic->name, pinfo->num, by_name->frame))
        return;
    kafka_set_inferred_name(by_id->topic, by_name->topic);
    kafka_depend_on(pinfo, by_id->frame);
    kafka_depend_on(pinfo, by_name->frame);
    kafka_depend_on(pinfo, found.write->acknowledged_in);
}

/* --------------------------------------------------------------------------------------------------------- messages */

static uint64_t
batch_key(const kafka_message_summary *message, const kafka_partition_row *row, uint32_t crc, int64_t timestamp)
{
    const kafka_direction *broker = kafka_connection_of(message->conversation)->from_broker;
    uint64_t place =
        (uint64_t)add_address_to_hash(broker->source_port, &broker->source) << 32 | (uint32_t)row->partition;

    return kafka_mix(kafka_mix(kafka_mix(0, place), crc), (uint64_t)timestamp);
}

static uint64_t
request_key(const kafka_message_summary *message, const kafka_partition_row *row)
{
    uint64_t exchange = kafka_connection_of(message->conversation)->id << 32 | message->exchange->number;

    return kafka_mix(kafka_mix(kafka_mix(0, exchange), (uintptr_t)kafka_topic_of(row->topic)),
                     (uint32_t)row->partition);
}

static reference
reference_in(const kafka_topic_row *topic)
{
    return !topic->id ? BY_NAME : topic->name.length == 0 || topic->is_inferred ? BY_NAMELESS_ID : BY_KNOWN_ID;
}

static sighting
sighting_of(const kafka_message_summary *message, const kafka_partition_row *row)
{
    return (sighting){ .topic = kafka_topic_of(row->topic),
                       .offset = KAFKA_ABSENT,
                       .frame = message->last_segment.frame,
                       .reference = (uint8_t)reference_in(row->topic),
                       .is_produced = message->api->request->has_records };
}

/* The batch is sent in the first second of the capture, and its records were created shortly before that. */
static bool
straddles_start(const kafka_message_summary *message, int64_t timestamp)
{
    int64_t elapsed = message->last_segment.ns - kafka_clock_start;

    if (elapsed >= KAFKA_SECOND || kafka_connection_of(message->conversation)->begins_with_syn)
        return false;

    int64_t start = (kafka_timestamp_of(message->last_segment) - elapsed) / KAFKA_MILLISECOND;
    return timestamp < start && timestamp > start - KAFKA_MINUTE / KAFKA_MILLISECOND;
}

/* From Produce v3 on, a partition has only one batch. */
static void
add_produced(const kafka_message_summary *request, const kafka_partition_row *row)
{
    sighting seen = sighting_of(request, row);

    seen.keys[OF_BATCH] = batch_key(request, row, row->records->crc, row->records->first_timestamp);
    seen.keys[OF_REQUEST] = request_key(request, row);
    seen.may_lack_rival = straddles_start(request, row->records->first_timestamp);
    seen.is_cut = request->is_partial || request->incomplete;
    ring->has_nameless |= seen.reference == BY_NAMELESS_ID;
    add_sighting(&seen);
}

static void
add_acknowledgment(const kafka_message_summary *response, const kafka_partition_row *row, packet_info *pinfo)
{
    const kafka_fault *missing = &kafka_connection_of(response->conversation)->from_client->faults.missing;
    sighting wanted = sighting_of(response, row);

    wanted.keys[OF_REQUEST] = request_key(response, row);
    sighting *produced = find_sighting(OF_REQUEST, &wanted);
    if (!produced)
        return;
    produced->offset = row->offset;
    if (!produced->may_lack_rival && !(produced->is_cut && response->partitions->next) &&
        missing->last_frame < produced->frame) /* a gap beside it may hide a rival too */
        produced->acknowledged_in = response->last_segment.frame;
    if (ring->has_nameless)
        judge_batch(pinfo, produced->keys[OF_BATCH], row->offset);
}

static void
add_fetched(const kafka_message_summary *response, const kafka_partition_row *row, const kafka_reader *r)
{
    sighting seen = sighting_of(response, row);
    uint32_t offset = row->records->at;
    kafka_batch_header header;

    ring->has_nameless |= seen.reference == BY_NAMELESS_ID;
    while (kafka_next_batch(r, &offset, row->records->end, &header)) {
        if (header.magic != KAFKA_BATCH_FORMAT || header.is_control || header.base_offset < 0)
            continue;
        seen.keys[OF_BATCH] = batch_key(response, row, header.crc, header.first_timestamp);
        seen.offset = header.base_offset;
        if (ring->has_nameless && find_sighting(OF_BATCH, &seen))
            continue;
        add_sighting(&seen);
        if (!ring->has_nameless)
            return;
        judge_batch(r->pinfo, seen.keys[OF_BATCH], seen.offset);
    }
}

void
kafka_look_for_topic_proofs(const kafka_message_summary *message, const kafka_reader *r)
{
    if (!ring) {
        ring = g_malloc0(sizeof *ring);
        ring->all = g_new(sighting, CAPACITY);
    }
    for (const kafka_partition_row *row = message->partitions; row; row = row->next) {
        bool has_batches = row->records && row->records->batches > 0 && !row->is_snapshot;
        if (!row->topic->id && row->topic->name.length == 0)
            continue;
        if (!message->api->request->has_records) {
            if (has_batches)
                add_fetched(message, row, r);
        } else if (message->is_request) {
            if (has_batches)
                add_produced(message, row);
        } else if (row->offset >= 0 && row->error == 0 && message->exchange->request_frame != 0) {
            add_acknowledgment(message, row, r->pinfo);
        }
    }
}

bool
kafka_may_prove_name(void)
{
    return ring && ring->has_named;
}

static void
end_file(void)
{
    if (ring)
        g_free(ring->all);
    g_clear_pointer(&ring, g_free);
}

void
kafka_register_topic_proofs(module_t *module)
{
    prefs_register_bool_preference(
        module, "infer_topic_names", "Infer the names of topic IDs",
        "Whether a topic ID gets the name under which the same batch is produced or fetched, "
        "at the same broker and offset",
        &kafka_infers_topic_names);
    register_cleanup_routine(end_file);
}
