/* encrypted.c
 * TLS that stays encrypted, and why
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "capture_faults.h"
#include "conversation/gaps.h"
#include "conversation/tls_coverage.h"
#include "conversation/unread_tls.h"
#include "diagnosis/core/node_clients.h"
#include "diagnosis/model/totals.h"
#include "observer/broker_ports.h"
#include "tls/explanations.h"
#include "wireshark/file_status.h"
#include "wireshark/tcp_preferences.h"

#define MOSTLY 90 /* percent of the bytes: with so many encrypted, there is no verdict */

#define STATE "remain encrypted"

static kafka_cause not_decrypted = {
    .on_wire = "[TLS](tls.md) stays encrypted, and the evidence says why. It is a warning if that is nearly all "
               "traffic, or if the search for keys has reached its limit. HTTPS on a usual Kafka port is mistaken for "
               "Kafka unless its client offers HTTP/2, or a ServerHello of TLS 1.2 chooses HTTP",
    .name = "tls_not_decrypted",
    .title = "TLS connections remain encrypted",
    .advice = KAFKA_NAME_KEY_LOG " " KAFKA_KEY_LOG_ELSEWHERE " " KAFKA_LOG_BEFOREHAND,
    .limits_verdict = true,
    .explains_notes = true,
};

static kafka_cause late_segments = {
    .on_wire = "Segments are late or repeated and none is missing, in TLS with a cipher suite that only Wireshark "
               "decrypts, such as CBC",
    .name = "late_segments",
    .title = "Segments inside TLS are out of order",
    .advice = "A cipher suite such as CBC needs its segments in order. " KAFKA_REORDER_SEGMENTS
              " " KAFKA_PREFERENCE_ELSEWHERE,
    .limits_verdict = true,
};

typedef struct {
    kafka_fault_total encrypted;
    kafka_fault_total late;
    uint64_t connections[KAFKA_TLS_OBSTACLES]; /* those of `encrypted` */
    uint64_t bytes;                            /* of all connections */
} capture_state;

static kafka_table captures = KAFKA_TABLE_OF(capture_state, "captures", .lifetime = KAFKA_LASTING);

static void
on_retired(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    const kafka_direction *client = connection->from_client, *broker = connection->from_broker;
    capture_state *capture = kafka_table_get(&captures, (kafka_key){ 0 });
    kafka_fault all = kafka_fault_of_all_bytes(connection);
    kafka_fault unread = kafka_sum_faults(kafka_encrypted_bytes(client), kafka_encrypted_bytes(broker));

    if (!kafka_node_of_client(connection->client) || unread.bytes > 0) /* Readable nodes show nothing of clients. */
        capture->bytes += all.bytes;
    if (all.first_frame == 0 || (!connection->is_dissected && !connection->tls.is_used))
        return;
    if (kafka_is_wholly_encrypted(connection))
        unread = all;
    if (unread.bytes == 0 || kafka_has_failed_handshake(connection))
        return;

    kafka_tls_obstacle obstacle = kafka_tls_obstacle_of(connection->opening, connection);
    if (obstacle == KAFKA_TLS_LATE_SEGMENTS) {
        kafka_add_to_total(&capture->late, connection, unread);
    } else {
        kafka_add_to_total(&capture->encrypted, connection, unread);
        capture->connections[obstacle]++;
    }
}

/* A sentence about the key log that the user has given, if any, when no keys are known. */
static const char *
key_log_problem(void)
{
    const char *path = kafka_key_log_path();
    kafka_file_status status;

    if (!path || !*path)
        return "";
    if (kafka_stat(path, &status) != 0)
        return " The key log in tls.keylog_file does not exist.";
    if (status.st_size == 0)
        return " The key log in tls.keylog_file is empty.";
    return " No key could be read from the key log in tls.keylog_file.";
}

static const char *
reasons_of(const capture_state *capture)
{
    wmem_strbuf_t *text = wmem_strbuf_new(kafka_text_scope(), "");

    for (unsigned obstacle = 0; obstacle < KAFKA_TLS_OBSTACLES; obstacle++) {
        uint64_t count = capture->connections[obstacle];
        if (count == 0)
            continue;
        if (count == capture->encrypted.connections.count)
            wmem_strbuf_append_printf(text, " The reason is that %s.", kafka_tls_explanations[obstacle].reason);
        else
            wmem_strbuf_append_printf(text, " On %" PRIu64 " of them, %s.", count,
                                      kafka_tls_explanations[obstacle].reason);
    }
    if (capture->connections[KAFKA_TLS_NO_KEYS] > 0)
        wmem_strbuf_append(text, key_log_problem());
    return wmem_strbuf_get_str(text);
}

