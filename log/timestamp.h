/* timestamp.h
 * Parses the times of --from and --until
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_LOG_TIMESTAMP_H
#define KAFKA_LOG_TIMESTAMP_H

#include <stdint.h>

/** The accepted forms, for messages. */
#define TIMESTAMP_FORMS "2026-12-17, 2026-12-17T09:30[:00][+01:00] or milliseconds since 1970 (1797499800000)"

/**
 * Converts `text` to milliseconds since 1970; a time without a zone is in UTC. A date alone stands for the first
 * millisecond of that day, or for the last one if `is_end` is set. Returns false if the text is invalid or ambiguous.
 */
bool timestamp_parse(const char *text, bool is_end, int64_t *ms);

#endif
