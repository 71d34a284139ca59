/* diagnosis.h
 * tshark -z kafka,diagnosis and -z kafka,findings
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATISTICS_DIAGNOSIS_H
#define KAFKA_STATISTICS_DIAGNOSIS_H

/** Registers both statistics. */
void kafka_register_diagnosis(void);

#endif
