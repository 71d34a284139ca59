/* annotations.c
 * Shows findings as expert infos
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "annotations.h"

#include "diagnosis/judge/judge.h"
#include "wireshark/item_limit.h"
#include "wireshark/passes.h"
#include "wireshark/registrar.h"

#define LINE_LENGTH 88 /* of evidence and advice: labels do not wrap, and must fit half of a window of 1600 pixels */

static int hf_finding = -1;
static int hf_harm = -1;
static int hf_evidence = -1;
static int hf_advice = -1;
static int ett_diagnosis = -1;

static hf_register_info fields[] = {
    { &hf_finding,
      { "Finding", "kafka.finding", FT_STRING, BASE_NONE, NULL, 0, "Cause of a finding of the diagnosis", HFILL } },
    { &hf_harm,
      { "Harm", "kafka.finding.harm", FT_STRING, BASE_NONE, NULL, 0, "A line about the harm that a finding explains",
        HFILL } },
    { &hf_evidence,
      { "Evidence", "kafka.finding.evidence", FT_STRING, BASE_NONE, NULL, 0, "A line of the evidence for a finding",
        HFILL } },
    { &hf_advice,
      { "Advice", "kafka.finding.advice", FT_STRING, BASE_NONE, NULL, 0, "A line of the advice for a finding",
        HFILL } },
};

static const int severities[] = { [KAFKA_NOTE] = PI_NOTE, [KAFKA_WARNING] = PI_WARN, [KAFKA_ERROR] = PI_ERROR };

GPtrArray *kafka_causes;

static wmem_list_t *cause_fields; /* hf_register_info */

/* Only before the first file is read: later it would undo what the user has collapsed. */
static void
expand_findings(void)
{
    static bool is_done;

    if (!is_done)
        tree_expanded_set(ett_diagnosis, true);
    is_done = true;
}

void
kafka_register_annotations(void)
{
    static int *const trees[] = { &ett_diagnosis };

    kafka_adopt_fields(proto_kafka_expert, fields, array_length(fields));
    proto_register_subtree_array(trees, array_length(trees));
    kafka_causes = g_ptr_array_new();
    cause_fields = wmem_list_new(wmem_epan_scope());
    register_init_routine(expand_findings);
}

static ei_register_info *
register_expert(const kafka_cause *cause, const char *prefix, const char *description)
{
    expert_field *ids = wmem_new(wmem_epan_scope(), expert_field);
    ei_register_info *info = wmem_new(wmem_epan_scope(), ei_register_info);

    *ids = (expert_field)EI_INIT;
    *info = (ei_register_info){
        ids,
        { wmem_strconcat(wmem_epan_scope(), prefix, cause->name, NULL),
          cause->expert_group ? cause->expert_group : PI_SEQUENCE, severities[cause->severity], cause->title, EXPFILL },
    };
    info->eiinfo.hf_info.hfinfo.blurb = description;
    expert_register_field_array(expert_register_protocol(proto_kafka_expert), info, 1);
    return info;
}

void
kafka_register_cause(kafka_cause *cause, kafka_area folder)
{
    cause->area = cause->area ? cause->area : folder;
    cause->rank = kafka_causes->len;
    cause->symptoms = kafka_symptoms_of(cause->name);
    g_ptr_array_add(kafka_causes, cause);
    if (cause->placement != KAFKA_ELSEWHERE)
        cause->expert = register_expert(cause, "kafka.expert.", NULL);
    if (cause->placement == KAFKA_ON_FRAME)
        cause->layer_expert = cause->expert;
    else
        cause->layer_expert = register_expert(cause, "kafka.finding.", "A finding of this cause, with its severity");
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
    const hf_register_info *field = annotation->finding->cause->field;
    nstime_t duration = kafka_nstime(annotation->value);

    proto_item_set_generated(field->hfinfo.type == FT_RELATIVE_TIME
                                 ? proto_tree_add_time(tree, *field->p_id, tvb, at, 0, &duration)
                                 : proto_tree_add_int(tree, *field->p_id, tvb, at, 0, (int32_t)annotation->value));
}

