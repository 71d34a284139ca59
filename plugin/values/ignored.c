/* ignored.c
 * Reports schemas in a capture that could not be learned
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "ignored.h"

#include <epan/proto_data.h>

#include "wireshark/builtin.h"
#include "wireshark/expert.h"
#include "wireshark/log_once.h"

#define CAUSE_KEY 0 /* of the frame's data: the cause in file scope, and in the packet's pool once it is shown */
#define MESSAGE   "%s: Kafka schemas in frame %u are ignored"

void
kafka_ignore_schemas(packet_info *pinfo, const char *cause)
{
    if (!cause)
        return;
    p_set_proto_data(wmem_file_scope(), pinfo, proto_kafka_values, CAUSE_KEY, (void *)(uintptr_t)cause);
    /* A script that prints values sees no expert info. */
    KAFKA_LOG_ONCE(MESSAGE
                   ". kafka.expert.ignored_schema matches all such frames; kafka.schema_folder can supply schemas",
                   cause, pinfo->num);
}

void
kafka_show_ignored_schemas(proto_tree *tree, packet_info *pinfo, tvbuff_t *tvb)
{
    void *cause = p_get_proto_data(wmem_file_scope(), pinfo, proto_kafka_values, CAUSE_KEY);

    if (!cause || p_get_proto_data(pinfo->pool, pinfo, proto_kafka_values, CAUSE_KEY))
        return;
    p_add_proto_data(pinfo->pool, pinfo, proto_kafka_values, CAUSE_KEY, cause);
    kafka_add_expert_info(tree, pinfo, tvb, 0, 0, KAFKA_IGNORED_SCHEMA, MESSAGE, (const char *)cause, pinfo->num);
}
