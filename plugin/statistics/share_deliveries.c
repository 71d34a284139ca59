/* share_deliveries.c
 * Holds the line of a record that a share consumer has acquired until the capture shows what became of it (KIP-932)
 *
 * cluster/share_tracker.h says that for ranges of offsets. This file finds the lines that they cover.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "share_deliveries.h"

#include "cluster/share_tracker.h"
#include "record_json.h"
#include "summary/record_counts.h"
#include "types/json_line.h"
#include "types/labels.h"
#include "types/text.h"
#include "wireshark/listeners.h"
#include "wireshark/output.h"

#define MAX_DELIVERY_BYTES   (256u << 20)        /* beyond it, the oldest deliveries are not awaited */
#define MAX_ACKNOWLEDGEMENTS 10000               /* of one delivery; each renewal takes time for all that it covers */
#define LIVE_WAIT            (30 * KAFKA_SECOND) /* the default of share.record.lock.duration.ms */
#define NODE_BYTES           100                 /* an estimate for a delivery's entry in the index */

/* The texts in these structs are GRefStrings, unless their comments say otherwise. */

/* Sorts the deliveries. Those with the same scope have one partition, and one member. */
typedef struct {
    char *scope;
    int64_t offset;
} position;

typedef struct {
    GList link;
    position of_member;
    GSequenceIter *entry;
    uint64_t request; /* with its latest acknowledgement, while the response is awaited; else 0 */
    kafka_line_place *place;
    char *origin, *parties;
    char *content; /* from wmem_alloc(NULL) */
    char *error;   /* with which the latest acknowledgement was refused; from g_malloc() */
    size_t size;
    int64_t delivered_ns;
    unsigned acknowledgements, renewals; /* those that were sent, and those that were confirmed */
    int16_t count;
    int8_t type;         /* of the latest acknowledgement, unless that is a confirmed renewal; or KAFKA_ABSENT */
    bool is_redelivered; /* to any member */
} delivery;

struct kafka_deliveries {
    kafka_held_lines *lines;
    GQueue deliveries; /* the oldest first */
    size_t delivery_bytes;
    GSequence *by_member; /* position */
    kafka_share_tracker *tracker;
    kafka_share_news news; /* of the current message */
};

static const struct {
    const char *name, *outcome;
} types[] = {
    [KAFKA_ACKNOWLEDGE_GAP] = { "GAP", "skipped" },          [KAFKA_ACKNOWLEDGE_ACCEPT] = { "ACCEPT", "accepted" },
    [KAFKA_ACKNOWLEDGE_RELEASE] = { "RELEASE", "released" }, [KAFKA_ACKNOWLEDGE_REJECT] = { "REJECT", "rejected" },
    [KAFKA_ACKNOWLEDGE_RENEW] = { "RENEW", NULL },
};

/* ------------------------------------------------------------------------------------------------------------ index */

static int
compare_positions(const void *one, const void *other, void *data _U_)
{
    const position *a = one, *b = other;
    int order = a->scope == b->scope ? 0 : strcmp(a->scope, b->scope);

    return order != 0 ? order : (a->offset > b->offset) - (a->offset < b->offset);
}

/* The deliveries of a scope up to an offset. */
typedef struct {
    GSequenceIter *entry;
    position end;
} walk;

/* The offsets are not negative. */
static walk
walk_over(const kafka_deliveries *all, char *scope, int64_t first, int64_t last)
{
    GSequenceIter *entry = g_sequence_search(all->by_member, &(position){ scope, first - 1 }, compare_positions, NULL);

    return (walk){ entry, { scope, last } };
}

/* Steps past the delivery that it returns, so that this may be freed. NULL at the end. */
static delivery *
next_in(walk *rest)
{
    position *found = g_sequence_iter_is_end(rest->entry) ? NULL : g_sequence_get(rest->entry);

    if (!found || compare_positions(found, &rest->end, NULL) > 0)
        return NULL;
    rest->entry = g_sequence_iter_next(rest->entry);
    return (delivery *)(void *)((char *)found - offsetof(delivery, of_member));
}

