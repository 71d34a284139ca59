/* value_labels.h
 * Labels that say what a value means
 *
 * Only labels change: filters, columns, -T fields and JSON have the value itself. In these functions, `item` is new and
 * in a visible tree, and `hf` is the field that it shows, even if it was added under a shared name.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_VALUE_LABELS_H
#define KAFKA_TYPES_VALUE_LABELS_H

#include "quantities.h"
#include "special_values.h"

/** For kafka_explain_integer(). */
bool kafka_write_integer_label(proto_item *item, int hf, int64_t number);

/** "LeaderId: No leader (-1)" or "MaxBytes: 52428800 bytes (50 MiB)". False if the label stays as it is. */
static inline bool
kafka_explain_integer(proto_item *item, int hf, int64_t number)
{
    return (kafka_field_variant(hf) != 0 || number >= KAFKA_SMALLEST_SCALED) &&
           kafka_write_integer_label(item, hf, number);
}

/** "value: 1048576", where Wireshark would write 1.04858e+06. */
void kafka_explain_double(proto_item *item, int hf, double number);

/** Adds the name of a reserved UUID in parentheses, or else the form in which Kafka writes it. There are 16 bytes. */
void kafka_explain_uuid(proto_item *item, int hf, const uint8_t *bytes);

/** "SubscribedTopicNames: Unchanged (null)", if null has a name in this field. */
void kafka_explain_null(proto_item *item, int hf);

/** Whether an item's value is null, with or without a name. Only its label tells null from empty. */
bool kafka_shows_null(const proto_item *item);

/** "ClientHostAddress: 127.0.0.1". False, and the label stays, unless the field holds an IP address. */
bool kafka_explain_bytes(proto_item *item, int hf, const uint8_t *bytes, size_t length);

#endif
