/* tls_failure.c
 * A TLS handshake fails, other than by the client's rejection of a certificate
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"
#include "diagnosis/model/handshakes.h"

#define MIN_ATTEMPTS    2            /* without a readable alert, one close could be a restart */
#define MAX_BACKOFF     KAFKA_MINUTE /* a later close could be another restart */
#define MIN_CERTIFICATE 200    /* bytes of a record with a certificate; with an empty list and Finished, it has 98 */
#define SSL_3           0x0300 /* offered by HAProxy's ssl-hello-chk, which takes an alert for health */
#define TLS_1_3         0x0304

static kafka_cause failed = {
    .on_wire = "A handshake fails with an alert that no other cause explains, or the broker repeatedly answers a "
               "handshake and then ends it",
    .name = "tls_handshake_failed",
    .title = "TLS handshake fails",
    .severity = KAFKA_ERROR,
    .advice = "The broker logs the reason with \"Failed authentication\". Compare the TLS versions "
              "(ssl.enabled.protocols; librdkafka: OpenSSL's configuration) and ssl.cipher.suites of both sides, and "
              "check that the listener's key store has a private key.",
    .explains = KAFKA_UNREACHABLE,
    .is_of_handshake = true,
};

static const char version_advice[] =
    "Compare the TLS versions of both sides (ssl.enabled.protocols; librdkafka: OpenSSL's configuration), and upgrade "
    "the one with the older version. Versions before TLS 1.2 are insecure.";
static const char name_advice[] = "The listener, or a router in front of it, selects the server by the host name in "
                                  "the ClientHello (SNI). Connect with a name that it serves.";
static const char certificate_advice[] =
    "The broker logs the reason with \"Failed authentication\". With ssl.client.auth=required, the client needs a "
    "valid certificate in ssl.keystore.location (librdkafka: ssl.certificate.location), from a CA in the listener's "
    "trust store.";

/* The handshakes of a host that a listener has dropped. */
typedef struct {
    kafka_run closes;
    uint64_t overlapping_closes; /* of connections that were opened before the previous close */
    const char *hint;            /* for the last one */
    bool has_alert;
} attempts;

static void judge(void *entry);

static kafka_table dropped = KAFKA_TABLE_OF(attempts, "TLS clients", .conclude = judge);

static const char *
version_name(uint16_t version)
{
    static const char *const names[] = { "SSL 3.0", "TLS 1.0", "TLS 1.1", "TLS 1.2", "TLS 1.3" };

    return version >= SSL_3 && version <= TLS_1_3 ? names[version - SSL_3] : "an unknown version";
}

static const char *
advice_for(int16_t alert, const kafka_handshake *content, bool is_from_broker)
{
    if (alert == KAFKA_ALERT_PROTOCOL_VERSION)
        return version_advice;
    if (alert == KAFKA_ALERT_UNRECOGNIZED_NAME)
        return name_advice;
    if (is_from_broker && (content->has_certificate_request || kafka_is_certificate_alert(alert)))
        return certificate_advice;
    return failed.advice;
}

static void
report_alert(const kafka_event *event, bool is_from_broker)
{
    const kafka_connection *connection = event->connection;
    const kafka_tls_side *side = is_from_broker ? &connection->tls.broker : &connection->tls.client;
    kafka_handshake content = kafka_handshake_of(connection);
    kafka_occurrence found = kafka_occurrence_at(event, &failed);
    const char *sender = is_from_broker ? "broker" : "client", *alert = kafka_alert_name(side->alert_code);

    if (content.offered_version == SSL_3)
        return;
    found.subject.client = kafka_client_of(connection->host, NULL); /* Only some attempts get as far as a request. */
    found.subject.broker = kafka_broker_of(connection);
    found.when = side->alert;
    found.advice = advice_for(side->alert_code, &content, is_from_broker);
    kafka_add_evidence(&found, "The client offers up to %s%s%s%s%s%s%s. The alert is in frame %u.",
                       version_name(content.offered_version), content.server_name ? " for " : "",
                       content.server_name ? content.server_name : "", content.version ? ", the broker selects " : "",
                       content.version ? version_name(content.version) : "",
                       content.of_client.names ? ", and the client's certificate is for " : "",
                       content.of_client.names ? content.of_client.names : "", found.when.frame);
    kafka_report(&found, KAFKA_SAYS_CLIENT, "The TLS handshake of %s with %s fails: the %s sends the alert %s",
                 found.subject.client->label, found.subject.broker->label, sender, alert);
}

static const char *
hint_for(const kafka_connection *connection)
{
    kafka_handshake content = kafka_handshake_of(connection);

    if (content.version != TLS_1_3 || !connection->tls.is_finished)
        return content.of_client.is_empty ? "The client has sent an empty list of certificates." : NULL;
    if (connection->tls.first_encrypted < MIN_CERTIFICATE)
        return "The client's reply is too short to contain a certificate, so the listener probably requires one.";
    return "The client's reply is long enough for a certificate, which the listener probably does not accept.";
}

static bool
has_failed(const attempts *known)
{
    return known->closes.count - known->overlapping_closes >= MIN_ATTEMPTS;
}

static void
on_end(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    const kafka_tls_state *tls = &connection->tls;
    kafka_handshake_end end = kafka_end_of_handshake(connection);

    if (connection->is_proxy_header_refused) /* the listener has not got as far as the ClientHello */
        return;
    if (end == KAFKA_HANDSHAKE_REFUSED) {
        report_alert(event, true);
    } else if (end == KAFKA_HANDSHAKE_REJECTED) {
        if (tls->client.alert_code != KAFKA_ENCRYPTED_ALERT && !kafka_is_certificate_alert(tls->client.alert_code))
            report_alert(event, false);
    } else if (end == KAFKA_HANDSHAKE_DROPPED) {
        attempts *known = kafka_table_get(&dropped, (kafka_key){ connection->host, connection->broker, 0 });
        if (!has_failed(known) && connection->closed.ns - known->closes.last.ns > MAX_BACKOFF)
            *known = (attempts){ 0 };
        /* A restart ends the handshakes that are under way; a failure also ends the next one. */
        if (known->closes.count > 0 && connection->opened.frame != 0 &&
            connection->opened.frame < known->closes.last.frame)
            known->overlapping_closes++;
        known->has_alert = tls->broker.alert.frame != 0;
        known->hint = hint_for(connection);
        kafka_extend_run(&known->closes, connection, known->has_alert ? tls->broker.alert : connection->closed);
    }
}

static void
judge(void *entry)
{
    const attempts *known = entry;
    const kafka_run *run = &known->closes;

    if (!has_failed(known))
        return;

    kafka_occurrence found = kafka_occurrence_of_run(run, &failed);
    found.subject.broker = run->last_connection.broker;
    found.weight = -1; /* a readable alert is better evidence */
    if (known->hint)
        found.advice = certificate_advice;
    kafka_add_evidence(
        &found, "The broker ends at least %" PRIu64 " connections during the handshake, the last one %s.%s%s",
        run->count, known->has_alert ? "with an encrypted record that has the size of an alert" : "without an alert",
        known->hint ? " " : "", known->hint ? known->hint : "");
    kafka_report(&found, KAFKA_SAYS_CLIENT, "The TLS handshake of %s with %s fails: the broker ends it",
                 found.subject.client->label, found.subject.broker->label);
}

const kafka_analyzer kafka_tls_failure_analyzer = {
    .causes = KAFKA_CAUSES(&failed),
    .on_end = on_end,
    .concluded = KAFKA_TABLES(&dropped),
};
