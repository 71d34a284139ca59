/* filter_names.h
 * The field that an item is added as
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_FILTER_NAMES_H
#define KAFKA_TYPES_FILTER_NAMES_H

#include "reader.h"

/*
 * Two kinds of fields have a shared filter name, such as kafka.topic_name, only at times: those of structures that
 * messages and records have, since filters across messages do not look into records; and those whose meaning another
 * field decides, unless they are null or empty: `is_empty`.
 */
int kafka_find_name(const kafka_reader *r, int hf, kafka_role role, bool is_empty);

/** The field that an item is added as in place of `hf`, to be followed by kafka_restore_label(). */
static inline int
kafka_name_here(const kafka_reader *r, int hf, kafka_role role, bool is_empty)
{
    bool is_own = role == KAFKA_NO_ROLE || (!r->is_embedded && !kafka_decided_roles[role]);

    return is_own ? hf : kafka_find_name(r, hf, role, is_empty);
}

/** For kafka_restore_label(). */
void kafka_replace_name(proto_item *item, int shown, int hf);

/** Gives a visible item that was added as `shown` the label of `hf`, its own field. Nothing if that is the same. */
static inline void
kafka_restore_label(proto_item *item, int shown, int hf)
{
    if (shown != hf && is_visible(item))
        kafka_replace_name(item, shown, hf);
}

#endif
