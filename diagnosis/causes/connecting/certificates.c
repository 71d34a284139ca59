/* certificates.c
 * One side of a TLS handshake does not accept the certificate of the other
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"
#include "diagnosis/model/handshakes.h"

/*
 * A certificate's dates or names are a cause only if its receiver ends the handshake: the capture's clock may be wrong,
 * and a client need not verify names. Alerts say little, since Java sends certificate_unknown for most faults.
 */

#define MIN_ATTEMPTS 2 /* without an alert, one abandoned handshake could be a restart of the client */

static kafka_cause expired = {
    .on_wire = "A broker's or a client's certificate is rejected, and has expired or is not valid yet",
    .name = "expired_certificate",
    .title = "Certificate has expired or is not yet valid",
    .severity = KAFKA_ERROR,
    .advice = "Renew the certificate if it has expired, and check the dates of its CAs and the clocks of both hosts. A "
              "broker loads a new key store without a restart after kafka-configs.sh --bootstrap-server HOST:PORT "
              "--alter --entity-type brokers --entity-name BROKER_ID --add-config "
              "listener.name.LISTENER.ssl.keystore.location=FILE (the listener's name in lower case).",
    .explains = KAFKA_UNREACHABLE,
    .is_of_handshake = true,
};

static kafka_cause name_mismatch = {
    .on_wire = "The client rejects a certificate that does not match the host name or IP address that it used",
    .name = "certificate_name_mismatch",
    .title = "Certificate is for another host",
    .severity = KAFKA_ERROR,
    .advice = "Add the host to the certificate's subject alternative names, or use one of its names in "
              "bootstrap.servers and advertised.listeners. Turning off ssl.endpoint.identification.algorithm would "
              "let anyone with a certificate from a trusted CA pose as the broker.",
    .explains = KAFKA_UNREACHABLE,
};

static kafka_cause missing = {
    .on_wire = "The client answers a CertificateRequest with an empty list, and the broker sends an alert",
    .name = "client_certificate_missing",
    .title = "Listener requires a client certificate",
    .severity = KAFKA_ERROR,
    .advice = "Set the client's ssl.keystore.location (librdkafka: ssl.certificate.location and ssl.key.location). If "
              "it is set, check the issuer: Java sends no certificate from a CA that the broker does not list. If the "
              "client should not need one, check the listener's ssl.client.auth.",
    .explains = KAFKA_UNREACHABLE,
    .is_of_handshake = true,
};

static kafka_cause untrusted = {
    .on_wire = "The client sends an alert or disconnects after it has received the broker's certificate",
    .name = "untrusted_certificate",
    .title = "Client rejects the broker's certificate",
    .severity = KAFKA_ERROR,
    .advice = "Check that the broker's CA is in ssl.truststore.location (librdkafka: ssl.ca.location), that this "
              "broker's certificate has not expired, and that its subject alternative names include the host that the "
              "client connects to.",
    .explains = KAFKA_UNREACHABLE,
};

/* The end of a handshake, which may stand for several. */
typedef struct {
    kafka_occurrence where;
    kafka_handshake content;
    kafka_side by;
    int16_t alert; /* KAFKA_ENCRYPTED_ALERT: no readable one */
} rejection;

/* What has become of the handshakes of a host with a listener. */
typedef struct {
    kafka_run abandoned;
    uint64_t finished;       /* how many of these the client has finished before its close */
    kafka_handshake content; /* of the last abandoned one */
    bool has_succeeded;
} attempts;

static void judge(void *entry);

static kafka_table clients = KAFKA_TABLE_OF(attempts, "TLS clients", .conclude = judge);

static kafka_label
date_of(int64_t seconds)
{
    GDateTime *moment = g_date_time_new_from_unix_utc(seconds);
    kafka_label written = { "an invalid date" };

    if (moment) {
        char *text = g_date_time_format(moment, "%Y-%m-%d %H:%M:%S UTC");
        g_strlcpy(written.text, text, sizeof written.text);
        g_free(text);
        g_date_time_unref(moment);
    }
    return written;
}

