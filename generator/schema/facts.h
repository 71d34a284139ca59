/* facts.h
 * What Kafka keeps in its code instead of its schemas
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_FACTS_H
#define KAFKA_GEN_FACTS_H

#include "model/model.h"

/** The header version of a request or response without "headerVersions": Kafka's ApiMessageType, up to 4.4. */
int facts_header(const message *m, int version);

/** Gives a message the header versions, the fallback version and the control types that its schema does not state. */
void facts_add(message *m);

#endif
