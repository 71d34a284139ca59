/* certificate_names.h
 * Which hosts a certificate is for
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_MODEL_CERTIFICATE_NAMES_H
#define KAFKA_DIAGNOSIS_MODEL_CERTIFICATE_NAMES_H

#include "diagnosis/wireshark/certificate.h"

/**
 * Would a client accept the certificate for this name or address? Clients differ in their use of RFC 6125, so this
 * follows the lenient ones: a wildcard may be part of a label, and the common name counts if there is no DNS name.
 */
bool kafka_certificate_is_for(const kafka_certificate *certificate, const char *host);

/** Is it for a host name without a dot? */
bool kafka_has_short_name(const kafka_certificate *certificate);

/** Its first names and addresses for a sentence, valid until the end of the capture; NULL if it has none. */
const char *kafka_list_certificate_names(const kafka_certificate *certificate);

#endif
