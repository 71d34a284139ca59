/* not_a_broker.c
 * A client's address for Kafka is that of a web server, a controller or something else
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"

static kafka_cause not_a_broker = {
    .on_wire = "An HTTP server or a KRaft controller answers ApiVersions, or the answers are repeatedly in another "
               "protocol. This is detected on any port",
    .name = "not_a_broker",
    .title = "Address is not that of a broker",
    .severity = KAFKA_NOTE,
    .advice = "Check the host and port in bootstrap.servers and advertised.listeners, and that security.protocol fits "
              "that listener. If it is a load balancer, check that it forwards TCP and has a healthy backend.",
    .explains = KAFKA_NO_SERVICE | KAFKA_WAITING,
};

static const char http_advice[] =
    "Kafka's protocol is not HTTP, so it cannot pass an HTTP ingress, a REST proxy or a load balancer in HTTP mode. "
    "Use a broker's listener in bootstrap.servers and advertised.listeners, or forward plain TCP to the brokers, with "
    "an address or port for each that it advertises.";

static const char controller_advice[] =
    "In bootstrap.servers and the brokers' advertised.listeners, use a listener of the brokers, usually on port 9092, "
    "instead of one in controller.listener.names. Controllers serve no producers or consumers; admin tools reach them "
    "with --bootstrap-controller.";

static void
on_setback(const kafka_event *event)
{
    const kafka_failure *setback = event->setback;

    if (event->episode->goal.kind != KAFKA_GOAL_BOOTSTRAP)
        return;

    kafka_occurrence found = kafka_occurrence_of_habit(setback, &not_a_broker);
    const char *server = setback->subject.broker->label, *what = "where no broker answers it";
    const char *end = setback->has_ceiling ? "On another connection, the client does reach a broker."
                                           : "The client is not seen to get the cluster's metadata.";

    if (found.since.connection.broker == setback->subject.broker && setback->habit != KAFKA_GREETING_CONTROLLER)
        found.subject.broker = setback->subject.broker; /* otherwise it stands for all of the client's addresses */
    if (setback->habit == KAFKA_GREETING_HTTP) {
        what = "which is an HTTP server";
        found.advice = http_advice;
        kafka_add_evidence(&found, "In frame %u, %s answers the client's ApiVersions request with \"%s\". %s",
                           found.when.frame, server, setback->detail, end);
    } else if (setback->habit == KAFKA_GREETING_CONTROLLER) {
        what = "which is the port of a KRaft controller";
        found.advice = controller_advice;
        kafka_add_evidence(
            &found, "The ApiVersions response of %s in frame %u offers Vote, but not Metadata. The client %s. %s",
            server, found.when.frame, setback->detail, end);
    } else {
        kafka_add_evidence(&found, "The client sends ApiVersions, and %s %s in frame %u. %s", server, setback->detail,
                           found.when.frame, end);
    }
    kafka_report(&found, KAFKA_SAYS_CLIENT, "%s looks for a broker at %s, %s", found.subject.client->label, server,
                 what);
}

const kafka_analyzer kafka_not_a_broker_analyzer = {
    .causes = KAFKA_CAUSES(&not_a_broker),
    .on_setback = on_setback,
};
