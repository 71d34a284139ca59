/* annotations.c
 * Shows findings as expert infos
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "annotations.h"

#include <epan/exceptions.h>

#include "diagnosis/judge/judge.h"
#include "message/wrapped_labels.h"
#include "types/item_label.h"
#include "types/number_items.h"
#include "wireshark/expert_facts.h"
#include "wireshark/item_limit.h"
#include "wireshark/passes.h"
#include "wireshark/registrar.h"

#define MAX_IN_LAYER (2 * KAFKA_MAX_ANNOTATIONS)

static int hf_finding = -1;
static int hf_summary = -1;
static int hf_harm = -1;
static int hf_evidence = -1;
static int hf_advice = -1;
static int ett_diagnosis = -1;
static int ett_further = -1;

static hf_register_info fields[] = {
    { &hf_finding,
      { "Finding", "kafka.finding", FT_STRING, BASE_NONE, NULL, 0, "Cause of a finding of the diagnosis", HFILL } },
    { &hf_summary,
      { "What", "kafka.finding.summary", FT_STRING, BASE_NONE, NULL, 0, "A line of the summary of a finding", HFILL } },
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
    static int *const trees[] = { &ett_diagnosis, &ett_further };

    kafka_adopt_fields(proto_kafka_expert, fields, array_length(fields));
    proto_register_subtree_array(trees, array_length(trees));
    kafka_causes = g_ptr_array_new();
    register_init_routine(expand_findings);
}

static ei_register_info *
register_expert(const kafka_cause *cause, const char *prefix, const char *heading, const char *description)
{
    expert_field *ids = wmem_new(wmem_epan_scope(), expert_field);
    ei_register_info *info = wmem_new(wmem_epan_scope(), ei_register_info);

    *ids = (expert_field)EI_INIT;
    *info = (ei_register_info){
        ids,
        { wmem_strconcat(wmem_epan_scope(), prefix, cause->name, NULL),
          cause->expert_group ? cause->expert_group : PI_SEQUENCE, severities[cause->severity], heading, EXPFILL },
    };
    info->eiinfo.hf_info.hfinfo.blurb = description;
    expert_register_field_array(expert_register_protocol(proto_kafka_expert), info, 1);
    return info;
}

/* Expert Information has a heading for each field, so the two fields of one cause must not have the same. */
static const char *
heading_of_layer(const kafka_cause *cause)
{
    return cause->expert ? wmem_strconcat(wmem_epan_scope(), cause->title, " (related frames)", NULL) : cause->title;
}

void
kafka_register_cause(kafka_cause *cause, kafka_area folder)
{
    cause->area = cause->area ? cause->area : folder;
    cause->rank = kafka_causes->len;
    cause->symptoms = kafka_symptoms_of(cause->name);
    g_ptr_array_add(kafka_causes, cause);
    if (cause->placement != KAFKA_ELSEWHERE)
        cause->expert = register_expert(cause, "kafka.expert.", cause->title, NULL);
    if (cause->placement == KAFKA_ON_FRAME)
        cause->layer_expert = cause->expert;
    else
        cause->layer_expert = register_expert(cause, "kafka.finding.", heading_of_layer(cause),
                                              "A finding of this cause, with its severity");
    if (cause->field)
        kafka_adopt_fields(proto_kafka, cause->field, 1);
}

