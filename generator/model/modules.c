/* modules.c
 * The modules of Kafka's source that have message schemas
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "modules.h"

#define COORDINATOR_TYPES(name) "org/apache/kafka/coordinator/" name "/generated/CoordinatorRecordType.class"

const char *const module_folders[] = { "common/message", "common/metadata", "message", nullptr };

/* The records of releases before 4.4 add no version, and some of them give their types as versions. */
const module modules[] = {
    { "clients", "common/message", "0.0.0", nullptr, nullptr },
    { "raft", "common/message", "4.4.0", nullptr, nullptr },
    { "streams", "common/message", "4.4.0", nullptr, nullptr },
    { "metadata", "common/metadata", "4.4.0", MODULE_METADATA_TOPIC,
      "org/apache/kafka/common/metadata/MetadataRecordType.class" },
    { "storage", "message", "4.4.0", "__remote_log_metadata",
      "org/apache/kafka/server/log/remote/metadata/storage/generated/MetadataRecordType.class" },
    { "group-coordinator", "common/message", "4.4.0", "__consumer_offsets", COORDINATOR_TYPES("group") },
    { "transaction-coordinator", "common/message", "4.4.0", "__transaction_state", COORDINATOR_TYPES("transaction") },
    { "share-coordinator", "common/message", "4.4.0", "__share_group_state", COORDINATOR_TYPES("share") },
    { "mirror-coordinator", "common/message", "4.5.0", "__mirror_state", COORDINATOR_TYPES("mirror") },
    {},
};
