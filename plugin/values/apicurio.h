/* apicurio.h
 * Apicurio Registry's own API, versions 2 and 3
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_VALUES_APICURIO_H
#define KAFKA_VALUES_APICURIO_H

#include "registry_call.h"

extern const kafka_registry_endpoint kafka_apicurio_endpoints[];

#endif
