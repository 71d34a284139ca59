/* internal_topics.h
 * Keys and values of records, in particular those of internal topics
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_EMBEDDED_INTERNAL_TOPICS_H
#define KAFKA_EMBEDDED_INTERNAL_TOPICS_H

#include "formats.h"
#include "types/reader.h"

/** What precedes the schema's fields in the records of an internal topic. */
typedef enum {
    KAFKA_FRAMED_BY_KEY,                /* key: record type (int16); value: schema version (int16) */
    KAFKA_FRAMED_BY_VALUE /* value: frame version, record type, schema version, all unsigned varints (KIP-631) */
} kafka_content_framing;

/** An internal topic and the schemas of its records. Generated, constant. */
typedef struct {
    const char *topic;
    kafka_content_framing framing;
    const kafka_message *const *keys;   /* by record type; NULL: unknown type */
    unsigned key_count;
    const kafka_message *const *values;
    unsigned value_count;
} kafka_internal_topic;

extern const kafka_internal_topic kafka_internal_topics[];
extern const unsigned kafka_internal_topic_count;

/** Replaces that table by an overlay's, which has at least the same topics. */
void kafka_use_internal_topics(const kafka_internal_topic *all, unsigned count);

/** The schema of a key or value with this name, in any internal topic; NULL if there is none. */
const kafka_message *kafka_find_record_schema(const char *name);

/** The field of the record type in front of a key. */
extern int hf_kafka_content_type;

/** Reads the three varints of KAFKA_FRAMED_BY_VALUE, or nothing if they are invalid. */
void kafka_show_metadata_frame(kafka_reader *r, proto_tree *tree);

/**
 * Reads the rest of a quiet reader as the value of a record in the metadata log, without a tree. Returns its schema
 * among the generated ones; NULL if it does not decode, although the role callback may have received some fields.
 */
const kafka_message *kafka_read_metadata_record(kafka_reader *r);

/** The schemas of control records, by type; NULL: unknown type. Generated, constant. */
extern const kafka_message *const kafka_control_records[];
extern const unsigned kafka_control_record_count;

/*
 * To be called by the role callback for a key or value that the reader has just read. Dissect its content: for an
 * internal topic according to its schema, else with another dissector, if one applies. `topic` may be NULL. `key` is
 * the key of the same record.
 *
 * Without a tree they do nothing. A key or value that does not decode stays bytes and gets an expert info; the reader
 * does not fail, and exceptions are caught. They return what the record's line can say of it, in packet scope; NULL: the
 * text that it is, if it is one.
 */
const char *kafka_show_key(kafka_reader *r, proto_tree *tree, const char *topic, const kafka_value *key);
const char *kafka_show_value(kafka_reader *r, proto_tree *tree, const char *topic, const kafka_value *key,
                             const kafka_value *value);

/** False if these functions would show nothing but the bytes or text of the key or value. Much cheaper than they. */
bool kafka_may_have_content(const kafka_reader *r, const kafka_value *value, bool is_key);

/** The format in which these functions read the key or value, if any. `content` becomes a reader of those bytes. */
kafka_format kafka_format_of(const kafka_reader *r, const kafka_value *value, bool is_key, kafka_reader *content);

/** Registers the fields of internal topics. */
void kafka_register_content(void);

#endif
