/* tls.c
 * A client and a listener disagree about whether to use TLS
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"
#include "diagnosis/model/handshakes.h"

#define MIN_ATTEMPTS 2 /* unless the port is known to be plaintext: one close could be a restart or a limit */

static kafka_cause tls_on_plaintext = {
    .on_wire = "The broker closes the connection without answering the ClientHello. This is reported if it repeats, or "
               "if the port answers plaintext requests",
    .name = "tls_on_plaintext",
    .title = "TLS client on a plaintext listener",
    .severity = KAFKA_ERROR,
    .advice = "Check that bootstrap.servers and advertised.listeners have the port of the TLS listener; on a plaintext "
              "one, the broker logs an InvalidReceiveException with a size of about 369 million. If the port is right, "
              "check the connection limits, and connect by host name: routers and hosted services need it for SNI.",
    .explains = KAFKA_NO_SERVICE,
};

static const char known_plaintext_advice[] =
    "Use the port of the TLS listener in bootstrap.servers and advertised.listeners, or enable TLS on this one. At "
    "present, this port works only with security.protocol PLAINTEXT or SASL_PLAINTEXT, which exposes records and "
    "passwords to the network.";

static kafka_cause plaintext_on_tls = {
    .on_wire = "A TLS alert answers a plaintext request",
    .name = "plaintext_on_tls",
    .title = "Plaintext client on a TLS listener",
    .severity = KAFKA_ERROR,
    .advice = "Set the client's security.protocol to SSL or SASL_SSL. If it is meant to use another listener, check "
              "the port in bootstrap.servers and advertised.listeners.",
    .explains = KAFKA_NO_SERVICE,
};

static void judge(void *entry);

static kafka_table ignored = KAFKA_TABLE_OF(kafka_run, "TLS clients", .conclude = judge); /* by host and listener */
static kafka_table tls_listeners = KAFKA_TABLE_OF(bool, "endpoints", .lifetime = KAFKA_LASTING);

static void
on_end(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    const kafka_tls_state *tls = &connection->tls;
    bool is_encrypted = tls->is_used && connection->messages == 0 && connection->from_broker->last_data.frame != 0;

    if (connection->is_proxy_header_refused) /* the listener has not got as far as the ClientHello */
        return;
    if (tls->has_server_hello || is_encrypted)
        kafka_table_add(&tls_listeners, (kafka_key){ .first = kafka_broker_of(connection) });
    if (kafka_end_of_handshake(connection) == KAFKA_HANDSHAKE_IGNORED) {
        kafka_run *run = kafka_table_get(&ignored, (kafka_key){ connection->host, connection->broker, 0 });
        kafka_extend_run(run, connection, connection->closed);
    } else if (tls->broker.alert.frame != 0 && tls->begins_with_size) {
        kafka_occurrence found = kafka_occurrence_at(event, &plaintext_on_tls);
        found.subject.broker = kafka_broker_of(connection);
        found.when = tls->broker.alert;
        kafka_add_evidence(&found, "The broker answers the first request with a TLS alert in frame %u.",
                           found.when.frame);
        kafka_report(&found, KAFKA_SAYS_CLIENT, "TLS is required on %s, but %s sends plaintext",
                     connection->broker->label, found.subject.client->label);
    }
}

static void
judge(void *entry)
{
    const kafka_run *run = entry;
    const kafka_broker *broker = run->last_connection.broker;

    if (kafka_table_find(&tls_listeners, (kafka_key){ .first = broker }) || kafka_went_down(broker, run->last.frame) ||
        (run->count < MIN_ATTEMPTS && !broker->has_responded))
        return;

    kafka_occurrence found = kafka_occurrence_of_run(run, &tls_on_plaintext);
    found.subject.broker = broker;
    if (broker->has_responded)
        found.advice = known_plaintext_advice;
    kafka_add_evidence(
        &found, "The broker closes at least %" PRIu64 " connection%s after the ClientHello, without sending a byte. %s",
        run->count, KAFKA_PLURAL(run->count),
        broker->has_responded ? "It answers plaintext requests on this port."
                              : "A connection limit, or a proxy without a backend, would look the same.");
    kafka_report(&found, KAFKA_SAYS_CLIENT, "%s starts a TLS handshake, but %s is %sa plaintext listener",
                 found.subject.client->label, broker->label, broker->has_responded ? "" : "probably ");
}

const kafka_analyzer kafka_tls_analyzer = {
    .causes = KAFKA_CAUSES(&plaintext_on_tls, &tls_on_plaintext),
    .on_end = on_end,
    .concluded = KAFKA_TABLES(&ignored),
};
