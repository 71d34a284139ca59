/* structure.h
 * Batches and other structures without a message around them
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_BARE_STRUCTURE_H
#define KAFKA_BARE_STRUCTURE_H

/** Registers the dissector to which the commands pass pasted structures. */
void kafka_register_bare_structures(void);

#endif
