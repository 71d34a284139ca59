/* avro_line.h
 * What the lines of items say of the values below them
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_AVRO_LINE_H
#define KAFKA_AVRO_LINE_H

#include <epan/packet.h>
#include <stdint.h>

/** The way to a value: the fields, elements and entries that it is in. */
typedef struct kafka_avro_place kafka_avro_place;
struct kafka_avro_place {
    const kafka_avro_place *outer;      /* NULL: the whole value */
    const char *field;                  /* NULL: an element of an array, or an entry of a map */
    const uint8_t *key;                 /* of the entry; NULL: an element */
    uint32_t key_size;
    uint64_t number;                    /* of the element */
};

typedef enum {
    KAFKA_AVRO_WHOLE_PLACE,             /* items[2].price */
    KAFKA_AVRO_LAST_FIELD,              /* price, and what is behind the last field: prices[2] */
    KAFKA_AVRO_SCHEMA_PLACE             /* items.price */
} kafka_avro_place_style;

/** A place as text, cut if it is too long for a line. NULL is the whole value, which is "". */
const char *kafka_avro_place_text(wmem_allocator_t *pool, const kafka_avro_place *place, kafka_avro_place_style style);

/**
 * A value as JSON, written while it is read. The line of each record, array and map is a part of the text; what no line
 * has room for is forgotten.
 */
typedef struct {
    wmem_strbuf_t *text;                /* NULL: nobody sees it; then the functions do nothing */
    size_t begin;                       /* of the innermost record, array or map that is open */
    size_t longest;                     /* bytes of the whole text that are kept; 0: only what lines have room for */
} kafka_avro_line;

/** Is there room for more in the innermost line? Those around it are as full, or fuller. */
bool kafka_avro_line_has_room(const kafka_avro_line *line);

/** Adds a text if there is room. */
void kafka_avro_line_add(kafka_avro_line *line, const char *text);

/** Begins a record, array or map. Returns what closing it needs: where that around it begins. */
size_t kafka_avro_line_open(kafka_avro_line *line, const char *bracket);

/** Ends it, behind its last bracket. */
void kafka_avro_line_close(kafka_avro_line *line, size_t outer);

/** The text of the innermost one that is open, or else of all, cut to what an item's line has room for; or NULL. */
const char *kafka_avro_line_text(const kafka_avro_line *line, wmem_allocator_t *pool);

#endif
