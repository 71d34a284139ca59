/* record_lines.c
 * tshark -z kafka,records: a JSON line for each record
 *
 * Fetched records are printed at once. Produced ones wait for the response, which has their offsets. Those of a share
 * group wait for their acknowledgement (share_deliveries.h), and in a file the later lines wait for them.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "statistics.h"

#include <stdio.h>

#include <wsutil/report_message.h>

#include "hopeless_requests.h"
#include "message/selection.h"
#include "missed_traffic.h"
#include "record_json.h"
#include "share_deliveries.h"
#include "summary/acknowledgements.h"
#include "types/json_line.h"
#include "wireshark/output.h"

#define MAX_WAITING_BYTES (256u << 20) /* of lines; beyond it, the oldest are printed without offsets */
#define MAX_ORDERED_BYTES (32u << 20)  /* of lines that wait only to keep their order */
#define NO_RESPONSE       "response not captured"

typedef struct {
    char *content;
    int64_t position; /* among the records of its partition in the request; -1: unknown */
} produced_record;

typedef struct {
    char *key; /* see key_of() */
    char *origin;
    GArray *records; /* produced_record */
} produced_partition;

typedef struct {
    const kafka_exchange *exchange; /* held, so that no other one gets its address */
    kafka_watched_request watched;
    GArray *partitions; /* produced_partition */
    size_t size;        /* of its lines, in bytes */
} request;

typedef struct {
    GQueue waiting;             /* request, the oldest first */
    GHashTable *links;          /* kafka_exchange -> link of `waiting` */
    size_t size;                /* of all waiting lines */
    unsigned gaps;              /* messages with records that could not be read */
    uint32_t first_gap;         /* frame */
    kafka_request_watch *watch; /* NULL unless the capture is live */
    kafka_held_lines lines;
    kafka_deliveries *deliveries;
    bool has_filter;
    bool matches; /* does the filter match the current message? */
} listener;

static GSList *listeners;

/* ----------------------------------------------------------------------------------------------------------- output */

/* `note` is the name of a member that says why there is no offset, or NULL. */
static void
print_line(listener *self, const char *origin, int64_t offset, bool has_offset, const char *note, const char *reason,
           const char *content)
{
    static wmem_strbuf_t *middle; /* reused, because there is a line for each record */

    if (!middle)
        middle = wmem_strbuf_new(wmem_epan_scope(), "");
    wmem_strbuf_truncate(middle, 0);
    kafka_add_json_number_or_null(middle, "offset", offset, has_offset);
    if (note)
        kafka_add_json_text(middle, note, reason);
    kafka_print_in_order(&self->lines, origin, wmem_strbuf_get_str(middle), content);
}

/* Identifies a partition in a request and in its response. Both have the topic's ID, or both its name. */
static char *
key_of(const kafka_partition_row *row)
{
    const kafka_topic_row *topic = row->topic;
    char *encoded = topic->id ? g_base64_encode(topic->id, GUID_LEN)
                              : g_base64_encode((const uint8_t *)topic->name.bytes, topic->name.length);
    char *key = g_strdup_printf("%s %d", encoded, row->partition);

    g_free(encoded);
    return key;
}

/* `answer` is the partition in `response`. If it is NULL, `unpaired` says why. */
static void
print_partition(listener *self, produced_partition *partition, const kafka_message_summary *response,
                const kafka_partition_row *answer, const char *unpaired)
{
    const char *note = answer ? NULL : "unpaired", *reason = unpaired;
    int64_t base = answer ? answer->offset : KAFKA_ABSENT;
    char code[sizeof "-32768"];

    if (answer && answer->error != 0) {
        snprintf(code, sizeof code, "%d", answer->error);
        note = "error";
        reason = kafka_error_name(response, answer->error) ? kafka_error_name(response, answer->error) : code;
    }
    for (unsigned i = 0; i < partition->records->len; i++) {
        produced_record *record = &g_array_index(partition->records, produced_record, i);
        bool has_offset = base >= 0 && record->position >= 0 && base <= INT64_MAX - record->position;
        print_line(self, partition->origin, has_offset ? base + record->position : 0, has_offset, note, reason,
                   record->content);
        wmem_free(NULL, record->content);
    }
    g_array_unref(partition->records);
    wmem_free(NULL, partition->origin);
    g_free(partition->key);
}

