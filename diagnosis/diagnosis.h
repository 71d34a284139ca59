/* diagnosis.h
 * The only function of the diagnosis that the dissector calls by name
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_DIAGNOSIS_H
#define KAFKA_DIAGNOSIS_DIAGNOSIS_H

/**
 * Registers the diagnosis as the observer of the dissector. To be called once: after the protocols are registered, and
 * before the postdissector is, which must end the capture before the diagnosis judges it.
 */
void kafka_register_diagnosis(void);

#endif
