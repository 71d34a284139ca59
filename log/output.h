/* output.h
 * Writes record batches as packets
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_LOG_OUTPUT_H
#define KAFKA_LOG_OUTPUT_H

#include "files.h"
#include "history.h"
#include "segment.h"

typedef struct output output;

/** What goes into a packet, or into several: a batch, or bytes of another file. */
typedef struct {
    int64_t position;
    int64_t time_ms;                    /* -1: not known */
    uint32_t size;
} part;

/**
 * Creates a pcapng file; "-" is standard output. With `headers`, of batches only the headers are written, and the
 * packets are cut as with a snaplen. NULL after an error, which it has printed. A file that is not empty stays as it
 * is until the first packet is written, and output_close() fails if there was none.
 */
output *output_open(const char *path, bool headers);

/** Like output_open(), but an existing file stays as it is unless output_close() succeeds. */
output *output_replace(const char *path, bool headers);

/**
 * Writes a part of a file, with what is wrong with it, as "exported PDU" packets for the plugin's dissector: one or, if
 * it is too large for that, several; of a batch of more than 100 MiB only the header. A file that was cut or removed
 * meanwhile is `is_gone` then. False if nothing more can be written, which is printed unless nobody reads any more.
 */
bool output_write(output *o, segment *s, const log_file *f, const part *p, const finding *findings, unsigned count,
                  bool *is_gone);

/** Hands what was written so far to who reads it. False as above, also if there was nothing to write. */
bool output_flush(output *o);

/** False if anything could not be written, unless just nobody reads any more. The output is gone in any case. */
bool output_close(output *o);

#endif
