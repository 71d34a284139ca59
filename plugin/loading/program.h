/* program.h
 * A struct as a list of steps: the calls that its generated function would make
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_LOADING_PROGRAM_H
#define KAFKA_LOADING_PROGRAM_H

#include "types/reader.h"

/** A field. */
typedef struct {
    kafka_versions plain, tagged, nullable;
    uint32_t tag;
    bool is_array;
    kafka_element read, read_nullable;             /* NULL for a struct */
    kafka_versions flexible;                       /* its own "flexibleVersions" */
    kafka_element read_fixed, read_fixed_nullable; /* for the other versions; NULL if it has no such key */
    const struct kafka_program *inner;             /* NULL unless it is a struct */
    const int *hf, *hf_element;
    kafka_role role;
} kafka_step;

typedef struct kafka_program {
    kafka_struct structure;
    kafka_step *steps;
    unsigned step_count;
    bool has_tags;

    /* A field's role may depend on a later field. Versions without that field have the default role. */
    bool decides_late;
    kafka_versions deciding;
    kafka_role default_role;
} kafka_program;

/** Runs r->program. */
void kafka_run_struct(kafka_reader *r, proto_tree *tree);

/** Runs the program of r->message. */
void kafka_run_message(kafka_reader *r, proto_tree *tree);

#endif
