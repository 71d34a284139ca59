/* window.h
 * The diagnosis in Wireshark: Statistics → Kafka Diagnosis and Kafka Clients
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_OUTPUT_WINDOW_H
#define KAFKA_DIAGNOSIS_OUTPUT_WINDOW_H

/** To be called before the analysis is registered: at the end of a pass, the routine registered first runs last. */
void kafka_register_window(void);

#endif