/* The JSON members for a group and its member, which are NULL if they are unknown. */
static char *
parties_of(wmem_allocator_t *pool, const char *group, const char *member)
{
    wmem_strbuf_t *json = wmem_strbuf_new(pool, "");

    kafka_add_json_text(json, "group", group && *group ? group : NULL);
    kafka_add_json_text(json, "member_id", member);
    return kafka_finish_json(pool, json);
}

/*
 * A copy after NAT or a proxy has acknowledgements of its own. `parties` is NULL for the deliveries of responses
 * without their requests, which are known only to be for the member that uses the connection.
 */
static char *
new_scope(const kafka_message_summary *message, const uint8_t *topic_id, int32_t partition, const char *parties)
{
    char topic[KAFKA_UUID_TEXT] = "";

    if (topic_id)
        kafka_format_uuid(topic, topic_id);
    if (parties)
        return g_strdup_printf("%s %d %d%s", topic, partition, message->is_second_leg, parties);
    return g_strdup_printf("%s %d on %" PRIu64, topic, partition, kafka_connection_of(message->conversation)->id);
}

/* ----------------------------------------------------------------------------------------------------------- output */

static void
print_and_free(kafka_deliveries *all, delivery *one, const char *outcome)
{
    wmem_strbuf_t *middle = wmem_strbuf_new(NULL, one->parties);

    kafka_add_json_number(middle, "offset", one->of_member.offset);
    kafka_add_json_number(middle, "delivery_count", one->count);
    kafka_add_json_text(middle, "outcome", outcome);
    if (one->type != KAFKA_ABSENT)
        kafka_add_json_text(middle, "acknowledgement", types[one->type].name);
    kafka_add_json_text_if_any(middle, "acknowledgement_error", one->error);
    if (one->renewals > 0)
        kafka_add_json_number(middle, "renewals", one->renewals);
    kafka_fill_place(all->lines, one->place, one->origin, wmem_strbuf_get_str(middle), one->content);
    wmem_strbuf_destroy(middle);

    g_queue_unlink(&all->deliveries, &one->link);
    all->delivery_bytes -= one->size;
    g_sequence_remove(one->entry);
    g_ref_string_release(one->of_member.scope);
    g_ref_string_release(one->origin);
    g_ref_string_release(one->parties);
    wmem_free(NULL, one->content);
    g_free(one->error);
    g_free(one);
}

/* Prints a delivery that has no confirmed acknowledgement. `is_final` says that the capture can show no more of it. */
static void
give_up(kafka_deliveries *all, delivery *one, bool is_final)
{
    bool is_unconfirmed = one->type != KAFKA_ABSENT && one->type != KAFKA_ACKNOWLEDGE_RENEW;

    if (one->error)
        print_and_free(all, one, "refused");
    else if (is_unconfirmed)
        print_and_free(all, one, "unconfirmed");
    else if (one->is_redelivered)
        print_and_free(all, one, "redelivered");
    else
        print_and_free(all, one, is_final ? "unknown" : "not_awaited");
}

/* --------------------------------------------------------------------------------------------------------- messages */

/* Returns false if the delivery was given up, because so many acknowledgements cover it. */
static bool
count_acknowledgement(kafka_deliveries *all, delivery *one)
{
    one->acknowledgements++;
    if (one->acknowledgements <= MAX_ACKNOWLEDGEMENTS)
        return true;
    give_up(all, one, false);
    return false;
}

static void
acknowledge(kafka_deliveries *all, delivery *one, const kafka_share_ack *ack, char *parties)
{
    if (!count_acknowledgement(all, one))
        return;
    one->request = all->news.request;
    g_ref_string_release(one->parties);
    one->parties = g_ref_string_acquire(parties);
    g_clear_pointer(&one->error, g_free);
    one->type = (int8_t)ack->type;
}

static void
refuse(kafka_deliveries *all, delivery *one, const kafka_message_summary *response, int16_t code)
{
    const char *name = kafka_error_name(response, code);

    one->error = name ? g_strdup(name) : g_strdup_printf("%d", code);
    if (one->is_redelivered)
        give_up(all, one, true);
}

