/* statistics.h
 * The statistics of the dissector
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATISTICS_STATISTICS_H
#define KAFKA_STATISTICS_STATISTICS_H

/** Ends tshark because of an invalid argument of -z, as its own statistics do. For all that print lines. */
void kafka_refuse_statistic(const char *argument, const char *reason);

/*
 * Each of these is called once, and is defined in the file that it is named after.
 */

/** -z kafka,connections */
void kafka_register_connection_lines(void);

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

/** -z kafka,items */
void kafka_register_item_lines(void);

/** -z kafka,messages */
void kafka_register_message_lines(void);

/** -z kafka,outlines */
void kafka_register_outline_lines(void);

/** -z kafka,records */
void kafka_register_record_lines(void);

/** -z kafka,srt: a table with a row for each API, one for requests without a response, then one for each API. */
void kafka_register_response_times(void);

/** -z kafka,transport */
void kafka_register_transport_summary(void);

/** -z kafka,wire */
void kafka_register_wire_lines(void);

#endif
