/* newer_versions.h
 * Messages and records whose versions are newer than the schemas
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CONVERSATION_NEWER_VERSIONS_H
#define KAFKA_CONVERSATION_NEWER_VERSIONS_H

#include "conversation.h"
#include "layout.h"

/**
 * Takes the result of kafka_layout_of() for a request or response of a newer version, and returns the layout in which
 * it is to be shown. `r` stands before its header. If the message does not fit, the result has the version -1, and a
 * header that can be read.
 *
 * A message that the capture has cut counts as fitting if it does so as far as it goes, and if whole messages of its
 * version have always fitted before. The exchange keeps the decision.
 */
kafka_layout kafka_try_newer_layout(const kafka_reader *r, kafka_layout layout, kafka_exchange *exchange,
                                    bool is_request);

/** Adds the expert info that `version` of an API or record is read in the version `assumed`. */
void kafka_show_assumed_version(const kafka_reader *r, proto_tree *tree, const char *name, int16_t version,
                                int16_t assumed);

/** The first API or record that was read in an assumed version, such as "Produce v14"; NULL if there was none. */
const char *kafka_first_assumed_version(void);

/** Called when a capture is closed. */
void kafka_forget_newer_versions(void);

#endif
