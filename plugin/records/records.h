/* records.h
 * Records fields: batches and messages of all formats
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_RECORDS_RECORDS_H
#define KAFKA_RECORDS_RECORDS_H

#include "types/reader.h"

/*
 * Read a records field, for generated functions, like the functions in types/reader.h. The role callback gets its length
 * on the wire as `number`, and as `length` without omitted bytes (types/omissions.h); these need not all be captured.
 */
void kafka_records(kafka_reader *r, proto_tree *tree, int hf, kafka_role role);
void kafka_nullable_records(kafka_reader *r, proto_tree *tree, int hf, kafka_role role);

/**
 * Dissects the content of a records field: `length` bytes of the reader's tvb from `offset`, which must be captured and
 * within the message. The reader itself does not move, and does not fail on errors in the records. The last batch may
 * be truncated, since brokers cut off at the size that the client requested (KIP-74).
 */
void kafka_show_records(const kafka_reader *r, proto_tree *tree, uint32_t offset, uint32_t length);

/** Where the tree is not visible: does anything refer to what records contain? `tree` may be NULL. */
bool kafka_records_are_wanted(proto_tree *tree);

/** The protocol under which a message's fields are registered: see wireshark/builtin.h. */
int kafka_protocol_of(const kafka_message *message);

/** Registers the fields of records; those of the schemas must already be registered. */
void kafka_register_records(void);

/** Has Wireshark open the tree of a records field down to the records. Called once, after all registration. */
void kafka_expand_records(void);

#endif
