/* other_address.c
 * Connections fail while the same name has another address that works: a part of advertised.c
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "advertised_parts.h"

#include "diagnosis/model/host_names.h"
#include "diagnosis/harm/harm.h"

#define MIN_STALE (15 * KAFKA_SECOND) /* from the new DNS answer to the last attempt at the old address */
#define JVM_CACHE (30 * KAFKA_SECOND) /* networkaddress.cache.ttl by default */

/* The Java client resolves the name again after a failure (ClusterConnectionStates), but through the JVM's cache. */
kafka_cause kafka_stale_address = {
    .on_wire = "The client keeps trying an old address, although DNS returns a new one that works",
    .chart = KAFKA_CHART_RESPONSES,
    .name = "stale_address",
    .title = "Client keeps a broker's old address",
    .severity = KAFKA_NOTE,
    .advice =
        "Shorten the client's DNS cache, unless the old address is in its configuration. The Java client resolves the "
        "name again after a failure, but the JVM caches addresses for networkaddress.cache.ttl seconds: 30 by default, "
        "and forever if it is negative, or unset under a security manager. Set it in java.security. In librdkafka, see "
        "broker.address.ttl. A restart clears the cache, but a producer loses the records that it could not send.",
    .explains = KAFKA_UNREACHABLE,
};

#define IP_VERSION_ADVICE(version, setting)                                          \
    "Repair the " version " route or firewall rule, or remove the brokers' " version \
    " addresses from DNS. Until then, an attempt over " version                      \
    " can wait for socket.connection.setup.timeout.ms. To avoid it, set " setting "."

#define REFUSED_VERSION_ADVICE(version)                                                                    \
    "Let the broker, or the proxy in front of it, accept " version " on this port, or remove its " version \
    " address from DNS and from bootstrap.servers."

kafka_label
kafka_describe_attempts(const kafka_failed_attempts *attempts)
{
    uint64_t refused = attempts->refused;
    uint64_t ignored = attempts->run.count - refused;
    kafka_label written;

    if (ignored == 0)
        snprintf(written.text, sizeof written.text, "at least %" PRIu64 " refused", refused);
    else if (refused == 0)
        snprintf(written.text, sizeof written.text, "at least %" PRIu64 " without an answer", ignored);
    else
        snprintf(written.text, sizeof written.text, "at least %" PRIu64 " refused and %" PRIu64 " without an answer",
                 refused, ignored);
    return written;
}

/* A cache that expires in the usual time is no fault, once the client has stopped dialing. */
bool
kafka_report_stale_address(kafka_occurrence found, const kafka_failed_attempts *attempts)
{
    const kafka_broker *endpoint = found.subject.broker;
    kafka_move move = kafka_move_from(endpoint);
    int64_t stale = attempts->run.last.ns - MAX(move.when.ns, attempts->run.first.ns);
    bool is_still_dialing = kafka_now.ns - attempts->run.last.ns < MIN_STALE;

    if (!move.endpoint || stale < (is_still_dialing ? MIN_STALE : JVM_CACHE))
        return false;
    found.cause = &kafka_stale_address;
    kafka_add_evidence(
        &found,
        "From frame %u on, DNS answers with the new address, and a broker responds there. %.0f s later, the host "
        "still dials the old address. Failed attempts: %s.",
        move.when.frame, kafka_seconds(attempts->run.last.ns - move.when.ns), kafka_describe_attempts(attempts).text);
    kafka_report(&found, KAFKA_SAYS_CLIENT, "%s keeps dialing %s, although %s has moved to %s",
                 found.subject.client->label, endpoint->label, move.name->host, move.endpoint->host);
    return true;
}

static void
report_refused_version(kafka_occurrence found, const kafka_failed_attempts *attempts)
{
    const kafka_broker *endpoint = found.subject.broker;
    bool is_ipv6 = kafka_is_ipv6(endpoint->host);
    const char *failing = is_ipv6 ? "IPv6" : "IPv4", *working = is_ipv6 ? "IPv4" : "IPv6";
    const char *other = kafka_probable_other_address(attempts->run.last_connection.host, endpoint);

    found.advice = is_ipv6 ? REFUSED_VERSION_ADVICE("IPv6") : REFUSED_VERSION_ADVICE("IPv4");
    if (other)
        kafka_add_evidence(&found,
                           "Failed attempts: %s. Soon after most of them, %s connects to this port over %s, so it is "
                           "probably the same host.",
                           kafka_describe_attempts(attempts).text, other, working);
    else
        kafka_add_evidence(&found, "Failed attempts: %s. The capture does not show that this host can use %s instead.",
                           kafka_describe_attempts(attempts).text, working);
    kafka_report(&found, KAFKA_SAYS_CLIENT, "%s is refused by %s over %s, while %s works on that port",
                 found.subject.client->label, endpoint->label, failing, working);
}

/* After a refusal, a client goes on to the next address at once, which DNS or the loopback address may prove. */
void
kafka_report_ip_version(kafka_occurrence found, const kafka_failed_attempts *attempts)
{
    const kafka_broker *endpoint = found.subject.broker;
    bool is_ipv6 = kafka_is_ipv6(endpoint->host);
    const char *failing = is_ipv6 ? "IPv6" : "IPv4", *working = is_ipv6 ? "IPv4" : "IPv6";
    kafka_sighting fallback = kafka_fallback_from(endpoint, attempts->run.first.frame);
    uint64_t ignored = attempts->run.count - attempts->refused;
    char end[800] = "";

    if (ignored == 0) {
        if (fallback.when.frame == 0 && !kafka_is_loopback(endpoint))
            report_refused_version(found, attempts);
        return;
    }
    if (fallback.when.frame != 0) {
        snprintf(end, sizeof end, " After %.1f s, %s reaches the same name at %s, in frame %u.",
                 kafka_cite_duration(&found, found.since, fallback), fallback.connection.client->label,
                 fallback.connection.broker->label, fallback.when.frame);
        found.cited_client = fallback.connection.client;
    }
    found.advice = is_ipv6 ? IP_VERSION_ADVICE("IPv6", "broker.address.family=v4 in librdkafka, or "
                                                       "-Djava.net.preferIPv4Stack=true in Java")
                           : IP_VERSION_ADVICE("IPv4", "broker.address.family=v6 in librdkafka, or "
                                                       "-Djava.net.preferIPv6Addresses=true in Java");
    kafka_add_evidence(&found, "Failed attempts: %s.%s", kafka_describe_attempts(attempts).text, end);
    kafka_report(&found, KAFKA_SAYS_CLIENT, "%s gets no answer from %s over %s, while %s works",
                 found.subject.client->label, endpoint->label, failing, working);
}
