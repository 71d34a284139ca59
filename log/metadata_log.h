/* metadata_log.h
 * Recognizes a copy of KRaft's metadata log by its content
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_LOG_METADATA_LOG_H
#define KAFKA_LOG_METADATA_LOG_H

#define METADATA_LOG_TOPIC "__cluster_metadata"

/**
 * Does the file begin with a control record that only the metadata log has? Its first segment and all its snapshots do
 * (KIP-595, KIP-630, KIP-853). Returns false if the file cannot be read.
 */
bool metadata_log_begins(const char *path);

#endif
