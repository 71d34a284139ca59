/* certificate.h
 * What Wireshark's X.509 dissectors decode in a certificate
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_WIRESHARK_CERTIFICATE_H
#define KAFKA_DIAGNOSIS_WIRESHARK_CERTIFICATE_H

#include <epan/packet.h>
#include <stdint.h>

/** Text is escaped and bounded as by kafka_item_text(). Only the certificate's size limits the number of names. */
typedef struct {
    bool has_validity;       /* both times were decoded */
    int64_t not_before;      /* seconds since 1970, UTC */
    int64_t not_after;       /* the last second in which it is valid */
    bool has_all_names;      /* if not, the absence of a name proves nothing */
    const char *common_name; /* the subject's last, which is the most specific; NULL if it has none */
    unsigned dns_name_count;
    const char **dns_names; /* the subject's alternative names, in lower case; may contain wildcards */
    unsigned address_count;
    const char **addresses; /* the subject's alternative IP addresses, as address_to_str() writes them */
} kafka_certificate;

/** Reads the certificate under `item`, which is part of a private tree. Strings and arrays are in `pool`. */
void kafka_read_certificate(wmem_allocator_t *pool, const proto_node *item, kafka_certificate *certificate);

#endif
