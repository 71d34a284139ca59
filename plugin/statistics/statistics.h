/* statistics.h
 * The statistics of the dissector
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATISTICS_STATISTICS_H
#define KAFKA_STATISTICS_STATISTICS_H

#include <epan/tap.h>

#include "wireshark/needs.h"

/** Starts a statistic. `argument` is that of -z, and `rest` is what follows the name in it. */
typedef void kafka_statistic_start(const char *argument, const char *rest);

/** A statistic of tshark that prints its own output. Wireshark's tables and windows have other interfaces. */
typedef struct {
    const char *name; /* such as "kafka,records" */
    kafka_statistic_start *start;
    bool reads_options; /* `start` checks what follows the name. Otherwise, a filter or an option is refused. */
    unsigned needs;     /* a set of kafka_need */
} kafka_statistic;

/** Offers a statistic to tshark's option -z. The struct must last as long as the program. */
void kafka_register_statistic(const kafka_statistic *statistic);

/** Ends tshark because of an invalid argument of -z, as its own statistics do. For all that print lines. */
WS_NORETURN void kafka_refuse_statistic(const char *argument, const char *reason);

/** Registers a tap listener, or refuses the statistic. The filter is what follows the first comma in `rest`. */
void kafka_listen(const char *argument, const char *rest, const char *tap, void *data, unsigned flags,
                  tap_packet_cb packet, tap_draw_cb draw);

/** Sets the bool `matches`. A second listener has the filter, so that the first also gets what does not match. */
tap_packet_status kafka_note_match(void *matches, packet_info *pinfo, epan_dissect_t *edt, const void *tapped,
                                   tap_flags_t flags);

/*
 * Each of these is called once, and is defined in the file that it is named after.
 */

/** Filters for all messages of a packet's connection, client, group, transaction and producer. */
void kafka_register_conversation_filters(void);

/** Statistics -> Kafka, and -z kafka,tree. */
void kafka_register_counts(void);

/** -z kafka,exchanges */
void kafka_register_exchanges(void);

/**
 * Export Objects. Files are named TOPIC-PARTITION-OFFSET.json, or .xml, .avro, .txt or .bin, depending on the value.
 * Records in a request have no offset yet: TOPIC-PARTITION-frameFRAME-INDEX.json. Wireshark numbers files of the same
 * name, as of a record that was fetched twice.
 */
void kafka_register_export_objects(void);

/** The flow type, and -z flow,kafka. */
void kafka_register_flow_graph(void);

/** Follow Stream, and -z follow,kafka. */
void kafka_register_follow_stream(void);

/** Tools -> Follow Kafka Stream, where the Follow menu lists no plugins. */
void kafka_register_follow_window(void);

/** -z kafka,srt: a table with a row for each API, one for requests without a response, then one for each API. */
void kafka_register_response_times(void);

/** -z kafka,switch */
void kafka_register_switches(void);

/** Registers the switches, and the following statistics under their names. */
void kafka_register_line_statistics(void);

kafka_statistic_start kafka_start_byte_lines, kafka_start_connection_lines, kafka_start_effect_lines,
    kafka_start_item_lines, kafka_start_layout_lines, kafka_start_list_lines, kafka_start_lookahead,
    kafka_start_message_lines, kafka_start_opening_lines, kafka_start_outline_lines, kafka_start_record_lines,
    kafka_start_selectors, kafka_start_topic_id_lines, kafka_start_tls_reason_lines, kafka_start_transport_summary,
    kafka_start_wire_lines;

/** If the rest of an argument of -z begins with `prefix`, skips that and returns true. */
bool kafka_take_prefix(const char **rest, const char *prefix);

#endif