/* Prints and frees a waiting request. If `response` is NULL, `unpaired` says why. */
static void
finish_request(listener *self, GList *link, const kafka_message_summary *response, const char *unpaired)
{
    request *waiting = link->data;
    GHashTable *answers = g_hash_table_new_full(wmem_str_hash, g_str_equal, g_free, NULL);

    for (kafka_partition_row *row = response ? response->partitions : NULL; row; row = row->next)
        g_hash_table_insert(answers, key_of(row), row);
    for (unsigned i = 0; i < waiting->partitions->len; i++) {
        produced_partition *partition = &g_array_index(waiting->partitions, produced_partition, i);
        print_partition(self, partition, response, g_hash_table_lookup(answers, partition->key), unpaired);
    }
    g_hash_table_destroy(answers);
    g_hash_table_remove(self->links, waiting->exchange);
    kafka_unwatch_request(self->watch, &waiting->watched);
    kafka_release_exchange(waiting->exchange);
    g_queue_delete_link(&self->waiting, link);
    self->size -= waiting->size;
    g_array_unref(waiting->partitions);
    wmem_free(NULL, waiting);
}

/* --------------------------------------------------------------------------------------------------------- messages */

static unsigned
count_of(const kafka_partition_row *row)
{
    return row->values ? wmem_array_get_count(row->values) : 0;
}

static void
print_fetched(listener *self, const packet_info *pinfo, const kafka_message_summary *message,
              const kafka_partition_row *row)
{
    const char *origin = kafka_format_record_origin(pinfo->pool, pinfo, message, row);
    unsigned count = count_of(row);

    for (unsigned i = 0; i < count; i++) {
        const kafka_exported_record *record = wmem_array_index(row->values, i);
        if (!record->is_gap) {
            char *content = kafka_format_record_content(NULL, record);
            bool has_offset = !message->is_request && record->offset != KAFKA_NO_OFFSET;
            print_line(self, origin, record->offset, has_offset, NULL, NULL, content);
            wmem_free(NULL, content);
        }
    }
}

static void
keep_produced(request *waiting, const packet_info *pinfo, const kafka_message_summary *message,
              const kafka_partition_row *row)
{
    produced_partition partition = { key_of(row), kafka_format_record_origin(NULL, pinfo, message, row),
                                     g_array_sized_new(false, false, sizeof(produced_record), count_of(row)) };
    bool follows_gap = false;

    for (unsigned i = 0; i < count_of(row); i++) {
        const kafka_exported_record *record = wmem_array_index(row->values, i);
        if (record->is_gap) {
            follows_gap = true;
            continue;
        }
        int64_t counted = follows_gap ? -1 : (int64_t)i;
        produced_record kept = { kafka_format_record_content(NULL, record),
                                 record->offset_delta >= 0 ? record->offset_delta : counted };
        g_array_append_val(partition.records, kept);
        waiting->size += sizeof kept + strlen(kept.content);
    }
    waiting->size += sizeof partition + strlen(partition.origin);
    if (!waiting->partitions)
        waiting->partitions = g_array_new(false, false, sizeof partition);
    g_array_append_val(waiting->partitions, partition);
}

static void
await_response(listener *self, request *waiting, const kafka_connection *connection)
{
    kafka_hold_exchange(waiting->exchange);
    g_queue_push_tail(&self->waiting, waiting);
    g_hash_table_insert(self->links, (void *)waiting->exchange, self->waiting.tail);
    self->size += waiting->size;
    waiting->watched.exchange = waiting->exchange;
    if (waiting->exchange && waiting->exchange->no_response)
        finish_request(self, self->waiting.tail, NULL, "no response expected");
    else if (self->watch && waiting->exchange)
        kafka_watch_request(self->watch, &waiting->watched, connection);
    else if (self->watch)
        finish_request(self, self->waiting.tail, NULL, NO_RESPONSE);
    while (self->size > MAX_WAITING_BYTES)
        finish_request(self, self->waiting.head, NULL, "response not awaited");
}

