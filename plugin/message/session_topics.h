/* session_topics.h
 * The topics of its session, for an incremental Fetch that does not list them (KIP-227)
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_SESSION_TOPICS_H
#define KAFKA_MESSAGE_SESSION_TOPICS_H

#include "context.h"

/** With the complete summary: applies a request to its session, and adds the topics as hidden items and to Info. */
void kafka_end_session_topics(kafka_dissection *m);

/** Called once. */
void kafka_register_session_topics(void);

#endif