bool
kafka_cause_fields_are_referenced(void)
{
    for (unsigned i = 0; i < kafka_causes->len; i++) {
        const hf_register_info *field = ((const kafka_cause *)kafka_causes->pdata[i])->field;
        if (field && proto_registrar_get_nth((unsigned)*field->p_id)->ref_type != HF_REF_TYPE_NONE)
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

static const kafka_finding *
root_of(const kafka_finding *finding)
{
    return kafka_root_of(kafka_as_judged(finding));
}

/* The dissector marks the error code, so the finding needs no expert info of its own. */
static bool
is_of_error_code(const kafka_finding *finding)
{
    return finding->cause->placement == KAFKA_ELSEWHERE && finding->cause->is_by_outcome;
}

/*
 * An error code that is a symptom is how its cause shows on the wire, so it has that severity.
 *
 * Until the capture is judged, only the usual severity is known. While the window loads a file, that one could set the
 * status light too high, and the light never goes down.
 */
static int
severity_of(const kafka_finding *finding, const packet_info *pinfo)
{
    finding = is_of_error_code(finding) && kafka_has_judged_severities ? root_of(finding) : kafka_as_judged(finding);
    return severities[finding->reported || (!PINFO_FD_VISITED(pinfo) && kafka_has_gui()) ? finding->severity
                                                                                         : finding->cause->severity];
}

/* The texts that users have stored with kafkashark golden contain the usual severities of messages. */
static int
severity_in_message(const kafka_finding *finding, const packet_info *pinfo)
{
    return kafka_has_judged_severities ? severity_of(finding, pinfo) : severities[finding->cause->severity];
}

/* A note about the capture: no frame is at fault. */
static bool
is_remark(const kafka_finding *finding)
{
    return finding->severity == KAFKA_NOTE && finding->cause->placement == KAFKA_ELSEWHERE &&
           !is_of_error_code(finding);
}

int
kafka_severity_of_error(const packet_info *pinfo, const char *error_name)
{
    int severity = 0;

    for (const kafka_annotation *at = kafka_annotations_at(pinfo->num, KAFKA_REFERENCES); at; at = at->next)
        if (kafka_has_judged_severities && kafka_as_judged(at->finding)->reported && is_of_error_code(at->finding) &&
            g_strcmp0(at->finding->error_name, error_name) == 0)
            severity = MAX(severity, severity_of(at->finding, pinfo));
    return severity;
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

static void
add_expert(const place *where, ei_register_info *expert, int severity, const char *text)
{
    int configured = kafka_override_severity(&expert->eiinfo, severity);

    TRY
    {
        if (where->item || !where->tvb)
            expert_add_info_format(where->pinfo, where->item, expert->ids, "%s", text);
        else
            proto_tree_add_expert_format(where->tree, where->pinfo, expert->ids, where->tvb, where->at, 0, "%s", text);
        if (where->is_in_json && kafka_expert_listener)
            kafka_expert_listener(KAFKA_FINE, &expert->eiinfo, text);
        kafka_add_expert_fields(where->tree, &expert->eiinfo, text);
    }
    FINALLY
    {
        expert->eiinfo.severity = configured;
    }
    ENDTRY;
}

/* Wireshark has no other way to set the light than an expert info. No frame is being dissected, so nothing lists it. */
void
kafka_raise_status_light(void)
{
    GPtrArray *findings = kafka_judged_findings(UINT32_MAX);
    frame_data frame = { .num = 1, .visited = true };
    packet_info pinfo = { .num = 1, .fd = &frame, .pool = wmem_allocator_new(WMEM_ALLOCATOR_SIMPLE) };

    for (unsigned i = 0; i < findings->len; i++) {
        const kafka_finding *finding = findings->pdata[i];
        if (finding->frame_count > 0 && finding->stream_count > 0 && !is_remark(finding))
            add_expert(&(place){ .pinfo = &pinfo }, finding->cause->layer_expert, severity_of(finding, &pinfo), "");
    }
    wmem_destroy_allocator(pinfo.pool);
    g_ptr_array_unref(findings);
}

static void
add_cause(const place *where, const kafka_cause *cause)
{
    if (kafka_wants_hidden(where->tree, hf_finding))
        proto_item_set_hidden(proto_tree_add_string(where->tree, hf_finding, where->tvb, 0, 0, cause->name));
}

static void
show(const kafka_annotation *annotation, place where, int severity)
{
    const kafka_cause *cause = annotation->finding->cause;

    where.at = (int)MIN(annotation->at, tvb_captured_length(where.tvb));
    where.is_in_json = cause->placement == KAFKA_ON_BYTE;
    if (cause->field && annotation->value != KAFKA_ABSENT)
        show_value(annotation, where.tvb, where.tree, where.at);
    add_expert(&where, cause->expert, severity, kafka_with_topic_names(where.pinfo->pool, annotation->text));
    if (annotation->is_dropped)
        kafka_add_dropped_by_broker(where.tree);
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

/* The capture has been judged, and a success has refuted all occurrences of the finding. */
static bool
is_withdrawn(const kafka_annotation *annotation)
{
    return annotation->finding->is_provisional && kafka_as_judged(annotation->finding)->reported;
}

void
kafka_show_message_findings(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, const kafka_message_summary *message)
{
    for (const kafka_annotation *annotation = kafka_annotations_at(pinfo->num, message->ordinal); annotation;
         annotation = annotation->next) {
        if (is_withdrawn(annotation))
            continue;

        const kafka_field *field = annotation->finding->cause->placement == KAFKA_ON_FIELD ? message->fields : NULL;
        while (field && field->value.offset != annotation->at)
            field = field->next;
        proto_item *item = NULL;
        if (annotation->finding->cause->placement == KAFKA_ON_BYTE)
            item = item_at(tree, tvb, annotation->at);
        else if (field)
            item = field->value.item;
        show(annotation, (place){ tvb, pinfo, tree, item, 0, false }, severity_in_message(annotation->finding, pinfo));
    }
}

static void
show_paragraph(const place *where, int hf, const char *text)
{
    for (const char *rest = text; rest && *rest;) {
        const char *start = rest;
        const char *line = kafka_take_wrapped_line(where->pinfo->pool, &rest);
        proto_item *item = kafka_add_string(where->tree, hf, where->tvb, 0, 0, line);
        if (start != text)
            kafka_label_continuation(where->pinfo->pool, item, line);
    }
}

/* Returns whether it has added a line with the finding's summary. */
static bool
show_occurrence(const kafka_annotation *annotation, const place *where)
{
    const kafka_finding *finding = kafka_as_judged(annotation->finding);
    ei_register_info *expert = finding->cause->layer_expert;
    int severity = severity_of(finding, where->pinfo);
    bool is_rated_in_message = annotation->is_in_message ? severity_in_message(finding, where->pinfo) == severity
                                                         : is_of_error_code(finding) && kafka_has_judged_severities;

    if (annotation->text) {
        show(annotation, *where, severity);
        return true;
    }
    if (!annotation->is_in_message)
        add_cause(where, finding->cause);
    if (!finding->reported || is_remark(finding))
        return false;
    if (!is_rated_in_message) {
        add_expert(where, expert, severity, finding->summary);
        return true;
    }
    if (kafka_wants_hidden(where->tree, expert->ids->hf))
        proto_item_set_hidden(proto_tree_add_item(where->tree, expert->ids->hf, where->tvb, 0, 0, ENC_NA));
    return false;
}

/* A symptom has neither harm nor advice: those of its cause apply. */
static void
show_texts(const kafka_finding *finding, const place *where, bool has_summary)
{
    if (!where->tree)
        return;

    kafka_finding named = *finding; /* it may not be judged yet */
    kafka_name_topics(where->pinfo->pool, &named);

    bool shows_harm = kafka_is_harmful(finding->harm) && !finding->symptom_of && !finding->cause->is_unexplained_harm;
    const char *harm = shows_harm ? kafka_describe_harm(where->pinfo->pool, finding->harm) : NULL;
    show_paragraph(where, hf_summary, has_summary ? NULL : named.summary);
    show_paragraph(where, hf_harm, harm);
    show_paragraph(where, hf_evidence, named.evidence);
    show_paragraph(where, hf_advice, finding->symptom_of ? NULL : named.advice);
}

/* Shows a finding other than the one that the layer is about, in a subtree that is collapsed at first. */
static void
show_further(const kafka_annotation *annotation, const kafka_finding *lead, place where)
{
    const kafka_finding *finding = kafka_as_judged(annotation->finding), *root = root_of(finding);

    where.tree = proto_tree_add_subtree_format(where.tree, where.tvb, 0, 0, ett_further, NULL, "%s: %s",
                                               root == lead ? "Symptom" : "Also", kafka_title_of(finding));
    show_texts(finding, &where, show_occurrence(annotation, &where));
    if (root != lead && root != finding)
        proto_item_append_text(where.tree, " (a symptom of: %s)", kafka_title_of(root));
}

/* Writes the annotations that the layer of a frame shows, and returns their number. */
static unsigned
list_annotations(uint32_t frame, const kafka_annotation *all[MAX_IN_LAYER])
{
    unsigned count = 0;

    for (const kafka_annotation *at = kafka_annotations_at(frame, KAFKA_WHOLE_FRAME); at; at = at->next)
        if (!is_withdrawn(at))
            all[count++] = at;
    for (const kafka_annotation *at = kafka_annotations_at(frame, KAFKA_REFERENCES); at; at = at->next)
        if (!is_withdrawn(at))
            all[count++] = at;
    return count;
}

void
kafka_visit_frame_findings(const packet_info *pinfo, kafka_finding_visitor *visit, void *data)
{
    const kafka_annotation *annotations[MAX_IN_LAYER];
    unsigned count = list_annotations(pinfo->num, annotations);

    for (unsigned i = 0; i < count; i++) {
        const kafka_finding *finding = annotations[i]->finding;
        if (annotations[i]->text)
            visit(data, finding->cause->name, severity_of(finding, pinfo),
                  kafka_with_topic_names(pinfo->pool, annotations[i]->text));
    }
}

/* The most severe finding of the annotations, of which there is at least one. */
static const kafka_finding *
find_weightiest(const kafka_annotation *const *annotations, unsigned count, const packet_info *pinfo)
{
    const kafka_finding *weightiest = annotations[0]->finding;

    for (unsigned i = 1; i < count; i++) {
        const kafka_finding *other = annotations[i]->finding;
        int difference = severity_of(other, pinfo) - severity_of(weightiest, pinfo);
        if (difference > 0 || (difference == 0 && root_of(other)->cause->rank < root_of(weightiest)->cause->rank))
            weightiest = other;
    }
    return weightiest;
}

/* The layer is about the cause of the weightiest finding, even if the frame has only a symptom. */
static void
show_layer(const kafka_annotation *const *annotations, unsigned count, const kafka_finding *weightiest, place where)
{
    const kafka_finding *lead = root_of(weightiest);
    proto_item *item = proto_tree_add_protocol_format(where.tree, proto_kafka_expert, where.tvb, 0, 0,
                                                      "Kafka diagnosis: %s", kafka_title_of(lead));
    bool has_summary = false;

    where.tree = proto_item_add_subtree(item, ett_diagnosis);
    if (is_visible(where.tree) && !is_remark(lead)) /* its color, also if the expert info is in the message */
        FI_SET_FLAG(PITEM_FINFO(item), (uint32_t)severity_of(weightiest, where.pinfo));
    for (unsigned i = 0; i < count; i++)
        if (kafka_as_judged(annotations[i]->finding) == lead)
            has_summary = show_occurrence(annotations[i], &where);
    show_texts(lead, &where, has_summary);
    for (unsigned i = 0; i < count && !kafka_tree_is_full(where.tree); i++)
        if (kafka_as_judged(annotations[i]->finding) != lead)
            show_further(annotations[i], lead, where);
}

/*
 * Appends a title to the facts in Info, unless it would only repeat them. A title always has the same color, so a
 * symptom that is less severe than its cause keeps its own.
 */
static void
show_title(const kafka_annotation *const *annotations, unsigned count, const kafka_finding *finding, packet_info *pinfo)
{
    const kafka_finding *root = root_of(finding);
    bool is_as_severe = severity_of(finding, pinfo) == severity_of(root, pinfo);
    const kafka_finding *shown = is_as_severe ? root : finding;
    const kafka_cause *cause = shown->cause;
    const char *title = cause->is_class_of_errors ? NULL : kafka_title_of(shown);

    for (unsigned i = 0; i < count; i++)
        if (annotations[i]->title_in_column && annotations[i]->finding->cause == cause)
            title = annotations[i]->title_in_column;
    if (title && proto_is_frame_protocol(pinfo->layers, "kafka"))
        col_append_fstr(pinfo->cinfo, COL_INFO, " [%s]", title);
    else if (title) /* the Info of a bare segment fills the column with sequence numbers and options */
        col_prepend_fence_fstr(pinfo->cinfo, COL_INFO, "[%s] ", title);
}

/*
 * Protocol Hierarchy would count the layer as a protocol. Its tree is neither shown nor filtered. In the window, fields
 * may still be marked from an earlier use, but no other invisible tree keeps all protocols there.
 */
static bool
wants_layer(proto_tree *tree)
{
    if (!tree || is_visible(tree))
        return tree != NULL;
    return (PTREE_DATA(tree)->fake_protocols || !kafka_has_gui()) &&
           (kafka_expert_infos_are_referenced(tree) || kafka_cause_fields_are_referenced());
}

void
kafka_show_frame_findings(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, bool is_shown)
{
    bool is_in_column = kafka_has_gui() && col_get_writable(pinfo->cinfo, COL_INFO);
    const kafka_annotation *annotations[MAX_IN_LAYER];
    unsigned count = is_shown || is_in_column ? list_annotations(pinfo->num, annotations) : 0;

    if (count == 0 || kafka_tree_is_full(tree))
        return;

    const kafka_finding *weightiest = find_weightiest(annotations, count, pinfo);
    const char *protocol = pinfo->current_proto;
    pinfo->current_proto = "Kafka"; /* in the list of expert infos */
    show_layer(annotations, count, weightiest,
               (place){ .tvb = tvb, .pinfo = pinfo, .tree = wants_layer(tree) ? tree : NULL });
    pinfo->current_proto = protocol;
    if (is_in_column) /* not in tshark, whose Info column scripts and golden texts rely on */
        show_title(annotations, count, weightiest, pinfo);
}