/* Prints the selected records, or keeps them for the response. Returns true if some of them may be missing. */
static bool
add_records(listener *self, const packet_info *pinfo, const kafka_message_summary *message)
{
    const kafka_api *api = message->api;
    const kafka_message *body = NULL;

    if (api)
        body = message->is_request ? api->request : api->response;

    bool may_be_wanted = body && body->has_records && !message->is_ruled_out;
    /* The commands have another warning for an unknown version. */
    bool lacks_records = may_be_wanted && !message->is_unread && (message->is_partial || message->incomplete);
    request waiting = { .exchange = message->exchange };

    for (const kafka_partition_row *row = message->partitions; row; row = row->next) {
        bool may_have_records = row->records || row->values || (row->is_snapshot && !message->is_request);
        if (!may_have_records || !kafka_select_records(pinfo, message, row))
            continue;
        if (kafka_lacks_records(row))
            lacks_records = true;
        if (count_of(row) > 0 && message->is_request && !kafka_is_private(api))
            keep_produced(&waiting, pinfo, message, row);
        else if (count_of(row) > 0 && kafka_is_of_share_session(message->exchange))
            kafka_add_deliveries(self->deliveries, pinfo, message, row);
        else if (count_of(row) > 0)
            print_fetched(self, pinfo, message, row);
    }
    if (waiting.partitions)
        await_response(self, wmem_memdup(NULL, &waiting, sizeof waiting), kafka_connection_of(message->conversation));
    return lacks_records && message->incomplete != KAFKA_INCOMPLETE_CLOSED; /* then the rest was never sent */
}

static tap_packet_status
add_message(void *data, packet_info *pinfo, epan_dissect_t *edt _U_, const void *tapped, tap_flags_t flags _U_)
{
    listener *self = data;
    const kafka_message_summary *message = tapped;
    GList *answered =
        !message->is_request && message->exchange ? g_hash_table_lookup(self->links, message->exchange) : NULL;
    bool is_selected = !self->has_filter || self->matches;

    self->matches = false;
    if (answered)
        finish_request(self, answered, message, NO_RESPONSE);
    if (kafka_is_of_share_session(message->exchange))
        kafka_follow_deliveries(self->deliveries, pinfo->pool, message);
    if (is_selected && add_records(self, pinfo, message)) {
        if (self->gaps == 0) {
            self->first_gap = message->last_segment.frame ? message->last_segment.frame : pinfo->num;
            kafka_report_missed(KAFKA_MISSED_RECORDS);
        }
        self->gaps++;
    }
    kafka_flush_lines();
    return TAP_PACKET_REDRAW;
}

/* The end of a live capture may be hours away, so records do not wait for it. */
static void
finish_hopeless(void *data, const kafka_exchange *exchange)
{
    listener *self = data;

    finish_request(self, g_hash_table_lookup(self->links, exchange), NULL, NO_RESPONSE);
}

/* --------------------------------------------------------------------------------------------------------- listener */

static void
finish(void *data)
{
    listener *self = data;

    kafka_finish_deliveries(self->deliveries);
    while (self->waiting.head)
        finish_request(self, self->waiting.head, NULL, NO_RESPONSE);
    fflush(stdout);
    if (self->gaps > 0 && !kafka_statistic_needs(KAFKA_NEEDS_LIVE_LINES))
        report_warning("Records are missing from %u message%s, first in frame %u: they are not captured in full, are "
                       "damaged, exceed a limit, or are skipped by a preference",
                       self->gaps, self->gaps == 1 ? "" : "s", self->first_gap);
    self->gaps = 0;
}

/* The exchanges are freed with the file, and with tshark -M several times before that. */
static void
end_file(void)
{
    for (GSList *at = listeners; at; at = at->next)
        finish(at->data);
}

void
kafka_start_record_lines(const char *argument, const char *rest)
{
    listener *self = g_new0(listener, 1);
    bool is_live = kafka_statistic_needs(KAFKA_NEEDS_LIVE_LINES);

    self->lines.limit = is_live ? 0 : MAX_ORDERED_BYTES;
    self->deliveries = kafka_new_deliveries(&self->lines, is_live);
    self->links = g_hash_table_new(NULL, NULL);
    self->has_filter = strchr(rest, ',') != NULL;
    kafka_listen(argument, "", "kafka", self, TL_REQUIRES_NOTHING, add_message, finish);
    if (self->has_filter) /* Wireshark calls the newest listener first */
        kafka_listen(argument, rest, "kafka", &self->matches, TL_REQUIRES_NOTHING, kafka_note_match, NULL);
    if (is_live)
        self->watch = kafka_new_request_watch(finish_hopeless, self);
    if (!listeners)
        register_cleanup_routine(end_file);
    listeners = g_slist_append(listeners, self);
}
