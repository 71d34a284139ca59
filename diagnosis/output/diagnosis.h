/* diagnosis.h
 * The statistics kafka,diagnosis, kafka,findings, kafka,outcomes and kafka,clients
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_OUTPUT_DIAGNOSIS_H
#define KAFKA_DIAGNOSIS_OUTPUT_DIAGNOSIS_H

/** Registers them. Called once. */
void kafka_register_diagnosis_statistics(void);

#endif
