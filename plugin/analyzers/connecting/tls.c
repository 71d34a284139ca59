/* tls.c
 * A client and a listener disagree about TLS, or the client rejects the certificate
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "analysis/runs.h"

#define MIN_ATTEMPTS 2 /* without an alert, one aborted handshake could be a restart of either side */

static kafka_cause tls_on_plaintext = {
    .name = "tls_on_plaintext",
    .title = "TLS client on a plaintext listener",
    .severity = KAFKA_ERROR,
    .advice = "Use the port of the TLS listener in bootstrap.servers, or set security.protocol to PLAINTEXT or "
              "SASL_PLAINTEXT. The broker logs an InvalidReceiveException with a size of about 369 million.",
};

static kafka_cause plaintext_on_tls = {
    .name = "plaintext_on_tls",
    .title = "Plaintext client on a TLS listener",
    .severity = KAFKA_ERROR,
    .advice = "Set security.protocol to SSL or SASL_SSL, or use the port of a plaintext listener in bootstrap.servers.",
    .symptoms = "unanswered",
};

static kafka_cause untrusted = {
    .name = "untrusted_certificate",
    .title = "Client rejects the broker's certificate",
    .severity = KAFKA_ERROR,
    .advice =
        "Add the broker's CA to ssl.truststore.location (librdkafka: ssl.ca.location). Check that the certificate "
        "has not expired, and that its subject alternative names include the host that the client connects to.",
};

/* RFC 8446, 6.2 */
static const value_string certificate_alerts[] = {
    { 42, "bad_certificate" },
    { 43, "unsupported_certificate" },
    { 44, "certificate_revoked" },
    { 45, "certificate_expired" },
    { 46, "certificate_unknown" },
    { 48, "unknown_ca" },
    { 0, NULL },
};

/* What has become of the handshakes of a host with a listener. */
typedef struct {
    kafka_run unanswered; /* closed by the broker without a byte */
    kafka_run aborted;    /* closed by the client without a readable alert; `amount` counts those that it finished */
    bool has_succeeded;
} attempts;

static void judge(void *entry);

static kafka_table handshakes = KAFKA_TABLE_OF(attempts, "TLS clients", .conclude = judge);
static kafka_table tls_listeners = KAFKA_TABLE_OF(bool, "endpoints", .lifetime = KAFKA_LASTING);

static void
report_alert(const kafka_event *event, const char *name)
{
    const kafka_connection *connection = event->connection;
    kafka_occurrence found = kafka_occurrence_at(event, &untrusted);

    found.subject.broker = kafka_broker_of(connection);
    found.when = connection->tls.client_alert;
    kafka_finding *finding = kafka_report(&found, "Certificate of %s is %srejected by the client",
                                          connection->broker->label, name ? "" : "probably ");
    if (name)
        kafka_set_evidence(finding, "The client answers the broker's handshake with the alert %s in frame %u.", name,
                           found.when.frame);
    else
        kafka_set_evidence(
            finding,
            "Instead of finishing the TLS 1.3 handshake, the client sends an encrypted record of "
            "the size of an alert in frame %u. The alert could also be about another part of the handshake.",
            found.when.frame);
}

static void
end_handshake(const kafka_event *event, attempts *known)
{
    const kafka_connection *connection = event->connection;
    const kafka_tls_state *tls = &connection->tls;
    const char *alert = try_val_to_str((uint32_t)tls->client_alert_code, certificate_alerts);

    if (tls->has_application_data) {
        known->has_succeeded = true;
    } else if (!tls->has_server_hello) {
        if (connection->closed_by == KAFKA_BROKER &&
            kafka_bytes_sent(connection->from_broker) <= 1) /* a FIN counts as one */
            kafka_extend_run(&known->unanswered, connection, connection->closed);
    } else if (tls->client_alert.frame != 0) {
        if (alert || tls->client_alert_code == KAFKA_ABSENT)
            report_alert(event, alert);
    } else if (connection->closed_by == KAFKA_CLIENT && !tls->is_lost) {
        kafka_extend_run(&known->aborted, connection, connection->closed);
        known->aborted.amount += tls->is_finished;
    }
}

static void
on_end(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    const kafka_tls_state *tls = &connection->tls;

    if (tls->has_server_hello)
        kafka_table_add(&tls_listeners, (kafka_key){ .first = kafka_broker_of(connection) });
    if (tls->has_client_hello) {
        attempts *known = kafka_table_get(&handshakes, (kafka_key){ connection->client->host, connection->broker, 0 });
        end_handshake(event, known);
    } else if (tls->broker_alert.frame != 0 && tls->begins_with_size) {
        kafka_occurrence found = kafka_occurrence_at(event, &plaintext_on_tls);
        found.subject.broker = kafka_broker_of(connection);
        found.when = tls->broker_alert;
        kafka_set_evidence(
            kafka_report(&found, "TLS is required on %s, but the client sends plaintext", connection->broker->label),
            "The broker answers the first request with a TLS alert in frame %u.", found.when.frame);
    }
}

static void
judge_unanswered(const kafka_run *run)
{
    const kafka_broker *broker = run->last_connection.broker;

    if (kafka_table_find(&tls_listeners, (kafka_key){ .first = broker }) || kafka_went_down(broker, run->last.frame))
        return;

    kafka_occurrence found = kafka_occurrence_of_run(run, &tls_on_plaintext);
    found.subject.broker = broker;
    kafka_finding *finding = kafka_report(&found, "%s TLS on %s, but the client starts a handshake",
                                          broker->has_responded ? "No" : "Probably no", broker->label);
    kafka_set_evidence(finding,
                       "The broker closes %" PRIu64 " connection%s after the ClientHello, without sending a byte. %s",
                       run->count, KAFKA_PLURAL(run->count),
                       broker->has_responded ? "It answers plaintext requests on this port."
                                             : "A connection limit, or a proxy without a backend, would do the same.");
}

/* Some TLS libraries close without an alert; Node.js verifies the certificate only after the handshake. */
static void
judge_aborted(const kafka_run *run)
{
    kafka_occurrence found = kafka_occurrence_of_run(run, &untrusted);

    found.subject.broker = run->last_connection.broker;
    found.weight = -1; /* an alert is better evidence */
    kafka_finding *finding =
        kafka_report(&found, "Certificate of %s is probably rejected by the client", found.subject.broker->label);
    kafka_set_evidence(finding,
                       "The client closes %" PRIu64 " connections after the broker's handshake, and never sends a "
                       "request. A health check would do the same.",
                       run->count);
    if (run->amount > 0)
        kafka_set_severity(finding, KAFKA_NOTE);
}

static void
judge(void *entry)
{
    const attempts *known = entry;

    if (known->unanswered.count > 0)
        judge_unanswered(&known->unanswered);
    if (known->aborted.count >= MIN_ATTEMPTS && !known->has_succeeded)
        judge_aborted(&known->aborted);
}

static void
on_capture_end(const kafka_event *event _U_)
{
    kafka_table_conclude(&handshakes);
}

const kafka_analyzer kafka_tls_analyzer = {
    .causes = KAFKA_CAUSES(&plaintext_on_tls, &tls_on_plaintext, &untrusted),
    .on_end = on_end,
    .on_capture_end = on_capture_end,
};
