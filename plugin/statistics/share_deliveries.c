/* share_deliveries.c
 * Holds the line of a record that a share consumer has acquired until the capture shows what became of it (KIP-932)
 *
 * An acknowledgement counts only once the broker has confirmed it. A refused one may be sent again, and so may those
 * beside it, because the broker takes back all acknowledgements of the partition in that request (SharePartition).
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "share_deliveries.h"

#include "record_json.h"
#include "summary/acknowledgements.h"
#include "summary/record_counts.h"
#include "types/json_line.h"
#include "types/text.h"
#include "wireshark/listeners.h"
#include "wireshark/output.h"

#define MAX_DELIVERY_BYTES   (256u << 20)        /* beyond it, the oldest deliveries are not awaited */
#define MAX_REQUEST_BYTES    (16u << 20)         /* beyond it, the oldest requests are forgotten */
#define MAX_ACKNOWLEDGEMENTS 10000               /* of one delivery; each renewal takes time for all that it covers */
#define LIVE_WAIT            (30 * KAFKA_SECOND) /* the default of share.record.lock.duration.ms */
#define NODE_BYTES           200                 /* an estimate for a delivery's entries in the indexes */

/* The texts in these structs are GRefStrings, unless their comments say otherwise. */

/* Sorts the deliveries. Those with the same scope have one partition, and one member or one group. */
typedef struct {
    char *scope;
    int64_t offset;
} position;

/* A request whose response has not arrived. */
typedef struct {
    GList link;                     /* in kafka_deliveries.requests */
    const kafka_exchange *exchange; /* held, so that no other one gets its address */
    char *group;                    /* the JSON member */
    char *parties;                  /* the JSON members for the group and the member */
    GQueue acknowledged;            /* delivery */
} request;

typedef struct {
    GList link, request_link;
    position of_member, of_group;
    GSequenceIter *member_entry;
    GSequenceIter *group_entry; /* NULL: its group is unknown, or has received the record again */
    request *request;           /* with its latest acknowledgement, while the response is awaited */
    kafka_line_place *place;
    char *origin, *parties, *partition;
    char *content; /* from wmem_alloc(NULL) */
    char *error;   /* with which the latest acknowledgement was refused; from g_malloc() */
    size_t size;
    int64_t delivered_ns;
    unsigned acknowledgements, renewals; /* those that were sent, and those that were confirmed */
    int16_t count;
    int8_t type;         /* of the latest acknowledgement, unless that is a confirmed renewal; or KAFKA_ABSENT */
    bool is_redelivered; /* to any member */
    bool is_late;        /* the latest acknowledgement was sent after that */
} delivery;

struct kafka_deliveries {
    kafka_held_lines *lines;
    GQueue deliveries, requests; /* the oldest first */
    size_t delivery_bytes, request_bytes;
    GSequence *by_member, *by_group; /* position */
    GHashTable *by_exchange;         /* request */
    request *answered;               /* by the current message; NULL: unknown */
};

static const struct {
    const char *name, *outcome;
} types[] = {
    [KAFKA_ACKNOWLEDGE_GAP] = { "GAP", "skipped" },          [KAFKA_ACKNOWLEDGE_ACCEPT] = { "ACCEPT", "accepted" },
    [KAFKA_ACKNOWLEDGE_RELEASE] = { "RELEASE", "released" }, [KAFKA_ACKNOWLEDGE_REJECT] = { "REJECT", "rejected" },
    [KAFKA_ACKNOWLEDGE_RENEW] = { "RENEW", NULL },
};

/* ---------------------------------------------------------------------------------------------------------- indexes */

static int
compare_positions(const void *one, const void *other, void *data _U_)
{
    const position *a = one, *b = other;
    int order = a->scope == b->scope ? 0 : strcmp(a->scope, b->scope);

    return order != 0 ? order : (a->offset > b->offset) - (a->offset < b->offset);
}

/* The first entry at or after an offset, which is not negative. */
static GSequenceIter *
seek(GSequence *index, char *scope, int64_t offset)
{
    return g_sequence_search(index, &(position){ scope, offset - 1 }, compare_positions, NULL);
}

/* Returns the position at `*entry` and steps past it, so that it may be removed. NULL if it is beyond `last`. */
static position *
take_until(GSequenceIter **entry, char *scope, int64_t last)
{
    position *found = g_sequence_iter_is_end(*entry) ? NULL : g_sequence_get(*entry);

    if (!found || compare_positions(found, &(position){ scope, last }, NULL) > 0)
        return NULL;
    *entry = g_sequence_iter_next(*entry);
    return found;
}