void
kafka_complete_annotations(void)
{
    GPtrArray *findings = kafka_judged_findings(UINT32_MAX);

    for (unsigned i = 0; i < findings->len; i++)
        kafka_refer_examples(findings->pdata[i]);
    g_ptr_array_unref(findings);
}

/* Until the capture is judged, only the usual severity of the cause is known. */
static kafka_severity
severity_of(const kafka_finding *finding)
{
    return finding->reported ? finding->severity : finding->cause->severity;
}

/* The texts that users have stored with kafkashark-golden contain the severities of the expert infos in messages. */
static kafka_severity
severity_in_message(const kafka_finding *finding)
{
    return kafka_has_gui() || kafka_expert_infos_are_listed() ? severity_of(finding) : finding->cause->severity;
}

/* Where an expert info goes: on `item`, or if that is NULL, into `tree` as an item of its own. */
typedef struct {
    tvbuff_t *tvb;
    packet_info *pinfo;
    proto_tree *tree;
    proto_item *item;
    int at;
    bool is_in_json; /* of the message: only protocol violations are */
} place;

/* Wireshark takes the severity from the registration. One that the user has set in the preferences stays. */
static void
add_expert(const place *where, ei_register_info *expert, kafka_severity severity, const char *text)
{
    int configured = expert->eiinfo.severity;

    if (configured == expert->eiinfo.orig_severity)
        expert->eiinfo.severity = severities[severity];
    if (where->item)
        expert_add_info_format(where->pinfo, where->item, expert->ids, "%s", text);
    else
        proto_tree_add_expert_format(where->tree, where->pinfo, expert->ids, where->tvb, where->at, 0, "%s", text);
    if (where->is_in_json && kafka_expert_listener)
        kafka_expert_listener(KAFKA_FINE, &expert->eiinfo, text);
    expert->eiinfo.severity = configured;
}

static void
add_cause(const place *where, const kafka_cause *cause)
{
    if (kafka_wants_hidden(where->tree, hf_finding))
        proto_item_set_hidden(proto_tree_add_string(where->tree, hf_finding, where->tvb, 0, 0, cause->name));
}

static void
show(const kafka_annotation *annotation, place where, kafka_severity severity)
{
    const kafka_cause *cause = annotation->finding->cause;

    where.at = (int)MIN(annotation->at, tvb_captured_length(where.tvb));
    where.is_in_json = cause->placement == KAFKA_ON_BYTE;
    if (cause->field && annotation->value != KAFKA_ABSENT)
        show_value(annotation, where.tvb, where.tree, where.at);
    add_expert(&where, cause->expert, severity, annotation->text);
    kafka_add_expert_message(where.tree, annotation->text);
    add_cause(&where, cause);
}

/* NULL if no item below `tree` covers the byte. */
static proto_item *
item_at(proto_tree *tree, tvbuff_t *tvb, uint32_t at)
{
    int64_t byte = (int64_t)tvb_raw_offset(tvb) + at;
    proto_item *found = NULL;

    for (proto_node *node = is_visible(tree) ? tree->first_child : NULL; node;) {
        const field_info *field = PNODE_FINFO(node);
        bool covers = field && !proto_item_is_hidden(node) && field->ds_tvb == tvb_get_ds_tvb(tvb) &&
                      byte >= field->start && byte - field->start < field->length;
        if (covers)
            found = node;
        node = covers ? node->first_child : node->next;
    }
    return found;
}

