/* annotations.c
 * Shows findings as expert infos
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "annotations.h"

#include "wireshark/item_limit.h"
#include "wireshark/registrar.h"

#define LINE_LENGTH 88 /* of evidence and advice: labels do not wrap, and must fit half of a window of 1600 pixels */

static int hf_finding = -1;
static int hf_evidence = -1;
static int hf_advice = -1;
static int ett_diagnosis = -1;

static hf_register_info fields[] = {
    { &hf_finding,
      { "Finding", "kafka.finding", FT_STRING, BASE_NONE, NULL, 0, "Cause of a finding of the diagnosis", HFILL } },
    { &hf_evidence,
      { "Evidence", "kafka.finding.evidence", FT_STRING, BASE_NONE, NULL, 0, "A line of the evidence for a finding",
        HFILL } },
    { &hf_advice,
      { "Advice", "kafka.finding.advice", FT_STRING, BASE_NONE, NULL, 0, "A line of the advice for a finding",
        HFILL } },
};

static wmem_list_t *cause_fields; /* hf_register_info */

void
kafka_register_annotations(void)
{
    static int *const trees[] = { &ett_diagnosis };

    kafka_adopt_fields(proto_kafka_expert, fields, array_length(fields));
    proto_register_subtree_array(trees, array_length(trees));
    cause_fields = wmem_list_new(wmem_epan_scope());
}

void
kafka_expand_findings(void)
{
    tree_expanded_set(ett_diagnosis, true);
}

void
kafka_register_cause(kafka_cause *cause)
{
    static const int severities[] = { [KAFKA_NOTE] = PI_NOTE, [KAFKA_WARNING] = PI_WARN, [KAFKA_ERROR] = PI_ERROR };

    if (cause->placement == KAFKA_ELSEWHERE)
        return;

    ei_register_info info = {
        &cause->expert,
        { wmem_strconcat(wmem_epan_scope(), "kafka.expert.", cause->name, NULL),
          cause->expert_group ? cause->expert_group : PI_SEQUENCE, severities[cause->severity], cause->title, EXPFILL },
    };
    cause->expert = (expert_field)EI_INIT;
    expert_register_field_array(expert_register_protocol(proto_kafka_expert),
                                (ei_register_info *)wmem_memdup(wmem_epan_scope(), &info, sizeof info), 1);
    if (cause->field) {
        kafka_adopt_fields(proto_kafka, cause->field, 1);
        wmem_list_append(cause_fields, cause->field);
    }
}

bool
kafka_cause_fields_are_referenced(void)
{
    for (wmem_list_frame_t *at = wmem_list_head(cause_fields); at; at = wmem_list_frame_next(at)) {
        const hf_register_info *field = (const hf_register_info *)wmem_list_frame_data(at);
        if (proto_registrar_get_nth((unsigned)*field->p_id)->ref_type != HF_REF_TYPE_NONE)
            return true;
    }
    return false;
}

static void
show_value(const kafka_annotation *annotation, tvbuff_t *tvb, proto_tree *tree, int at)
{
    const hf_register_info *field = annotation->cause->field;
    nstime_t duration = kafka_nstime(annotation->value);

    proto_item_set_generated(field->hfinfo.type == FT_RELATIVE_TIME
                                 ? proto_tree_add_time(tree, *field->p_id, tvb, at, 0, &duration)
                                 : proto_tree_add_int(tree, *field->p_id, tvb, at, 0, (int32_t)annotation->value));
}

/* `item` is NULL for an expert info that is an item of its own. */
static void
show(const kafka_annotation *annotation, tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, proto_item *item)
{
    kafka_cause *cause = annotation->cause;
    int at = (int)MIN(annotation->at, tvb_captured_length(tvb));

    if (cause->field && annotation->value != KAFKA_ABSENT)
        show_value(annotation, tvb, tree, at);
    if (item)
        expert_add_info_format(pinfo, item, &cause->expert, "%s", annotation->text);
    else
        proto_tree_add_expert_format(tree, pinfo, &cause->expert, tvb, at, 0, "%s", annotation->text);
    kafka_add_expert_message(tree, annotation->text);
    if (kafka_is_referenced(tree, hf_finding))
        proto_item_set_hidden(proto_tree_add_string(tree, hf_finding, tvb, 0, 0, cause->name));
}

void
kafka_show_message_findings(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, const kafka_message_summary *message)
{
    for (const kafka_annotation *annotation = kafka_message_annotations(pinfo->num, message->ordinal); annotation;
         annotation = annotation->next) {
        const kafka_field *field = annotation->cause->placement == KAFKA_ON_FIELD ? message->fields : NULL;
        while (field && field->value.offset != annotation->at)
            field = field->next;
        show(annotation, tvb, pinfo, tree, field ? field->value.item : NULL);
    }
}

static void
show_paragraph(proto_tree *tree, int hf, tvbuff_t *tvb, packet_info *pinfo, const char *text)
{
    for (const char *rest = text; rest && *rest;) {
        const char *start = rest;
        const char *line = kafka_span_text(pinfo->pool, kafka_take_line(&rest, LINE_LENGTH));
        proto_item *item = proto_tree_add_string(tree, hf, tvb, 0, 0, line);
        if (start != text)
            proto_item_set_text(item, "    %s", line);
    }
}

void
kafka_show_frame_findings(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree)
{
    if (!tree && !kafka_is_marked(NULL, pinfo))
        return;
    for (const kafka_annotation *annotation = kafka_frame_annotations(pinfo->num);
         annotation && !kafka_tree_is_full(tree); annotation = annotation->next) {
        proto_item *item = proto_tree_add_protocol_format(tree, proto_kafka_expert, tvb, 0, 0, "Kafka diagnosis: %s",
                                                          annotation->cause->title);
        proto_tree *layer = proto_item_add_subtree(item, ett_diagnosis);
        const char *protocol = pinfo->current_proto;
        pinfo->current_proto = "Kafka"; /* in the list of expert infos */
        show(annotation, tvb, pinfo, layer, NULL);
        pinfo->current_proto = protocol;
        show_paragraph(layer, hf_evidence, tvb, pinfo, annotation->finding->evidence);
        show_paragraph(layer, hf_advice, tvb, pinfo, annotation->finding->advice);
    }
}
