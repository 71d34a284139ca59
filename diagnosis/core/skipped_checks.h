/* skipped_checks.h
 * Checks that had something to examine, but could not decide because the capture lacks a fact
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_CORE_SKIPPED_CHECKS_H
#define KAFKA_DIAGNOSIS_CORE_SKIPPED_CHECKS_H

#include "subjects.h"

/** What the capture lacks. Each gives at most one line under "What could not be seen". */
typedef enum {
    KAFKA_LACKS_TOPIC_NAMES,
    KAFKA_LACKS_METADATA,
    KAFKA_LACKS_JOIN, /* the members, assignments and timeouts of a group */
    KAFKA_LACKS_COMMITS,
    KAFKA_LACKS_KINDS
} kafka_lack;

/**
 * Records that a check was skipped for the subject's group, or else for its client. `cause` is the name of the cause,
 * and must last. Call it only if the traffic could be that of the cause, and the missing fact can no longer arrive in
 * time: usually when the capture ends. A finding of that cause about the same group or client cancels it.
 */
void kafka_skip_check(const char *cause, kafka_subject subject, kafka_lack lack);

/** Adds the sentences to `lines`, which frees them with g_free(). `is_selected` receives NULL for an unknown client. */
void kafka_describe_skipped_checks(GPtrArray *lines, bool (*is_selected)(const kafka_client *client));

#endif