void
kafka_show_message_findings(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, const kafka_message_summary *message)
{
    for (const kafka_annotation *annotation = kafka_annotations_at(pinfo->num, message->ordinal); annotation;
         annotation = annotation->next) {
        const kafka_field *field = annotation->finding->cause->placement == KAFKA_ON_FIELD ? message->fields : NULL;
        while (field && field->value.offset != annotation->at)
            field = field->next;
        proto_item *item = annotation->finding->cause->placement == KAFKA_ON_BYTE ? item_at(tree, tvb, annotation->at)
                           : field                                                ? field->value.item
                                                                                  : NULL;
        show(annotation, (place){ tvb, pinfo, tree, item, 0, false },
             severity_in_message(kafka_as_judged(annotation->finding)));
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

/* Adds an expert info only if that of the message does not say the same. */
static void
show_reference(const kafka_annotation *reference, const place *where)
{
    const kafka_finding *finding = kafka_as_judged(reference->finding);
    bool is_remark = finding->severity == KAFKA_NOTE && finding->cause->placement == KAFKA_ELSEWHERE &&
                     !finding->cause->is_by_outcome; /* about the capture: no frame is at fault */

    if (finding->reported && !is_remark &&
        !(reference->is_in_message && severity_in_message(finding) == finding->severity))
        add_expert(where, finding->cause->layer_expert, finding->severity, finding->summary);
    if (!reference->is_in_message)
        add_cause(where, finding->cause);
}

/* Below a message, whose tree is open, the layer would be out of sight. */
static void
move_before_messages(proto_tree *tree, proto_item *layer)
{
    for (proto_node *node = tree->first_child; node && node->next; node = node->next) {
        if (PNODE_FINFO(node->next) && PNODE_FINFO(node->next)->hfinfo->id == proto_kafka) {
            proto_tree_move_item(tree, node, layer);
            return;
        }
    }
}

static void
show_layer(const kafka_annotation *annotation, tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree)
{
    const kafka_finding *finding = kafka_as_judged(annotation->finding);
    proto_item *item = proto_tree_add_protocol_format(tree, proto_kafka_expert, tvb, 0, 0, "Kafka diagnosis: %s",
                                                      finding->cause->title);
    place where = { tvb, pinfo, proto_item_add_subtree(item, ett_diagnosis), NULL, 0, false };
    const char *protocol = pinfo->current_proto;

    pinfo->current_proto = "Kafka"; /* in the list of expert infos */
    if (annotation->text)
        show(annotation, where, severity_of(finding));
    else
        show_reference(annotation, &where);
    pinfo->current_proto = protocol;
    if (!tree)
        return;
    if (kafka_has_gui() && PTREE_DATA(tree)->visible)
        move_before_messages(tree, item);

    const char *harm =
        finding->harm && finding->harm->severity != KAFKA_NOTE ? kafka_describe_harm(pinfo->pool, finding->harm) : NULL;
    if (g_strcmp0(harm, finding->summary) != 0)
        show_paragraph(where.tree, hf_harm, tvb, pinfo, harm);
    show_paragraph(where.tree, hf_evidence, tvb, pinfo, finding->evidence);
    show_paragraph(where.tree, hf_advice, tvb, pinfo, finding->advice);
}

/* A cause comes before its symptoms. */
static bool
is_weightier(const kafka_finding *a, const kafka_finding *b)
{
    if (!a->symptom_of != !b->symptom_of && severity_of(a->symptom_of ? b : a) != KAFKA_NOTE)
        return !a->symptom_of;
    return severity_of(a) != severity_of(b) ? severity_of(a) > severity_of(b) : a->cause->rank < b->cause->rank;
}

void
kafka_show_frame_findings(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree)
{
    bool is_in_column = kafka_has_gui() && col_get_writable(pinfo->cinfo, COL_INFO);

    if (!tree && !is_in_column && !kafka_is_marked(NULL, pinfo))
        return;

    const kafka_annotation *lists[] = { kafka_annotations_at(pinfo->num, KAFKA_WHOLE_FRAME),
                                        kafka_annotations_at(pinfo->num, KAFKA_REFERENCES) };
    const kafka_finding *weightiest = NULL;
    for (unsigned i = 0; i < array_length(lists); i++) {
        for (const kafka_annotation *at = lists[i]; at && !kafka_tree_is_full(tree); at = at->next) {
            show_layer(at, tvb, pinfo, tree);
            if (!weightiest || is_weightier(kafka_as_judged(at->finding), weightiest))
                weightiest = kafka_as_judged(at->finding);
        }
    }
    if (weightiest && is_in_column) /* not in tshark, whose Info column scripts and golden texts rely on */
        col_prepend_fence_fstr(pinfo->cinfo, COL_INFO, "[%s] ", weightiest->cause->title);
}