#define DELIVERY_AT(found, member) ((delivery *)(void *)((char *)(found) - offsetof(delivery, member)))

/* A copy after NAT or a proxy has acknowledgements of its own. */
static char *
partition_key(wmem_allocator_t *pool, const kafka_message_summary *message, const kafka_partition_row *row)
{
    const kafka_topic_row unnamed = { .id = row->topic->id };
    const char *topic = kafka_topic_label(pool, &unnamed, KAFKA_LONGEST_TOPIC);

    return wmem_strdup_printf(pool, "%s %d %d", topic ? topic : "", row->partition, message->is_second_leg);
}

/* Without its request, a response is known only to be for the member that uses the connection. */
static char *
member_scope(wmem_allocator_t *pool, const char *partition, const kafka_message_summary *message, const request *asked)
{
    if (asked)
        return wmem_strconcat(pool, partition, asked->parties, NULL);
    return wmem_strdup_printf(pool, "%s %" PRIu64, partition, kafka_connection_of(message->conversation)->id);
}

/* ----------------------------------------------------------------------------------------------------------- output */

static void
leave_request(delivery *one)
{
    if (one->request)
        g_queue_unlink(&one->request->acknowledged, &one->request_link);
    one->request = NULL;
}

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

    leave_request(one);
    g_queue_unlink(&all->deliveries, &one->link);
    all->delivery_bytes -= one->size;
    g_sequence_remove(one->member_entry);
    if (one->group_entry)
        g_sequence_remove(one->group_entry);
    g_ref_string_release(one->of_member.scope);
    g_ref_string_release(one->of_group.scope);
    g_ref_string_release(one->origin);
    g_ref_string_release(one->parties);
    g_ref_string_release(one->partition);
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

/* --------------------------------------------------------------------------------------------------------- requests */

static size_t
size_of_request(const request *asked)
{
    return sizeof *asked + 2 * g_ref_string_length(asked->parties);
}

static void
unlist_request(kafka_deliveries *all, request *asked)
{
    while (asked->acknowledged.head)
        leave_request(asked->acknowledged.head->data);
    g_queue_unlink(&all->requests, &asked->link);
    g_hash_table_remove(all->by_exchange, asked->exchange);
    all->request_bytes -= size_of_request(asked);
    kafka_release_exchange(asked->exchange);
}

static void
free_request(request *asked)
{
    if (!asked)
        return;
    g_ref_string_release(asked->group);
    g_ref_string_release(asked->parties);
    g_free(asked);
}

static void
forget_oldest_request(kafka_deliveries *all)
{
    request *oldest = all->requests.head->data;

    unlist_request(all, oldest);
    free_request(oldest);
}

static char *
json_member(wmem_allocator_t *pool, const char *name, kafka_span text)
{
    wmem_strbuf_t *json = wmem_strbuf_new(pool, "");

    kafka_add_json_text(json, name, kafka_span_text(pool, text));
    return kafka_finish_json(pool, json);
}

static void
acknowledge(kafka_deliveries *all, request *asked, char *scope, const kafka_acknowledged *range)
{
    GSequenceIter *entry = seek(all->by_member, scope, range->first);

    for (position *found; (found = take_until(&entry, scope, range->last));) {
        delivery *one = DELIVERY_AT(found, of_member);
        one->acknowledgements++;
        if (one->acknowledgements > MAX_ACKNOWLEDGEMENTS) {
            give_up(all, one, false);
            continue;
        }
        leave_request(one);
        one->request = asked;
        g_queue_push_tail_link(&asked->acknowledged, &one->request_link);
        g_ref_string_release(one->parties);
        one->parties = g_ref_string_acquire(asked->parties);
        g_clear_pointer(&one->error, g_free);
        one->type = (int8_t)range->type->value.number;
        one->is_late = one->is_redelivered;
    }
}

static void
add_acknowledgements(kafka_deliveries *all, wmem_allocator_t *pool, request *asked,
                     const kafka_message_summary *message, const kafka_partition_row *row)
{
    kafka_acknowledgement_walk walk = kafka_walk_acknowledgements(message, row);
    const char *partition = partition_key(pool, message, row);
    char *of_member = member_scope(NULL, partition, message, asked);
    char *of_connection = member_scope(pool, partition, message, NULL);
    kafka_acknowledged range;

    while (kafka_next_acknowledged(&walk, &range)) {
        if ((uint64_t)range.type->value.number >= G_N_ELEMENTS(types))
            continue;
        acknowledge(all, asked, of_member, &range);
        acknowledge(all, asked, of_connection, &range);
    }
    wmem_free(NULL, of_member);
}

