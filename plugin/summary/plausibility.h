/* plausibility.h
 * How much a value speaks for the reading that has found it
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_SUMMARY_PLAUSIBILITY_H
#define KAFKA_SUMMARY_PLAUSIBILITY_H

#include <stdint.h>

/*
 * Evidence is measured in bits: a value with the evidence N is about 2^N times as likely in a message of Kafka as in
 * random bytes. Most numbers are -1, 0 or small, and those that are read at a wrong offset are mostly large. So the
 * sums tell which of the readings that fit a message is the likeliest, and whether any is better than chance.
 */

constexpr int KAFKA_EVIDENCE_OF_LETTER = 2;   /* of each byte of a string that is text */
constexpr int KAFKA_EVIDENCE_OF_BATCH = 400;  /* of records that begin with a whole batch: more than any other bytes */
constexpr int KAFKA_EVIDENCE_OF_ODDITY = -24; /* of what is legal, but what no encoder is expected to write */

constexpr uint32_t KAFKA_JUDGED_BYTES = 64;

/** Of a signed integer of `size` bytes. */
static inline int
kafka_evidence_of_number(int64_t number, unsigned size)
{
    int all = 8 * (int)size;

    if (number == 0)
        return all - 2;
    if (number == -1)
        return all - 3;
    if (number == INT32_MIN || number == INT32_MAX || number == INT64_MAX || (number < 0 && number >= -8))
        return all - 8; /* the special values of timestamps, limits and authorized operations */
    if (number < 0)
        return size == 2 ? -4 : -8; /* A port is an int16 without a sign. */

    int digits = 64 - __builtin_clzll((uint64_t)number);
    return all - 2 - digits - digits / 4;
}

/** Of a UUID, which is all zeros or random, or of a float64, whose last bytes are zeros if it is a round number. */
static inline int
kafka_evidence_of_opaque(const uint8_t *bytes, unsigned size)
{
    unsigned zeros = 0;

    while (zeros < size && bytes[size - 1 - zeros] == 0)
        zeros++;
    if (zeros == size)
        return 8 * (int)size - 2;
    return size == sizeof(double) ? 8 * (int)zeros : 0;
}

/** Is it 0x00 or 0xff? Small numbers, nulls and padding consist of these, so they fit many readings. */
static inline bool
kafka_is_filler(uint8_t byte)
{
    return byte == 0 || byte == UINT8_MAX;
}

/** Of bytes whose meaning is unknown. Each filler among the first ones is probably part of a small number. */
static inline int
kafka_evidence_of_bytes(const uint8_t *bytes, uint32_t length)
{
    int evidence = 0;

    for (uint32_t i = 0; i < length && i < KAFKA_JUDGED_BYTES; i++)
        if (kafka_is_filler(bytes[i]))
            evidence += 6;
    return evidence;
}

#endif
