/* input.h
 * What one run of the dissection gets: messages in segments
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_FUZZ_INPUT_H
#define KAFKA_FUZZ_INPUT_H

#include "captures.h"

/** A request and its response, without their sizes. */
typedef struct {
    GBytes *request;
    GBytes *response;
} fuzz_exchange;

/**
 * Reads a corpus: for each exchange the request's length as a big-endian uint32, the request, the response's length,
 * the response. Exits if there is none. The array owns its exchanges.
 */
GArray *fuzz_read_corpus(const char *path);

#define FUZZ_MOST_SEGMENTS 64

typedef struct {
    GByteArray *bytes[2];                      /* all that the client and that the server sends */
    fuzz_segment segments[FUZZ_MOST_SEGMENTS]; /* with parts of `bytes` as their payload */
    unsigned count;
    fuzz_ports ports;
    fuzz_view first, second;
    bool again;
    bool headers_only;                         /* the preference */
    uint64_t random;
    fuzz_capture_input *capture;               /* if it is set, it replaces all of the above */
} fuzz_input;

/** Reads the further seeds that belong to a corpus, if this program has any. */
void fuzz_read_seeds(const char *corpus_path);

void fuzz_input_init(fuzz_input *input);
void fuzz_input_clear(fuzz_input *input);

/** Makes the input that `seed` and `number` decide. */
void fuzz_make_input(fuzz_input *input, const GArray *corpus, uint64_t seed, uint64_t number);

/**
 * Makes an input of bytes that say everything: flags, then what the client sends, then what the server sends. `number`
 * makes it a connection of its own.
 */
void fuzz_input_of_octets(fuzz_input *input, const uint8_t *bytes, size_t length, uint64_t number);

/** Dissects it. Returns what is wrong with the outcome, or NULL. */
const char *fuzz_run(fuzz_input *input);

/** The input as a capture file that Wireshark reads. */
GByteArray *fuzz_capture_of(const fuzz_input *input);

#endif