static kafka_label
reaction_in(const rejection *seen)
{
    kafka_label written;

    if (seen->alert == KAFKA_ENCRYPTED_ALERT)
        snprintf(written.text, sizeof written.text, "The client ends the handshake in frame %u.",
                 seen->where.when.frame);
    else
        snprintf(written.text, sizeof written.text, "The %s sends the alert %s in frame %u.",
                 seen->by == KAFKA_CLIENT ? "client" : "broker", kafka_alert_name(seen->alert), seen->where.when.frame);
    return written;
}

static bool
is_unspecific(int16_t alert)
{
    return alert == KAFKA_ENCRYPTED_ALERT || alert == KAFKA_ALERT_BAD_CERTIFICATE ||
           alert == KAFKA_ALERT_CERTIFICATE_UNKNOWN;
}

static bool
report_validity(const rejection *seen)
{
    const kafka_presented *certificate = seen->by == KAFKA_CLIENT ? &seen->content.of_broker : &seen->content.of_client;
    int64_t now = kafka_timestamp_of(seen->where.when) / KAFKA_SECOND;
    bool is_over = now > certificate->not_after;
    bool is_outside = certificate->has_validity && (is_over || now < certificate->not_before);

    if (seen->alert != KAFKA_ALERT_CERTIFICATE_EXPIRED && !(is_outside && is_unspecific(seen->alert)))
        return false;

    kafka_occurrence found = seen->where;
    const char *owner = seen->by == KAFKA_CLIENT ? found.subject.broker->label : found.subject.client->host;
    unsigned stated = seen->by == KAFKA_CLIENT ? KAFKA_SAYS_NONE : KAFKA_SAYS_HOST;
    found.cause = &expired;
    found.weight += is_outside;
    if (certificate->has_validity)
        kafka_add_evidence(
            &found, "%s The certificate for %s is valid from %s to %s, and the time is %s.%s", reaction_in(seen).text,
            certificate->names ? certificate->names : "no name", date_of(certificate->not_before).text,
            date_of(certificate->not_after).text, date_of(now).text,
            is_outside ? "" : " That is within this period, so a CA's certificate has expired, or a clock is wrong.");
    else
        kafka_add_evidence(&found, "%s The certificate is encrypted or was not captured.", reaction_in(seen).text);
    if (is_outside)
        kafka_report(&found, stated, "The certificate of %s %s %s", owner,
                     is_over ? "expired on" : "is not valid until",
                     date_of(is_over ? certificate->not_after : certificate->not_before).text);
    else
        kafka_report(&found, stated, "The certificate of %s is rejected as expired", owner);
    return true;
}

static void
report_name(const rejection *seen)
{
    const kafka_handshake *content = &seen->content;
    kafka_occurrence found = seen->where;
    bool is_certain = content->server_name && seen->alert != KAFKA_ENCRYPTED_ALERT;

    if (!content->missing_name || !is_unspecific(seen->alert))
        return;
    found.cause = &name_mismatch;
    kafka_add_evidence(&found, "The ClientHello %s %s, but the certificate is for %s. %s",
                       content->server_name ? "asks for" : "has no server name and goes to", content->missing_name,
                       content->of_broker.names ? content->of_broker.names : "no name", reaction_in(seen).text);
    kafka_report(&found, KAFKA_SAYS_NONE, "The certificate of %s is %snot valid for %s", found.subject.broker->label,
                 is_certain ? "" : "probably ", content->missing_name);
}

/* A listener with ssl.client.auth=requested goes on after an empty list. */
static void
report_missing(const rejection *seen)
{
    kafka_occurrence found = seen->where;

    found.cause = &missing;
    kafka_add_evidence(&found, "%s%s",
                       seen->content.of_client.is_empty
                           ? "The client answers the CertificateRequest with an empty list of certificates. "
                           : "",
                       reaction_in(seen).text);
    kafka_report(&found, KAFKA_SAYS_HOST, "A client certificate is required on %s, but %s sends none",
                 found.subject.broker->label, found.subject.client->host);
}

