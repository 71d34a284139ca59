/* rule_causes.c
 * The cause protocol_violation, in a form for each rule
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "rule_causes.h"

#include "diagnosis/model/forks.h"

kafka_cause kafka_protocol_violation = {
    .on_wire = "A client or a broker breaks [a rule of the protocol](#protocol-violations)",
    .name = "protocol_violation",
    .title = "Protocol violation",
    .severity = KAFKA_WARNING,
    .advice = "Upgrade the sender, or report this to its authors.",
    .placement = KAFKA_ON_BYTE,
    .expert_group = PI_PROTOCOL,
};

static const char *const remedies[] = {
    [KAFKA_SENDER] = "The fault is in the sender's library. Upgrade the sender, or report this to its authors.",
    [KAFKA_APPLICATION] = "The application chooses this, not its library: correct its code or its configuration.",
    [KAFKA_PRODUCER] = "A broker passes these bytes on as they were written. Upgrade the library of the producer that "
                       "wrote the batch, or report this to its authors. The stored batch stays as it is.",
    [KAFKA_MEMBER] = "The fault is in the library of the member that has sent it. Upgrade that library, or report this "
                     "to its authors. Until then, keep its members out of groups with other libraries.",
    [KAFKA_DISK] = "The batch was damaged on the broker's disk or on the way, unless the broker is not Apache Kafka "
                   "and encodes it wrongly. Check the segment with kafkashark log. If it is damaged, check the disk, "
                   "and make another replica the leader; if not, check the proxies and the network.",
};

/* What the receiver's reaction leads to. */
static void
add_reaction(kafka_cause *form, const kafka_rule *rule, kafka_carrier carrier)
{
    const char *kind = NULL;

    if (rule->reaction == KAFKA_REJECTS) { /* with acks=0, a broker closes the connection instead */
        kind = "rejected_violation";
        form->explains = KAFKA_REJECTED;
    } else if (rule->reaction == KAFKA_CLOSES) {
        kind = "closing_violation";
        form->explains = KAFKA_REJECTED | KAFKA_NO_SERVICE | KAFKA_WAITING;
    } else if (rule->reaction == KAFKA_MISREADS && carrier == KAFKA_IN_REQUEST) {
        kind = "misread_violation";
    }
    if (kind)
        form->symptoms = wmem_strconcat(wmem_epan_scope(), kafka_symptoms_of(kind), " ", rule->errors, NULL);
    if (carrier == KAFKA_IN_REQUEST && rule->reaction != KAFKA_CLOSES) { /* a broker may fail in its own check */
        form->needs_own_request = true;
        form->explains |= KAFKA_UNANSWERED | KAFKA_WAITING;
        form->symptoms = wmem_strconcat(wmem_epan_scope(), "unanswered ", form->symptoms, nullptr);
    }
    if (carrier == KAFKA_IN_FETCHED && rule->reaction != KAFKA_TOLERATES)
        form->symptoms =
            wmem_strconcat(wmem_epan_scope(), kafka_symptoms_of("fetched_violation"), " ", form->symptoms, NULL);
}

static bool
hides_later_batches(kafka_rule_id id)
{
    return id == KAFKA_RULE_BATCH_LENGTH || id == KAFKA_RULE_WHOLE_BATCH || id == KAFKA_RULE_MAGIC;
}

/* The cause has a form for each rule, so that a violation explains only what it can have caused. */
kafka_cause *
kafka_cause_of_rule(kafka_rule_id id, kafka_carrier carrier)
{
    static kafka_cause forms[KAFKA_RULES][KAFKA_CARRIERS];
    const kafka_rule *rule = &kafka_rules[id];
    kafka_cause *form = &forms[id][carrier];

    if (form->name)
        return form;
    *form = kafka_protocol_violation;
    form->advice = wmem_strconcat(wmem_epan_scope(), rule->text, " ",
                                  remedies[carrier == KAFKA_IN_REQUEST ? rule->of_request : rule->of_response], NULL);
    if (id >= KAFKA_FIRST_SCHEMA_RULE && id <= KAFKA_LAST_SCHEMA_RULE)
        form->fork_advice = wmem_strconcat(wmem_epan_scope(), KAFKA_FORK_ADVICE,
                                           " If its schemas are Apache Kafka's, this rule applies: ", rule->text, NULL);
    if (id == KAFKA_RULE_LOGIN) { /* only the close shows it, which sasl_missing explains */
        form->placement = KAFKA_ON_FRAME;
    } else if (id == KAFKA_RULE_SUBSCRIPTION && carrier != KAFKA_IN_REQUEST) { /* the leader has failed on it */
        form->placement = KAFKA_ON_FRAME;
        form->symptoms = kafka_symptoms_of("subscription_violation");
        form->explains = KAFKA_IDLE;
    } else if (rule->reaction == KAFKA_TOLERATES) {
        form->severity = KAFKA_NOTE;
        form->advice = rule->text;
    } else {
        form->severity = id == KAFKA_RULE_DAMAGE ? KAFKA_ERROR : KAFKA_WARNING;
        add_reaction(form, rule, carrier);
        if (carrier == KAFKA_IN_FETCHED && hides_later_batches(id))
            form->explains |= KAFKA_IDLE;
    }
    return form;
}
