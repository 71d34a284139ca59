/* embedded.h
 * Structures in byte fields
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_EMBEDDED_EMBEDDED_H
#define KAFKA_EMBEDDED_EMBEDDED_H

#include "types/reader.h"

extern int hf_kafka_content_version;

/** A byte field whose content is dissected. */
typedef struct {
    kafka_reader reader;                /* limited to the bytes of the field */
    proto_item *item;                   /* the field's item; may be NULL */
    proto_tree *tree;                   /* subtree of the item */
    const kafka_value *value;
    const char *line;                   /* what is in it, for lines above the item; NULL: its text, if it is text */
    const kafka_message *message;       /* the structure that kafka_embedded_show() has labeled it with; NULL: none */
    const char *facts;                  /* the summary of that structure, in packet scope; may be "" */
} kafka_embedded;

/** How certain the type of the content is. */
typedef enum {
    KAFKA_CERTAIN,                      /* known: an expert info is added if it does not decode */
    KAFKA_LENIENT,                      /* known, but written by clients, which tolerate other versions */
    KAFKA_GUESSED                       /* a guess: shown only if it decodes exactly, without an expert info if not */
} kafka_certainty;

/**
 * Prepares to dissect a byte field that `r` has just read under `tree`. False if it is null or empty. The new reader
 * has no role callback. Adds no items.
 */
bool kafka_embedded_open(kafka_embedded *p, const kafka_reader *r, proto_tree *tree, const kafka_value *value);

/** Like kafka_embedded_open(), but also accepts a value without bytes. It must not be null. */
void kafka_embedded_begin(kafka_embedded *p, const kafka_reader *r, proto_tree *tree, const kafka_value *value);

/**
 * Does the content, after `skipped` bytes, decode as `message` in this version? Sets `*left` to the number of remaining
 * bytes if so, else `*failure`. Adds no items.
 */
bool kafka_embedded_try(const kafka_embedded *p, uint32_t skipped, const kafka_message *message, int16_t version,
                        uint32_t *left, kafka_expert *failure);

/** Returns the result of kafka_version_to_read() if the content after `skipped` bytes fits it exactly, or else -1. */
int16_t kafka_embedded_version(const kafka_embedded *p, uint32_t skipped, const kafka_message *message,
                               int16_t version);

/** Does the remaining content decode as `message`, to the last byte? */
bool kafka_embedded_fits(const kafka_embedded *p, const kafka_message *message, int16_t version);

/** Adds a subtree to the field's item, with its length unless another item shows that. Precedes items below it. */
void kafka_embedded_add_subtree(kafka_embedded *p);

/**
 * Dissects a structure at the reader's offset, and shows what follows it as bytes. The label of the field gets the
 * structure's summary in place of the bytes, except in the wire view.
 */
void kafka_embedded_show(kafka_embedded *p, const kafka_message *message, int16_t version);

/** Replaces that summary, if the label has one. */
void kafka_embedded_describe(kafka_embedded *p, const char *facts);

/**
 * Dissects content that begins with an int16 version. With KAFKA_LENIENT, an unknown newer version is read as the
 * newest known one, as Kafka does, and an older version is used, with a note, if the fields of the newer one are
 * missing. False if it does not decode: then only an expert info is added, unless it was a guess.
 */
bool kafka_embedded_show_versioned(kafka_embedded *p, const kafka_message *message, kafka_certainty certainty);

/** Returns a sentence in packet scope if such content has only the fields of an older version, and otherwise NULL. */
const char *kafka_embedded_missing_fields(const kafka_embedded *p, const kafka_message *message);

/** Adds an expert info to the field: its content does not decode. */
void kafka_embedded_unknown(const kafka_embedded *p, const char *format, ...) G_GNUC_PRINTF(2, 3);

/** Registers the fields that structures have in common. */
void kafka_register_embedded(void);

#endif
