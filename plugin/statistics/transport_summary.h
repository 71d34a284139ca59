/* transport_summary.h
 * What kafkashark-scan needs to know about the TCP segments of a capture: tshark -z kafka,transport
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATISTICS_TRANSPORT_SUMMARY_H
#define KAFKA_STATISTICS_TRANSPORT_SUMMARY_H

/*
 * Prints JSON lines at the end of the capture. Their `type` is one of:
 *
 *   capture        the number of TCP segments, their time span, and whether any Kafka message was decrypted
 *   reordered_tls  a TLS connection with late or repeated segments, or whose sequence numbers wrap around
 *   cut            a kafka_cut (see cuts.h), with its frames as ranges
 */

/** Registers the statistic. */
void kafka_register_transport_summary(void);

#endif
