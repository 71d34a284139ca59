/* topic_file.h
 * Reads topic IDs and names from a file
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CONVERSATION_TOPIC_FILE_H
#define KAFKA_CONVERSATION_TOPIC_FILE_H

#include <stdint.h>

#define KAFKA_TOPIC_ID_LENGTH 16

/** Stores the name for an ID unless it has one already, and returns the name that the ID has now. */
typedef const char *(*kafka_topic_sink)(const uint8_t *id, const char *name);

/**
 * Reads the output of kafka-topics.sh --describe, or lines with an ID and a name: see kafkashark(7). Returns
 * NULL, or what is wrong with the file, to be freed with g_free(). Invalid lines do not affect the others.
 */
char *kafka_read_topic_file(const char *path, kafka_topic_sink add);

#endif