static void
apply_result(kafka_deliveries *all, delivery *one, const kafka_share_ack *ack, const kafka_message_summary *response)
{
    if (one->request != all->news.request) {
        count_acknowledgement(all, one);
        return;
    }
    one->request = 0;
    if (ack->result == KAFKA_ACK_AWAITED || ack->is_unlisted)
        return;
    if (ack->result == KAFKA_ACK_REFUSED) {
        refuse(all, one, response, ack->error);
    } else if (ack->result == KAFKA_ACK_IGNORED) {
        print_and_free(all, one, "redelivered");
    } else if (one->type == KAFKA_ACKNOWLEDGE_RENEW) {
        one->renewals++;
        one->type = KAFKA_ABSENT;
    } else {
        print_and_free(all, one, types[one->type].outcome);
    }
}

/* `of_scope` is as the `parties` of new_scope(). */
static void
apply_acks(kafka_deliveries *all, const kafka_message_summary *message, char *parties, const char *of_scope)
{
    for (unsigned i = 0; i < all->news.ack_count; i++) {
        const kafka_share_ack *ack = &all->news.acks[i];
        g_autofree char *scope = new_scope(message, ack->range.topic_id, ack->range.partition, of_scope);
        walk rest = walk_over(all, scope, ack->range.first, ack->range.last);
        for (delivery *one; (one = next_in(&rest));) {
            if (message->is_request)
                acknowledge(all, one, ack, parties);
            else
                apply_result(all, one, ack, message);
        }
    }
}

/* From now on, the acknowledgements of this member are about the new deliveries. */
static void
end_own_deliveries(kafka_deliveries *all, const kafka_message_summary *response, const char *of_scope)
{
    for (const kafka_partition_row *row = response->partitions; row; row = row->next) {
        g_autofree char *scope = new_scope(response, row->topic->id, row->partition, of_scope);
        const kafka_acquired_range *range;
        for (unsigned i = 0; (range = kafka_acquired_range_at(row->records, i)); i++) {
            walk rest = walk_over(all, scope, range->first, range->last);
            for (delivery *one; (one = next_in(&rest));) {
                one->is_redelivered = true;
                give_up(all, one, true);
            }
        }
    }
}

/* The earlier member may still send its acknowledgement, or await the response to it. */
static void
apply_takeover(kafka_deliveries *all, const kafka_message_summary *response, const kafka_share_takeover *taken)
{
    char *parties = parties_of(NULL, all->news.group, taken->member);
    g_autofree char *scope = new_scope(response, taken->range.topic_id, taken->range.partition, parties);
    walk rest = walk_over(all, scope, taken->range.first, taken->range.last);

    for (delivery *one; (one = next_in(&rest));) {
        one->is_redelivered = true;
        if (one->error)
            give_up(all, one, true);
    }
    wmem_free(NULL, parties);
}

/* A response may confirm the release of a record, and deliver it again. */
void
kafka_follow_deliveries(kafka_deliveries *all, wmem_allocator_t *pool, const kafka_message_summary *message)
{
    all->news = kafka_track_shares(all->tracker, message, message->last_segment);
    if (!all->deliveries.head)
        return;

    char *parties = g_ref_string_new(parties_of(pool, all->news.group, all->news.member));
    apply_acks(all, message, parties, parties);
    apply_acks(all, message, parties, NULL);
    if (!message->is_request) {
        end_own_deliveries(all, message, parties);
        end_own_deliveries(all, message, NULL);
    }
    for (unsigned i = 0; i < all->news.takeover_count; i++)
        apply_takeover(all, message, &all->news.takeovers[i]);
    g_ref_string_release(parties);
}

/* ---------------------------------------------------------------------------------------------------------- records */

/* `shared` has what the records of a partition in a response have in common. */
static void
hold(kafka_deliveries *all, const delivery *shared, const kafka_exported_record *record, int16_t count)
{
    delivery *one = g_new(delivery, 1);

    *one = *shared;
    one->link.data = one;
    one->of_member = (position){ g_ref_string_acquire(shared->of_member.scope), record->offset };
    one->origin = g_ref_string_acquire(shared->origin);
    one->parties = g_ref_string_acquire(shared->parties);
    one->content = kafka_format_record_content(NULL, record);
    one->count = count;
    one->size += strlen(one->content);
    one->place = kafka_reserve_place(all->lines);
    one->entry = g_sequence_insert_sorted(all->by_member, &one->of_member, compare_positions, NULL);
    g_queue_push_tail_link(&all->deliveries, &one->link);
    all->delivery_bytes += one->size;
    while (all->delivery_bytes > MAX_DELIVERY_BYTES)
        give_up(all, all->deliveries.head->data, false);
}