static void
report_untrusted(const rejection *seen)
{
    bool is_readable = seen->alert != KAFKA_ENCRYPTED_ALERT;
    kafka_occurrence found = seen->where;
    if (is_readable)
        kafka_add_evidence(&found, "%s%s", reaction_in(seen).text,
                           seen->alert == KAFKA_ALERT_DECRYPT_ERROR
                               ? " The client cannot verify a signature, as with an older CA of the same name."
                               : "");
    else
        kafka_add_evidence(
            &found,
            "Instead of finishing the TLS 1.3 handshake, the client sends an encrypted record that has the size of an "
            "alert in frame %u. The alert could also be about another part of the handshake.",
            seen->where.when.frame);
    kafka_report(&found, KAFKA_SAYS_CLIENT, "%s %srejects the certificate of %s", found.subject.client->label,
                 is_readable ? "" : "probably ", found.subject.broker->label);
}

static void
on_alert(const kafka_event *event, kafka_side by)
{
    const kafka_connection *connection = event->connection;
    const kafka_tls_side *side = by == KAFKA_CLIENT ? &connection->tls.client : &connection->tls.broker;
    rejection seen = { kafka_occurrence_at(event, &untrusted), kafka_handshake_of(connection), by, side->alert_code };

    seen.where.subject.client =
        kafka_client_of(connection->host, NULL); /* Only some attempts get as far as a request. */
    seen.where.subject.broker = kafka_broker_of(connection);
    seen.where.when = side->alert;
    if (by == KAFKA_BROKER) {
        if (seen.content.of_client.is_empty || seen.alert == KAFKA_ALERT_CERTIFICATE_REQUIRED)
            report_missing(&seen);
        else
            report_validity(&seen);
    } else if (kafka_is_certificate_alert(seen.alert) || seen.alert == KAFKA_ENCRYPTED_ALERT) {
        if (!report_validity(&seen))
            report_name(&seen);
        report_untrusted(&seen);
    }
}

static void
on_end(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    kafka_handshake_end end = kafka_end_of_handshake(connection);

    if (end == KAFKA_HANDSHAKE_REJECTED || end == KAFKA_HANDSHAKE_REFUSED)
        on_alert(event, end == KAFKA_HANDSHAKE_REJECTED ? KAFKA_CLIENT : KAFKA_BROKER);
    if (end != KAFKA_HANDSHAKE_SUCCEEDED && end != KAFKA_HANDSHAKE_ABANDONED)
        return;

    attempts *known = kafka_table_get(&clients, (kafka_key){ connection->host, connection->broker, 0 });
    if (end == KAFKA_HANDSHAKE_SUCCEEDED)
        known->has_succeeded = true;
    if (end == KAFKA_HANDSHAKE_ABANDONED) {
        kafka_extend_run(&known->abandoned, connection, connection->closed);
        if (connection->tls.is_finished)
            known->finished++;
        known->content = kafka_handshake_of(connection);
    }
}

/*
 * Some TLS libraries close without an alert, and Node.js verifies the certificate only after the handshake. A health
 * check also closes then, but it connects by address, and does not look at the certificate.
 */
static void
judge(void *entry)
{
    const attempts *known = entry;
    const kafka_run *run = &known->abandoned;

    if (run->count < MIN_ATTEMPTS || known->has_succeeded)
        return;

    rejection seen = { kafka_occurrence_of_run(run, &untrusted), known->content, KAFKA_CLIENT, KAFKA_ENCRYPTED_ALERT };
    seen.where.subject.broker = run->last_connection.broker;
    seen.where.weight = -1; /* an alert is better evidence */
    if ((known->finished == 0 || known->content.server_name) && !report_validity(&seen))
        report_name(&seen);

    if (known->finished > 0)
        kafka_rate(&seen.where, KAFKA_NOTE);
    kafka_add_evidence(&seen.where,
                       "The client closes at least %" PRIu64
                       " connections after the broker's handshake, without sending a request on them. A health check "
                       "would do the same.",
                       run->count);
    kafka_report(&seen.where, KAFKA_SAYS_CLIENT, "%s probably rejects the certificate of %s",
                 seen.where.subject.client->label, seen.where.subject.broker->label);
}

const kafka_analyzer kafka_certificates_analyzer = {
    .causes = KAFKA_CAUSES(&expired, &name_mismatch, &missing, &untrusted),
    .on_end = on_end,
    .concluded = KAFKA_TABLES(&clients),
};
