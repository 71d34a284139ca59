/* json_writer.h
 * Writes the fields that a reader takes as JSON
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_JSON_WRITER_H
#define KAFKA_TYPES_JSON_WRITER_H

#include "json_line.h"
#include "reader.h"

/*
 * The writer is a second consumer of the calls that add items to the tree. Copies of a reader share its writer, but
 * only the attached reader writes fields: what is embedded in a byte field stays bytes. An exception may leave objects
 * and arrays open, which kafka_close_json() completes.
 */

#define KAFKA_JSON_DEPTH 64 /* an array and an object for each of 16 nested structs, and batches in them */

/** An object or array that is open. */
typedef struct {
    bool is_array;
    wmem_strbuf_t *unknown_tags; /* the open array _unknownTaggedFields, which ends the object; NULL: none */
} kafka_json_level;

/** Appends a value of a field of this type. `bytes` are those of the value, which is not null. */
typedef void (*kafka_json_format)(kafka_json_writer *json, ftenum_t type, const uint8_t *bytes,
                                  const kafka_value *value);

struct kafka_json_writer {
    wmem_strbuf_t *text;
    wmem_allocator_t *pool;
    kafka_json_format format;
    const kafka_reader *reader; /* the attached one; NULL: none */
    bool is_legacy;             /* the schemas of Kafka 0.7 have names in capitals */
    unsigned depth;             /* index of the innermost level; 0 is an object without braces */
    kafka_json_level levels[KAFKA_JSON_DEPTH];
    kafka_value member_id; /* the last one that was written */

    /* Of records: see records/batch_json.h. */
    unsigned batches_depth;      /* of the open list of batches; 0: there is none */
    const char *crc_status;      /* of the current batch */
    int64_t records;             /* written of it */
    size_t records_start;        /* where they begin in the text */
    wmem_array_t *record_bounds; /* size_t: the start and the end of the records of each batch; NULL: none */
    bool lacks_records;          /* in any batch of the message */
};

/*
 * With KAFKA_NEEDS_OUTLINES, the writer leaves out all contents: a byte field is its size, and there is no header and
 * no record. Topics, partitions and errors have the same keys in all APIs, and a number that has a name is that name.
 */

/** The writer of the message that is being dissected; NULL: nobody wants its JSON. */
extern kafka_json_writer *kafka_current_json;

/** The writer of the reader's fields; NULL: they are not written. */
static inline kafka_json_writer *
kafka_json_of(const kafka_reader *r)
{
    return G_UNLIKELY(r->json) && r->json->reader == r ? r->json : NULL;
}

/** From now on, the fields of this reader are written, and none of them is passed over. */
void kafka_attach_json(kafka_reader *r);

/** Begins a member, which the caller gives a value; in an array, an element. Returns the text. */
wmem_strbuf_t *kafka_begin_json_member(kafka_json_writer *json, const char *name);

/** Begins a member or element that is an object or an array. Returns the depth before it, for kafka_close_json(). */
unsigned kafka_open_json(kafka_json_writer *json, const char *name, bool is_array);

/** The same with the name of a field. */
unsigned kafka_open_json_field(kafka_json_writer *json, int hf, bool is_array);

/** The same for the list of batches in a records field. */
unsigned kafka_open_json_batches(kafka_json_writer *json, int hf);

/** Ends all objects and arrays that are deeper than `depth`. */
void kafka_close_json(kafka_json_writer *json, unsigned depth);

/** Writes a field that is null. */
void kafka_write_json_null(kafka_json_writer *json, int hf);

/** Notes a tagged field that the schema does not have, with the bytes from the reader's offset to its end. */
void kafka_write_json_tag(kafka_json_writer *json, const kafka_reader *r, uint32_t tag);

/** Writes a field. A byte field whose content the role callback reads becomes a list, which is left open. */
void kafka_write_json_field(kafka_json_writer *json, const kafka_reader *r, kafka_role role, const kafka_value *value);

#endif
