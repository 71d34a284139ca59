/* share_tracker.c
 * What becomes of the records that the members of share groups acquire and acknowledge (KIP-932)
 *
 * A member whose lock has expired may acknowledge records that another member has got since. That has no effect, but
 * it gets no error if the other member has finished them (SharePartition). So the tracker keeps the latest delivery of
 * each offset. It forgets a first delivery when that is acknowledged, because no other member can have the record.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "share_tracker.h"

#include "conversation/gaps.h"
#include "summary/record_counts.h"
#include "types/text.h"
#include "wireshark/compat.h"

#define MAX_HOLDINGS      2048        /* of a partition; beyond it, the lowest offsets are forgotten */
#define MAX_QUEUE_BYTES   (16u << 20) /* beyond it, the partitions that were used least recently are forgotten */
#define MAX_REQUEST_BYTES (16u << 20) /* beyond it, the oldest requests are forgotten */

/* The latest delivery of some offsets. */
typedef struct {
    int64_t first, last;
    char *member; /* a GRefString */
    uint32_t frame;
    bool is_repeated; /* The group has received them before. */
    bool is_finished; /* They cannot be delivered again. */
} holding;

/* A partition of a group. */
typedef struct {
    GList link;
    char *key;
    GArray *holdings; /* sorted, and without overlaps */
    size_t size;      /* as it counts in `queue_bytes` */
} queue;

/* A request whose response has not arrived. */
typedef struct {
    GList link;
    char *key;
    char *group, *member; /* GRefStrings */
    uint64_t number;
    kafka_moment sent;
    GArray *acks; /* kafka_share_ack */
} request;

struct kafka_share_tracker {
    GHashTable *queues, *requests;     /* by their keys */
    GQueue queue_order, request_order; /* the next one to be forgotten first */
    size_t queue_bytes, request_bytes;
    uint64_t request_count;

    /* Of the current message */
    request *answered;
    GArray *takeovers;
};

/* ----------------------------------------------------------------------------------------------------------- queues */

static void
clear_holding(void *one)
{
    g_ref_string_release(((holding *)one)->member);
}

static void
free_queue(void *data)
{
    queue *one = data;

    g_array_unref(one->holdings);
    g_free(one->key);
    g_free(one);
}

static char *
partition_key(const kafka_share_range *range)
{
    uint64_t id[2];

    memcpy(id, range->topic_id, sizeof id);
    return g_strdup_printf("%" PRIx64 " %" PRIx64 " %d", id[0], id[1], range->partition);
}

/* A copy after NAT or a proxy has acknowledgements of its own. The caller must pass the result to put_queue(). */
static queue *
take_queue(kafka_share_tracker *tracker, const kafka_message_summary *message, const request *asked,
           const kafka_share_range *range)
{
    g_autofree char *partition = partition_key(range);
    g_autofree char *key = g_strdup_printf("%s %d %s", partition, message->is_second_leg, asked->group);
    queue *found = g_hash_table_lookup(tracker->queues, key);

    if (found) {
        g_queue_unlink(&tracker->queue_order, &found->link);
        tracker->queue_bytes -= found->size;
        return found;
    }
    found = g_new0(queue, 1);
    found->link.data = found;
    found->key = g_steal_pointer(&key);
    found->holdings = g_array_new(false, false, sizeof(holding));
    g_array_set_clear_func(found->holdings, clear_holding);
    g_hash_table_insert(tracker->queues, found->key, found);
    return found;
}

static void
put_queue(kafka_share_tracker *tracker, queue *used)
{
    if (used->holdings->len == 0) {
        g_hash_table_remove(tracker->queues, used->key);
        return;
    }
    if (used->holdings->len > MAX_HOLDINGS) /* Half of them go, so that the others are rarely moved. */
        g_array_remove_range(used->holdings, 0, used->holdings->len - MAX_HOLDINGS / 2);
    used->size = sizeof *used + strlen(used->key) + used->holdings->len * sizeof(holding);
    tracker->queue_bytes += used->size;
    g_queue_push_tail_link(&tracker->queue_order, &used->link);
    while (tracker->queue_bytes > MAX_QUEUE_BYTES) {
        queue *oldest = g_queue_pop_head_link(&tracker->queue_order)->data;
        tracker->queue_bytes -= oldest->size;
        g_hash_table_remove(tracker->queues, oldest->key);
    }
}

static holding *
holding_at(const queue *all, unsigned position)
{
    return &g_array_index(all->holdings, holding, position);
}