static void
add_request(kafka_deliveries *all, wmem_allocator_t *pool, const kafka_message_summary *message)
{
    kafka_span group = kafka_string_in(message, KAFKA_GROUP_ID), member = kafka_string_in(message, KAFKA_MEMBER_ID);

    if (group.length == 0 || group.length > KAFKA_LONGEST_NAME || member.length > KAFKA_LONGEST_NAME ||
        g_hash_table_contains(all->by_exchange, message->exchange))
        return;

    request *asked = g_new0(request, 1);
    asked->link.data = asked;
    asked->exchange = message->exchange;
    asked->group = g_ref_string_new(json_member(pool, "group", group));
    asked->parties = g_ref_string_new(wmem_strconcat(pool, asked->group, json_member(pool, "member_id", member), NULL));
    kafka_hold_exchange(asked->exchange);
    g_queue_push_tail_link(&all->requests, &asked->link);
    g_hash_table_insert(all->by_exchange, (void *)asked->exchange, asked);
    all->request_bytes += size_of_request(asked);
    for (const kafka_partition_row *row = message->partitions; row && all->deliveries.head; row = row->next)
        add_acknowledgements(all, pool, asked, message, row);
    while (all->request_bytes > MAX_REQUEST_BYTES)
        forget_oldest_request(all);
}

/* -------------------------------------------------------------------------------------------------------- responses */

/* The error codes for the acknowledgements, by partition_key(). In ShareFetch, each follows the code for fetching. */
static wmem_map_t *
results_in(wmem_allocator_t *pool, const kafka_message_summary *response)
{
    wmem_map_t *codes = wmem_map_new(pool, wmem_str_hash, g_str_equal);

    for (const kafka_partition_row *row = response->partitions; row; row = row->next)
        if (!response->is_partial || row->next || row->has_records_field) /* or it may end before its code */
            wmem_map_insert(codes, partition_key(pool, response, row), GINT_TO_POINTER(0));
    for (const kafka_error_row *error = response->errors; error; error = error->next)
        if (error->partition && kafka_is_of_acknowledgement(response->exchange, error))
            wmem_map_insert(codes, partition_key(pool, response, error->partition), GINT_TO_POINTER(error->code));
    return codes;
}

