/* places.h
 * The schema of a request, a response or a header as a table
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_PLACES_H
#define KAFKA_TYPES_PLACES_H

#include <stdint.h>

typedef enum : uint8_t {
    KAFKA_BOOL_PLACE,
    KAFKA_INTEGER_PLACE,
    KAFKA_OPAQUE_PLACE, /* a UUID or a float64, which may have any bytes */
    KAFKA_STRING_PLACE,
    KAFKA_BYTES_PLACE,
    KAFKA_RECORDS_PLACE,
    KAFKA_STRUCT_PLACE, /* its fields follow, and then its end */
    KAFKA_END_PLACE     /* of a struct, where a flexible version has the tagged fields */
} kafka_place_type;

/** Zero is the range without versions. */
typedef struct {
    uint16_t first, end; /* exclusive */
} kafka_place_versions;

constexpr uint16_t KAFKA_NO_END = INT16_MAX + 1;

/**
 * A field, or the end of a struct. The table has them in the order of the wire, and begins with the message itself as a
 * struct. Only the search for a mistake reads it, because the generated functions cannot leave out or add a field.
 */
typedef struct kafka_place {
    const char *name; /* as in the schema; null for an end */
    kafka_place_type type;
    uint8_t size; /* of a value in bytes; 0: that depends on the value */
    bool is_array;
    uint16_t compact_from; /* before this version, it has an int16 or int32 length even if the message is flexible */
    uint16_t below;        /* the number of the following places that belong to this struct */
    kafka_place_versions plain, tagged, nullable;
    uint32_t tag;
} kafka_place;

static inline bool
kafka_is_among(int16_t version, kafka_place_versions range)
{
    return version >= range.first && version < range.end;
}

/** The versions in which a field is plain, or else those in which it is tagged. */
static inline kafka_place_versions
kafka_own_versions(const kafka_place *place)
{
    return place->plain.end > 0 ? place->plain : place->tagged;
}

/** The next field of the same struct, or its end. */
static inline const kafka_place *
kafka_place_after(const kafka_place *place)
{
    return place + 1 + place->below;
}

#endif