static delivery
begin_partition(const kafka_deliveries *all, const packet_info *pinfo, const kafka_message_summary *response,
                const kafka_partition_row *row)
{
    const char *parties = parties_of(pinfo->pool, all->news.group, all->news.member);
    g_autofree char *scope = new_scope(response, row->topic->id, row->partition, all->news.group ? parties : NULL);
    delivery shared = {
        .of_member.scope = g_ref_string_new(scope),
        .origin = g_ref_string_new(kafka_format_record_origin(pinfo->pool, pinfo, response, row)),
        .parties = g_ref_string_new(parties),
        .delivered_ns = kafka_now.ns,
        .type = KAFKA_ABSENT,
    };

    shared.size = sizeof shared + NODE_BYTES + strlen(shared.origin) + 2 * strlen(shared.parties);
    return shared;
}

static void
print_at_once(kafka_deliveries *all, const delivery *shared, const kafka_exported_record *record, bool is_unacquired)
{
    wmem_strbuf_t *middle = wmem_strbuf_new(NULL, shared->parties);
    char *content = kafka_format_record_content(NULL, record);

    if (is_unacquired)
        kafka_add_json_flag(middle, "unacquired", true);
    kafka_add_json_number_or_null(middle, "offset", record->offset, record->offset != KAFKA_NO_OFFSET);
    kafka_print_in_order(all->lines, shared->origin, wmem_strbuf_get_str(middle), content);
    wmem_strbuf_destroy(middle);
    wmem_free(NULL, content);
}

void
kafka_add_deliveries(kafka_deliveries *all, const packet_info *pinfo, const kafka_message_summary *response,
                     const kafka_partition_row *row)
{
    delivery shared = begin_partition(all, pinfo, response, row);
    /* A message that is not read to its end may have further ranges. */
    bool has_all_ranges = row->records && row->records->ranges && !response->is_partial;

    for (unsigned i = 0; i < wmem_array_get_count(row->values); i++) {
        const kafka_exported_record *record = wmem_array_index(row->values, i);
        if (record->is_gap)
            continue;
        const kafka_acquired_range *range = row->records ? kafka_find_acquired(row->records, record->offset) : NULL;
        if (range && !record->is_control)
            hold(all, &shared, record, range->delivery_count);
        else
            print_at_once(all, &shared, record, has_all_ranges && !range);
    }
    g_ref_string_release(shared.of_member.scope);
    g_ref_string_release(shared.origin);
    g_ref_string_release(shared.parties);
}

/* --------------------------------------------------------------------------------------------------------- lifetime */

/* The end of a live capture may be hours away. */
static tap_packet_status
end_long_waits(void *data, packet_info *pinfo _U_, epan_dissect_t *edt _U_, const void *tcp _U_, tap_flags_t flags _U_)
{
    kafka_deliveries *all = data;

    while (all->deliveries.head) {
        delivery *oldest = all->deliveries.head->data;
        if (kafka_now.ns - oldest->delivered_ns <= LIVE_WAIT)
            break;
        give_up(all, oldest, false);
        kafka_flush_lines();
    }
    return TAP_PACKET_DONT_REDRAW;
}

kafka_deliveries *
kafka_new_deliveries(kafka_held_lines *lines, bool is_live)
{
    kafka_deliveries *all = g_new0(kafka_deliveries, 1);

    all->lines = lines;
    all->by_member = g_sequence_new(NULL);
    all->tracker = kafka_new_share_tracker(wmem_epan_scope());
    if (is_live)
        kafka_listen_to_tcp(all, NULL, end_long_waits);
    return all;
}

void
kafka_finish_deliveries(kafka_deliveries *all)
{
    while (all->deliveries.head)
        give_up(all, all->deliveries.head->data, true);
    kafka_reset_share_tracker(all->tracker);
}
