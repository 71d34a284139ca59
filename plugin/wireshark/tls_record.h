/* tls_record.h
 * The header of a TLS record (RFC 8446, 5.1), and the numbers of TLS that several folders need
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_TLS_RECORD_H
#define KAFKA_WIRESHARK_TLS_RECORD_H

#include <stdint.h>

#include <wsutil/pint.h>

#include "compat.h"

#define KAFKA_TLS_HEADER_LENGTH 5
#define KAFKA_TLS_MAX_LENGTH    (16384 + 2048)

typedef enum {
    KAFKA_TLS_NO_RECORD,
    KAFKA_TLS_CHANGE_CIPHER_SPEC = 20,
    KAFKA_TLS_ALERT,
    KAFKA_TLS_HANDSHAKE,
    KAFKA_TLS_APPLICATION_DATA
} kafka_tls_type;

/** The alerts that are referred to by name: RFC 8446, 6. */
enum {
    KAFKA_ALERT_CLOSE_NOTIFY = 0,
    KAFKA_ALERT_BAD_CERTIFICATE = 42,
    KAFKA_ALERT_CERTIFICATE_EXPIRED = 45,
    KAFKA_ALERT_CERTIFICATE_UNKNOWN = 46,
    KAFKA_ALERT_UNKNOWN_CA = 48,
    KAFKA_ALERT_DECRYPT_ERROR = 51,
    KAFKA_ALERT_PROTOCOL_VERSION = 70,
    KAFKA_ALERT_USER_CANCELED = 90,
    KAFKA_ALERT_UNRECOGNIZED_NAME = 112,
    KAFKA_ALERT_CERTIFICATE_REQUIRED = 116
};

/** RFC 8446, B.4 */
static inline bool
kafka_is_tls13_suite(uint16_t suite)
{
    return suite >> 8 == 0x13;
}

typedef struct {
    kafka_tls_type type;
    uint32_t length; /* with the header */
} kafka_tls_record;

/** The record that begins at `bytes`, if any. As the size of a Kafka message, its header would be above 300 MB. */
static inline kafka_tls_record
kafka_tls_record_at(const uint8_t *bytes, uint32_t captured)
{
    if (captured < KAFKA_TLS_HEADER_LENGTH || bytes[0] < KAFKA_TLS_CHANGE_CIPHER_SPEC ||
        bytes[0] > KAFKA_TLS_APPLICATION_DATA || bytes[1] != 3 || bytes[2] > 4 || pntoh16(bytes + 3) == 0 ||
        pntoh16(bytes + 3) > KAFKA_TLS_MAX_LENGTH)
        return (kafka_tls_record){ KAFKA_TLS_NO_RECORD, 0 };
    return (kafka_tls_record){ (kafka_tls_type)bytes[0], KAFKA_TLS_HEADER_LENGTH + (uint32_t)pntoh16(bytes + 3) };
}

/** A few bytes within other data may look like the header of a record, but not like one after the other. */
static inline bool
kafka_are_tls_records(const uint8_t *bytes, uint32_t captured)
{
    uint32_t offset = 0;

    while (offset < captured && captured - offset >= KAFKA_TLS_HEADER_LENGTH) {
        kafka_tls_record record = kafka_tls_record_at(bytes + offset, captured - offset);
        if (record.type == KAFKA_TLS_NO_RECORD)
            return false;
        offset += record.length;
    }
    return offset > 0;
}

#endif
