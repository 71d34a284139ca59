/* assembly.h
 * A message whose segments are arriving
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STREAM_ASSEMBLY_H
#define KAFKA_STREAM_ASSEMBLY_H

#include "parts.h"
#include "skeleton.h"

typedef struct {
    kafka_direction *direction;
    uint64_t position;
    kafka_transport transport;
    kafka_skeleton skeleton;
    GArray *frames; /* uint32_t: those that have supplied bytes, for later passes */
} kafka_assembly;

/** Begins a message of `size` bytes, with its size field. To be freed with kafka_assembly_free(). */
kafka_assembly *kafka_assembly_new(kafka_direction *direction, uint64_t position, uint32_t size, kafka_arrival first);

/** `assembly` may be NULL. */
void kafka_assembly_free(kafka_assembly *assembly);

/** The number of bytes that are still to come. */
static inline uint32_t
kafka_assembly_remaining(const kafka_assembly *assembly)
{
    return assembly->skeleton.size - assembly->skeleton.received;
}

/** Adds the next bytes, from `frame`. `data` may be NULL if the skeleton does not need them. */
void kafka_assembly_add(kafka_assembly *assembly, kafka_call *call, const uint8_t *data, uint32_t length,
                        uint32_t frame);

/** Passes over the next bytes. The message becomes incomplete if it needs any of them, or if they are its last. */
void kafka_assembly_skip(kafka_assembly *assembly, kafka_call *call, uint32_t length, kafka_incomplete reason);

/** Shows the message. */
void kafka_assembly_emit(const kafka_assembly *assembly, kafka_call *call);

/** If these are the first bytes of a response, makes sure that its request is shown first. */
void kafka_await_request(kafka_call *call, kafka_direction *direction, const uint8_t *data, uint32_t captured);

#endif
