/* presentation.h
 * Where a cause stands in the manual, and which chart shows it in a report
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_CORE_PRESENTATION_H
#define KAFKA_DIAGNOSIS_CORE_PRESENTATION_H

/** The folders of analyzers. Each in causes/ has a table in the manual. */
typedef enum {
    KAFKA_AREA_HARM,
    KAFKA_AREA_CONNECTING,
    KAFKA_AREA_NETWORK,
    KAFKA_AREA_PRODUCING,
    KAFKA_AREA_CONSUMING,
    KAFKA_AREA_WAITING,
    KAFKA_AREA_NODES,
    KAFKA_AREA_BROKERS,
    KAFKA_AREA_CAPTURE
} kafka_area;

/** The charts of python/kafkashark_report/finding_charts.py. */
typedef enum {
    KAFKA_CHART_REQUESTS, /* of the finding's subject, if it has one */
    KAFKA_CHART_LAG,
    KAFKA_CHART_REBALANCES,
    KAFKA_CHART_ERRORS,
    KAFKA_CHART_RESPONSES, /* by broker */
    KAFKA_CHART_WAITS,     /* the longest response times */
    KAFKA_CHART_MEMBERS,   /* the requests of a group, by client */
    KAFKA_CHART_RECORDS,   /* by client */
    KAFKA_CHART_LOAD       /* records by broker */
} kafka_chart;

#endif
