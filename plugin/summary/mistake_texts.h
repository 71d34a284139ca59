/* mistake_texts.h
 * The words for a likely mistake
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_SUMMARY_MISTAKE_TEXTS_H
#define KAFKA_SUMMARY_MISTAKE_TEXTS_H

#include "mistake_search.h"

/** These two return a mistake in packet scope, which is in no list yet. */
kafka_mistake *kafka_mistake_of_fit(const kafka_mistake_search *s, const kafka_mistake_fit *fit);
kafka_mistake *kafka_new_mistake(const kafka_mistake_search *s, kafka_mistake_kind kind, uint32_t at,
                                 const char *format, ...) G_GNUC_PRINTF(4, 5);

/** Is the mistake only that the message lacks its last field or tag count? Its text then says that it ends early. */
bool kafka_is_early_end(const kafka_mistake_search *s, const kafka_mistake_fit *fit);

#endif