/* Does an earlier obstacle of the capture have the same remedy? */
static bool
repeats_remedy(const capture_state *capture, unsigned obstacle)
{
    for (unsigned earlier = 0; earlier < obstacle; earlier++)
        if (capture->connections[earlier] > 0 &&
            strcmp(kafka_tls_explanations[earlier].remedy, kafka_tls_explanations[obstacle].remedy) == 0)
            return true;
    return false;
}

static const char *
remedies_of(const capture_state *capture)
{
    wmem_strbuf_t *text = wmem_strbuf_new(kafka_text_scope(), "");
    bool needs_earlier_start = false;

    for (unsigned obstacle = 0; obstacle < KAFKA_TLS_OBSTACLES; obstacle++) {
        if (capture->connections[obstacle] == 0 || repeats_remedy(capture, obstacle))
            continue;
        wmem_strbuf_append_printf(text, "%s ", kafka_tls_explanations[obstacle].remedy);
        if (kafka_tls_explanations[obstacle].elsewhere)
            wmem_strbuf_append_printf(text, "%s ", kafka_tls_explanations[obstacle].elsewhere);
        if (kafka_tls_explanations[obstacle].needs_earlier_start)
            needs_earlier_start = true;
    }
    if (needs_earlier_start)
        wmem_strbuf_append(text, KAFKA_LOG_BEFOREHAND);
    return g_strchomp(wmem_strbuf_finalize(text));
}

/* Only plaintext is recognized on any port. */
static const char *
other_port_hint(void)
{
    uint32_t port = kafka_busiest_other_port();

    if (port == 0 || kafka_may_be_broker(port))
        return "";
    return wmem_strdup_printf(kafka_text_scope(),
                              " Traffic on port %u was not examined; if that is Kafka, add --port %u (tshark: -d "
                              "tcp.port==%u,kafka; Wireshark: Decode As).",
                              port, port, port);
}

static void
report_encrypted(const capture_state *capture)
{
    const kafka_fault_total *total = &capture->encrypted;
    bool is_serious = total->bytes >= capture->bytes * MOSTLY / 100 || capture->connections[KAFKA_TLS_SEARCH_LIMIT] > 0;
    kafka_occurrence found = kafka_occurrence_of_faults(total, &not_decrypted, is_serious ? KAFKA_WARNING : KAFKA_NOTE);

    found.advice = remedies_of(capture);
    kafka_add_evidence(&found, "%s%s%s", kafka_extent_of_faults(total, STATE), reasons_of(capture), other_port_hint());
    if (kafka_capture_totals().messages > 0)
        kafka_report(&found, KAFKA_SAYS_NONE,
                     "Requests and responses that stay encrypted on %" PRIu64 " of %" PRIu64
                     " connections are not examined",
                     total->connections.count, kafka_capture_totals().connections);
    else
        kafka_report(&found, KAFKA_SAYS_NONE, "TLS is not decrypted, so its requests and responses are not examined");
}

static void
on_capture_end(const kafka_event *event _U_)
{
    const capture_state *capture = kafka_table_get(&captures, (kafka_key){ 0 });

    if (capture->encrypted.connections.count > 0)
        report_encrypted(capture);
    if (capture->late.connections.count > 0) {
        kafka_occurrence found = kafka_occurrence_of_faults(&capture->late, &late_segments, KAFKA_WARNING);
        kafka_add_evidence(&found, "%s", kafka_extent_of_faults(&capture->late, STATE));
        kafka_report(&found, KAFKA_SAYS_NONE, "Out-of-order TCP segments stop TLS decryption");
    }
}

const kafka_analyzer kafka_encrypted_analyzer = {
    .causes = KAFKA_CAUSES(&late_segments, &not_decrypted),
    .on_retired = on_retired,
    .on_capture_end = on_capture_end,
};