static void
confirm(kafka_deliveries *all, delivery *one)
{
    if (one->is_late) { /* The broker ignores acknowledgements below its start offset, and returns no error. */
        print_and_free(all, one, "redelivered");
    } else if (one->type == KAFKA_ACKNOWLEDGE_RENEW) {
        one->renewals++;
        one->type = KAFKA_ABSENT;
    } else {
        print_and_free(all, one, types[one->type].outcome);
    }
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
apply_results(kafka_deliveries *all, wmem_allocator_t *pool, request *asked, const kafka_message_summary *response)
{
    wmem_map_t *codes = results_in(pool, response);
    const kafka_error_row *general = response->errors && response->errors->entry == 0 ? response->errors : NULL;

    while (asked->acknowledged.head) {
        delivery *one = asked->acknowledged.head->data;
        void *code;

        leave_request(one);
        if (general)
            refuse(all, one, response, general->code);
        else if (!wmem_map_lookup_extended(codes, one->partition, NULL, &code))
            continue;
        else if (code)
            refuse(all, one, response, (int16_t)GPOINTER_TO_INT(code));
        else
            confirm(all, one);
    }
}

/* From now on, the acknowledgements of this member are about the new delivery. */
static void
end_own_deliveries(kafka_deliveries *all, char *scope, const kafka_acquired_range *range)
{
    GSequenceIter *entry = seek(all->by_member, scope, range->first);

    for (position *found; (found = take_until(&entry, scope, range->last));) {
        delivery *one = DELIVERY_AT(found, of_member);
        one->is_redelivered = true;
        give_up(all, one, true);
    }
}

/* Another member may still send its acknowledgement, or await the response to it. */
static void
mark_other_deliveries(kafka_deliveries *all, char *scope, const kafka_acquired_range *range)
{
    GSequenceIter *entry = seek(all->by_group, scope, range->first);

    for (position *found; (found = take_until(&entry, scope, range->last));) {
        delivery *one = DELIVERY_AT(found, of_group);
        one->is_redelivered = true;
        g_sequence_remove(g_steal_pointer(&one->group_entry));
        if (one->error)
            give_up(all, one, true);
    }
}

static void
note_redeliveries(kafka_deliveries *all, wmem_allocator_t *pool, const kafka_message_summary *response,
                  const kafka_partition_row *row)
{
    const char *partition = partition_key(pool, response, row);
    char *of_connection = member_scope(pool, partition, response, NULL);
    char *of_member = member_scope(NULL, partition, response, all->answered);
    char *of_group = wmem_strconcat(NULL, partition, all->answered ? all->answered->group : "", NULL);
    const kafka_acquired_range *range;

    for (unsigned i = 0; (range = kafka_acquired_range_at(row->records, i)); i++) {
        end_own_deliveries(all, of_member, range);
        end_own_deliveries(all, of_connection, range);
        mark_other_deliveries(all, of_group, range);
    }
    wmem_free(NULL, of_member);
    wmem_free(NULL, of_group);
}

/* A response may confirm the release of a record, and deliver it again. */
static void
add_response(kafka_deliveries *all, wmem_allocator_t *pool, const kafka_message_summary *response)
{
    all->answered = g_hash_table_lookup(all->by_exchange, response->exchange);
    if (all->answered) {
        if (all->answered->acknowledged.head)
            apply_results(all, pool, all->answered, response);
        unlist_request(all, all->answered);
    }
    for (const kafka_partition_row *row = response->partitions; row && all->deliveries.head; row = row->next)
        if (row->records && row->records->ranges)
            note_redeliveries(all, pool, response, row);
}

void
kafka_follow_deliveries(kafka_deliveries *all, wmem_allocator_t *pool, const kafka_message_summary *message)
{
    free_request(g_steal_pointer(&all->answered));
    if (message->is_request)
        add_request(all, pool, message);
    else
        add_response(all, pool, message);
}

/* ---------------------------------------------------------------------------------------------------------- records */

/* `shared` has what the records of a partition in a response have in common. */
static void
hold(kafka_deliveries *all, const delivery *shared, const kafka_exported_record *record, int16_t count)
{
    delivery *one = g_new(delivery, 1);

    *one = *shared;
    one->link.data = one->request_link.data = one;
    one->of_member = (position){ g_ref_string_acquire(shared->of_member.scope), record->offset };
    one->of_group = (position){ g_ref_string_acquire(shared->of_group.scope), record->offset };
    one->origin = g_ref_string_acquire(shared->origin);
    one->parties = g_ref_string_acquire(shared->parties);
    one->partition = g_ref_string_acquire(shared->partition);
    one->content = kafka_format_record_content(NULL, record);
    one->count = count;
    one->size += strlen(one->content);
    one->place = kafka_reserve_place(all->lines);
    one->member_entry = g_sequence_insert_sorted(all->by_member, &one->of_member, compare_positions, NULL);
    if (all->answered)
        one->group_entry = g_sequence_insert_sorted(all->by_group, &one->of_group, compare_positions, NULL);
    g_queue_push_tail_link(&all->deliveries, &one->link);
    all->delivery_bytes += one->size;
    while (all->delivery_bytes > MAX_DELIVERY_BYTES)
        give_up(all, all->deliveries.head->data, false);
}

static delivery
begin_partition(const kafka_deliveries *all, const packet_info *pinfo, const kafka_message_summary *response,
                const kafka_partition_row *row)
{
    const request *asked = all->answered;
    const char *partition = partition_key(pinfo->pool, response, row);
    delivery shared = {
        .of_member.scope = g_ref_string_new(member_scope(pinfo->pool, partition, response, asked)),
        .of_group.scope = g_ref_string_new(wmem_strconcat(pinfo->pool, partition, asked ? asked->group : "", NULL)),
        .origin = g_ref_string_new(kafka_format_record_origin(pinfo->pool, pinfo, response, row)),
        .parties = g_ref_string_new(asked ? asked->parties : ",\"group\":null,\"member_id\":null"),
        .partition = g_ref_string_new(partition),
        .delivered_ns = kafka_now.ns,
        .type = KAFKA_ABSENT,
    };

    shared.size = sizeof shared + NODE_BYTES + strlen(shared.origin) + 3 * strlen(shared.parties);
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
    g_ref_string_release(shared.of_group.scope);
    g_ref_string_release(shared.origin);
    g_ref_string_release(shared.parties);
    g_ref_string_release(shared.partition);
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
    all->by_group = g_sequence_new(NULL);
    all->by_exchange = g_hash_table_new(NULL, NULL);
    if (is_live)
        kafka_listen_to_tcp(all, NULL, end_long_waits);
    return all;
}

void
kafka_finish_deliveries(kafka_deliveries *all)
{
    while (all->deliveries.head)
        give_up(all, all->deliveries.head->data, true);
    while (all->requests.head)
        forget_oldest_request(all);
    free_request(g_steal_pointer(&all->answered));
}
