/* other_header.h
 * Recognizes a message that has the wrong version of its header
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_OTHER_HEADER_H
#define KAFKA_MESSAGE_OTHER_HEADER_H

#include "context.h"

/** The schema of a message that was captured whole; NULL if it was not, or if its API or version is unknown. */
const kafka_message *kafka_whole_body(const kafka_dissection *m);

/**
 * The header version with tagged fields if the message should have none, or the other way round; -1 unless the message
 * fits that version. `end` receives the offset at which such a header ends.
 */
int kafka_other_header(const kafka_dissection *m, const kafka_message *body, uint32_t *end);

/** Was the body misread, because the message has the other version of its header? */
bool kafka_has_other_header(const kafka_dissection *m);

#endif
