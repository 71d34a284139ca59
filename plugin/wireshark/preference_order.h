/* preference_order.h
 * The order of the settings in the Preferences dialog
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_PREFERENCE_ORDER_H
#define KAFKA_WIRESHARK_PREFERENCE_ORDER_H

/** Sorts the preferences of Kafka. To be called at handoff, when the built-in dissector has added its own. */
void kafka_sort_preferences(void);

#endif
