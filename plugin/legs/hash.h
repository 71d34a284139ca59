/* hash.h
 * The hash by which messages are compared
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_LEGS_HASH_H
#define KAFKA_LEGS_HASH_H

#include <stdint.h>

static inline uint64_t
kafka_mix(uint64_t value)
{
    value *= UINT64_C(0x9e3779b97f4a7c15);
    return value ^ value >> 32;
}

#endif
