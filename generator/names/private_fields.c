/* private_fields.c
 * What a field's name means in a message that is not Apache's
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "private_fields.h"

#include <string.h>

bool
private_field_may_have_role(const field *f, const char *role_name)
{
    static const char *const general[] = {
        "topic_name", "topic_id",  "error_code",       "error_message", "throttle_time", "broker_id",
        "group_id",   "member_id", "transactional_id", "producer_id",   "leader_epoch",  "records",
    };

    if (strcmp(role_name, "partition") == 0) /* in Apache's messages, a bare Index is one too */
        return strstr(f->name, "Partition") != NULL;
    for (unsigned i = 0; i < G_N_ELEMENTS(general); i++) {
        if (strcmp(role_name, general[i]) == 0)
            return true;
    }
    return false;
}

bool
private_field_may_have_format(const field *f, format_kind format)
{
    return ((format == FORMAT_MS || format == FORMAT_TIMESTAMP) && g_str_has_suffix(f->name, "Ms")) ||
           (format == FORMAT_BYTES && g_str_has_suffix(f->name, "Bytes"));
}
