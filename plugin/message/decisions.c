/* decisions.c
 * Fields that get a second role from the value of another field
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "decisions.h"

static bool
has_value(const kafka_decision *decision, const kafka_reader *r, const kafka_value *value)
{
    if (!decision->text)
        return decision->number == value->number;
    return value->length == (int32_t)strlen(decision->text) &&
           tvb_memeql(r->tvb, (int)value->offset, (const uint8_t *)decision->text, (size_t)value->length) == 0;
}

static kafka_role
decided_role(const kafka_decision *decision, const kafka_reader *r, const kafka_value *value)
{
    while (decision->role != KAFKA_NO_ROLE && !has_value(decision, r, value))
        decision++;
    return decision->role;
}

static void
report(kafka_reader *r, proto_tree *tree, kafka_role first_role, const kafka_value *value)
{
    r->first_role = first_role;
    if (r->decided_role != KAFKA_NO_ROLE && value->length >= 0)         /* null names none */
        kafka_report_role(r, tree, r->decided_role, value);
    r->first_role = KAFKA_NO_ROLE;
}

void
kafka_decide_role(kafka_undecided *undecided, kafka_reader *r, proto_tree *tree, kafka_role role,
                  const kafka_value *value)
{
    if (kafka_decisions[role]) {
        r->decided_role = decided_role(kafka_decisions[role], r, value);
        if (undecided->role != KAFKA_NO_ROLE)
            report(r, undecided->tree, undecided->role, &undecided->value);
        undecided->role = KAFKA_NO_ROLE;
    } else if (kafka_decided_roles[role]) {
        if (r->decided_role == KAFKA_UNDECIDED)
            *undecided = (kafka_undecided){ tree, *value, role };
        else
            report(r, tree, role, value);
    }
}
