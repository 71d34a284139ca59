/* output_check.h
 * Makes `kafkashark tshark` fail if a full disk has cut its output
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_OUTPUT_CHECK_H
#define KAFKA_WIRESHARK_OUTPUT_CHECK_H

/**
 * tshark notices a failed write only after it has printed a packet, and so misses one of its last lines or of a
 * statistic. If the variable KAFKASHARK_CHECKS_OUTPUT is set, the plugin checks standard output when tshark ends.
 */
void kafka_register_output_check(void);

#endif