/* The index of the first holding that ends at or after an offset. */
static unsigned
seek(const queue *all, int64_t offset)
{
    unsigned low = 0, high = all->holdings->len;

    while (low < high) {
        unsigned middle = (low + high) / 2;
        if (holding_at(all, middle)->last < offset)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

/* Afterwards, no holding has both this offset and the previous one. Returns the index of the first one from there. */
static unsigned
split_at(queue *all, int64_t offset)
{
    unsigned position = seek(all, offset);

    if (position == all->holdings->len || holding_at(all, position)->first >= offset)
        return position;

    holding rest = *holding_at(all, position);
    rest.first = offset;
    rest.member = g_ref_string_acquire(rest.member);
    holding_at(all, position)->last = offset - 1;
    g_array_insert_val(all->holdings, position + 1, rest);
    return position + 1;
}

/* The holdings from `begin` up to `end` lie within a range, and all others lie outside it. */
typedef struct {
    unsigned begin, end;
} slice;

static slice
isolate(queue *all, const kafka_share_range *range)
{
    unsigned begin = split_at(all, range->first);

    return (slice){ begin, range->last < INT64_MAX ? split_at(all, range->last + 1) : all->holdings->len };
}

/* --------------------------------------------------------------------------------------------------------- requests */

static char *
exchange_key(const kafka_message_summary *message)
{
    return g_strdup_printf("%" PRIu64 " %" PRIu64, kafka_connection_of(message->conversation)->id,
                           (uint64_t)message->exchange->number);
}

static size_t
size_of_request(const request *asked)
{
    return sizeof *asked + g_ref_string_length(asked->group) + g_ref_string_length(asked->member) +
           asked->acks->len * sizeof(kafka_share_ack);
}

static void
free_request(request *asked)
{
    if (!asked)
        return;
    g_ref_string_release(asked->group);
    g_ref_string_release(asked->member);
    g_array_unref(asked->acks);
    g_free(asked->key);
    g_free(asked);
}

static request *
unlist_request(kafka_share_tracker *tracker, request *asked)
{
    g_queue_unlink(&tracker->request_order, &asked->link);
    g_hash_table_remove(tracker->requests, asked->key);
    tracker->request_bytes -= size_of_request(asked);
    return asked;
}

static kafka_share_range
range_in(const kafka_partition_row *row, int64_t first, int64_t last)
{
    kafka_share_range range = { .partition = row->partition, .first = first, .last = last };

    memcpy(range.topic_id, row->topic->id, GUID_LEN);
    return range;
}

/* If the capture has lost a message of the member since, that may have given it the records again. */
static bool
is_taken_over(const holding *latest, const request *asked, uint32_t last_loss)
{
    if (!latest->is_repeated || latest->member == asked->member)
        return false;
    return latest->is_finished || last_loss <= latest->frame;
}

static void
add_ack(request *asked, kafka_share_ack ack, int64_t first, int64_t last, bool is_late)
{
    ack.range.first = first;
    ack.range.last = last;
    ack.is_late = is_late;
    g_array_append_val(asked->acks, ack);
}

/* Divides an acknowledgement into its late parts and the others. Overlapping ones could have very many parts. */
static void
divide_ack(request *asked, const queue *all, kafka_share_ack ack, uint32_t last_loss)
{
    int64_t next = ack.range.first, last = ack.range.last;

    for (unsigned i = seek(all, next); i < all->holdings->len && size_of_request(asked) < MAX_REQUEST_BYTES / 2; i++) {
        const holding *latest = holding_at(all, i);
        if (latest->first > last)
            break;
        if (!is_taken_over(latest, asked, last_loss))
            continue;
        if (latest->first > next)
            add_ack(asked, ack, next, latest->first - 1, false);
        add_ack(asked, ack, MAX(latest->first, next), MIN(latest->last, last), true);
        if (latest->last >= last)
            return;
        next = latest->last + 1;
    }
    add_ack(asked, ack, next, last, false);
}

static void
add_acks(kafka_share_tracker *tracker, request *asked, const kafka_message_summary *message,
         const kafka_partition_row *row)
{
    kafka_acknowledgement_walk walk = kafka_walk_acknowledgements(message, row);
    kafka_losses losses = kafka_losses_of(kafka_connection_of(message->conversation));
    queue *all = NULL;

    for (kafka_acknowledged read; kafka_next_acknowledged(&walk, &read);) {
        if ((uint64_t)read.type->value.number >= KAFKA_ACKNOWLEDGE_TYPES)
            continue;

        kafka_share_ack ack = { .range = range_in(row, read.first, read.last),
                                .topic = kafka_topic_of(row->topic),
                                .type = (kafka_acknowledge_type)read.type->value.number };
        if (!all)
            all = take_queue(tracker, message, asked, &ack.range);
        divide_ack(asked, all, ack, kafka_last_loss(losses));
    }
    if (all)
        put_queue(tracker, all);
}

static char *
intern(kafka_span name)
{
    char *text = kafka_span_text(NULL, name);
    char *interned = g_ref_string_new_intern(text);

    wmem_free(NULL, text);
    return interned;
}

static request *
add_request(kafka_share_tracker *tracker, const kafka_message_summary *message, kafka_moment now)
{
    kafka_span group = kafka_string_in(message, KAFKA_GROUP_ID), member = kafka_string_in(message, KAFKA_MEMBER_ID);
    g_autofree char *key = exchange_key(message);

    if (group.length > KAFKA_LONGEST_NAME || member.length > KAFKA_LONGEST_NAME ||
        g_hash_table_contains(tracker->requests, key))
        return NULL;
    while (tracker->request_bytes > MAX_REQUEST_BYTES)
        free_request(unlist_request(tracker, tracker->request_order.head->data));

    request *asked = g_new(request, 1);
    *asked = (request){ .link.data = asked,
                        .key = g_steal_pointer(&key),
                        .group = intern(group),
                        .member = intern(member),
                        .number = ++tracker->request_count,
                        .sent = now,
                        .acks = g_array_new(false, false, sizeof(kafka_share_ack)) };
    for (const kafka_partition_row *row = message->partitions; row; row = row->next)
        if (row->topic->id)
            add_acks(tracker, asked, message, row);
    g_queue_push_tail_link(&tracker->request_order, &asked->link);
    g_hash_table_insert(tracker->requests, asked->key, asked);
    tracker->request_bytes += size_of_request(asked);
    return asked;
}

/* -------------------------------------------------------------------------------------------------------- responses */

static void
set_code(GHashTable *codes, const kafka_partition_row *row, int16_t code)
{
    if (!row->topic->id)
        return;

    kafka_share_range range = range_in(row, 0, 0);
    g_hash_table_insert(codes, partition_key(&range), GINT_TO_POINTER(code));
}

/* The error codes for the acknowledgements, by partition_key(). In ShareFetch, each follows the code for fetching. */
static GHashTable *
codes_in(const kafka_message_summary *response)
{
    GHashTable *codes = g_hash_table_new_full(wmem_str_hash, g_str_equal, g_free, NULL);

    for (const kafka_partition_row *row = response->partitions; row; row = row->next)
        if (!response->is_partial || row->next || row->has_records_field) /* or it may end before its code */
            set_code(codes, row, 0);
    for (const kafka_error_row *error = response->errors; error; error = error->next)
        if (error->partition && kafka_is_of_acknowledgement(response->exchange, error))
            set_code(codes, error->partition, error->code);
    return codes;
}

/* An error of the whole request refuses all its acknowledgements. */
static void
set_result(kafka_share_ack *ack, const kafka_message_summary *response, GHashTable *codes)
{
    g_autofree char *key = partition_key(&ack->range);
    void *code = NULL;
    bool is_listed = g_hash_table_lookup_extended(codes, key, NULL, &code);

    if (response->errors && response->errors->entry == 0)
        ack->error = response->errors->code;
    else
        ack->error = (int16_t)GPOINTER_TO_INT(code);
    if (ack->error != 0) {
        ack->result = KAFKA_ACK_REFUSED;
    } else if (is_listed || !response->is_partial) {
        ack->result = ack->is_late ? KAFKA_ACK_IGNORED : KAFKA_ACK_APPLIED;
        ack->is_unlisted = !is_listed;
    }
}

/* A released record may have gone to another member before the response. */
static void
end_holdings(queue *all, const request *asked, const kafka_share_ack *ack)
{
    slice within = isolate(all, &ack->range);

    for (unsigned i = within.end; i > within.begin; i--) {
        holding *one = holding_at(all, i - 1);
        if (one->member != asked->member)
            continue;
        if (!one->is_repeated)
            g_array_remove_index(all->holdings, i - 1);
        else if (ack->type != KAFKA_ACKNOWLEDGE_RELEASE)
            one->is_finished = true;
    }
}

static void
settle_acks(kafka_share_tracker *tracker, const request *asked, const kafka_message_summary *response)
{
    g_autoptr(GHashTable) codes = codes_in(response);

    for (unsigned i = 0; i < asked->acks->len; i++) {
        kafka_share_ack *ack = &g_array_index(asked->acks, kafka_share_ack, i);
        set_result(ack, response, codes);
        if (ack->result != KAFKA_ACK_APPLIED || ack->type == KAFKA_ACKNOWLEDGE_RENEW)
            continue;

        queue *all = take_queue(tracker, response, asked, &ack->range);
        end_holdings(all, asked, ack);
        put_queue(tracker, all);
    }
}

/* A leader that restarts forgets the deliveries of locked records, so a count of 1 does not prove a first one. */
static void
acquire(kafka_share_tracker *tracker, queue *all, const kafka_share_range *range, holding added)
{
    slice within = isolate(all, range);

    for (unsigned i = within.begin; i < within.end; i++) {
        const holding *earlier = holding_at(all, i);
        if (earlier->is_finished)
            continue;
        added.is_repeated = true;
        if (earlier->member == added.member)
            continue;

        kafka_share_takeover taken = { *range, g_ref_string_acquire(earlier->member) };
        taken.range.first = earlier->first;
        taken.range.last = earlier->last;
        g_array_append_val(tracker->takeovers, taken);
    }
    if (within.end > within.begin)
        g_array_remove_range(all->holdings, within.begin, within.end - within.begin);
    g_array_insert_val(all->holdings, within.begin, added);
}

static void
add_acquisitions(kafka_share_tracker *tracker, const request *asked, const kafka_message_summary *response,
                 const kafka_partition_row *row, kafka_moment now)
{
    const kafka_acquired_range *acquired;

    for (unsigned i = 0; (acquired = kafka_acquired_range_at(row->records, i)); i++) {
        kafka_share_range range = range_in(row, acquired->first, acquired->last);
        queue *all = take_queue(tracker, response, asked, &range);
        acquire(tracker, all, &range,
                (holding){ .first = range.first,
                           .last = range.last,
                           .member = g_ref_string_acquire(asked->member),
                           .frame = now.frame,
                           .is_repeated = acquired->delivery_count > 1 });
        put_queue(tracker, all);
    }
}

/* A response may confirm the release of a record, and deliver it again. */
static request *
add_response(kafka_share_tracker *tracker, const kafka_message_summary *response, kafka_moment now)
{
    g_autofree char *key = exchange_key(response);
    request *asked = response->exchange->request_frame != 0 ? g_hash_table_lookup(tracker->requests, key) : NULL;

    if (!asked)
        return NULL;
    tracker->answered = unlist_request(tracker, asked);
    if (asked->acks->len > 0)
        settle_acks(tracker, asked, response);
    for (const kafka_partition_row *row = response->partitions; row; row = row->next)
        if (row->topic->id)
            add_acquisitions(tracker, asked, response, row, now);
    return asked;
}

/* ---------------------------------------------------------------------------------------------------------- tracker */

static void
forget_news(kafka_share_tracker *tracker)
{
    free_request(g_steal_pointer(&tracker->answered));
    g_array_set_size(tracker->takeovers, 0);
}

kafka_share_news
kafka_track_shares(kafka_share_tracker *tracker, const kafka_message_summary *message, kafka_moment now)
{
    forget_news(tracker);

    const request *asked =
        message->is_request ? add_request(tracker, message, now) : add_response(tracker, message, now);
    if (!asked)
        return (kafka_share_news){ 0 };
    return (kafka_share_news){
        .group = asked->group,
        .member = asked->member,
        .request = asked->number,
        .sent = asked->sent,
        .acks = (const void *)asked->acks->data,
        .ack_count = asked->acks->len,
        .takeovers = (const void *)tracker->takeovers->data,
        .takeover_count = tracker->takeovers->len,
    };
}

void
kafka_reset_share_tracker(kafka_share_tracker *tracker)
{
    forget_news(tracker);
    while (tracker->request_order.head)
        free_request(unlist_request(tracker, tracker->request_order.head->data));
    g_hash_table_remove_all(tracker->queues);
    g_queue_init(&tracker->queue_order);
    tracker->queue_bytes = 0;
}

static void
clear_takeover(void *one)
{
    g_ref_string_release((char *)((kafka_share_takeover *)one)->member);
}

static kafka_pool_result
free_tracker(wmem_allocator_t *scope _U_, wmem_cb_event_t event _U_, void *data)
{
    kafka_share_tracker *tracker = data;

    kafka_reset_share_tracker(tracker);
    g_hash_table_unref(tracker->queues);
    g_hash_table_unref(tracker->requests);
    g_array_unref(tracker->takeovers);
    return false;
}

kafka_share_tracker *
kafka_new_share_tracker(wmem_allocator_t *scope)
{
    kafka_share_tracker *tracker = wmem_new0(scope, kafka_share_tracker);

    tracker->queues = g_hash_table_new_full(wmem_str_hash, g_str_equal, NULL, free_queue);
    tracker->requests = g_hash_table_new(wmem_str_hash, g_str_equal);
    tracker->takeovers = g_array_new(false, false, sizeof(kafka_share_takeover));
    g_array_set_clear_func(tracker->takeovers, clear_takeover);
    wmem_register_callback(scope, free_tracker, tracker);
    return tracker;
}
