/* selection.c
 * -z kafka,select: which findings and clients are printed
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "selection.h"
#include "outputs.h"

#include <stdio.h>

#include <epan/tap.h>

#include "conversation/topic_ids.h"
#include "diagnosis/harm/clients.h"
#include "diagnosis/judge/matching.h"
#include "diagnosis/rules/sampling.h"
#include "diagnosis/analysis.h"
#include "message/wildcards.h"
#include "refusals.h"
#include "statistics/missed_traffic.h"
#include "statistics/statistics.h"
#include "types/json_line.h"
#include "types/text.h"
#include "unknown_listeners.h"

#define NAME "kafka,select"

typedef enum {
    CLIENT,
    TOPIC,
    GROUP,
    BROKER,
    IGNORE,
    CAUSE,
    UNFOUNDED, /* a cause for which pasted bytes are no evidence; the command gives these, and not the user */
    KINDS
} selector_kind;

static const char *const kind_names[KINDS] = { "client", "topic", "group", "broker", "ignore", "cause", "unfounded" };

typedef struct {
    const char *given;
    const char *name; /* escaped, like those of the cluster model */
    bool has_matched;
    bool has_matched_exactly;
    bool is_pattern;
} selector;

/* Symptoms do not count. */
typedef struct {
    unsigned count;
    kafka_severity worst;
} omissions;

static GSList *selectors[KINDS];
static omissions ignored_ones, unselected_ones;

/* Is one of the names selected? Any may be NULL. Marks all selectors that match. */
static bool
matches(selector_kind kind, const char *const *names, unsigned count)
{
    bool found = false;

    for (GSList *at = selectors[kind]; at; at = at->next) {
        selector *one = at->data;
        for (unsigned i = 0; i < count; i++)
            if (g_strcmp0(names[i], one->name) == 0 || g_strcmp0(names[i], one->given) == 0)
                found = one->has_matched = one->has_matched_exactly = true;
    }
    return found;
}

static bool
matches_name(selector_kind kind, const char *name)
{
    return matches(kind, &name, 1);
}

/* Like matches_name(), but it also applies patterns. It is not for addresses and topic IDs. */
static bool
matches_pattern(selector_kind kind, const char *name)
{
    bool found = matches_name(kind, name);

    for (GSList *at = selectors[kind]; at; at = at->next) {
        selector *one = at->data;
        if (!one->is_pattern)
            continue;
        if (kafka_matches_pattern(one->name, name) || kafka_matches_pattern(one->given, name))
            found = one->has_matched = true;
    }
    return found;
}

static bool
matches_client(const kafka_client *client)
{
    if (!client)
        return false;

    bool found = matches_name(CLIENT, client->host);
    if (client->other_host)
        found |= matches_name(CLIENT, client->other_host);
    found |= matches_pattern(CLIENT, client->id);
    return found;
}

/* `label` is the name, or the ID if the name is unknown. Any argument may be NULL. */
static bool
matches_topic(const char *label, const char *id, const char *probable_name)
{
    bool found = matches_name(TOPIC, id);

    if (g_strcmp0(label, id) != 0)
        found |= matches_pattern(TOPIC, label);
    for (const char *const *other = kafka_other_topic_names(label); *other; other++)
        found |= matches_pattern(TOPIC, *other);
    found |= matches_pattern(TOPIC, probable_name);
    return found;
}

/* The column Broker of `list` shows the end of an address, such as ".13", ":9092", ".13:9092" or "::13]". */
static bool
is_end_of_address(const char *end, const kafka_broker *broker)
{
    if (strspn(end, ".:[") == 0 || !g_hostname_is_ip_address(broker->host))
        return false;

    const char *found = g_strrstr(broker->label, end);
    if (!found)
        return false;

    const char *rest = found + strlen(end);
    return *rest == '\0' || rest == strrchr(broker->label, ':');
}

static bool
matches_endpoint(const kafka_broker *broker)
{
    if (!broker)
        return false;

    bool found = matches(BROKER, (const char *[]){ broker->label, broker->host }, 2);
    for (GSList *at = selectors[BROKER]; at; at = at->next) {
        selector *one = at->data;
        if (is_end_of_address(one->given, broker))
            found = one->has_matched = true;
    }
    return found;
}

/* A broker is known by its address, by the name that leads there, and by its node ID. */
static bool
matches_broker(const kafka_broker *broker)
{
    if (!broker)
        return false;

    const kafka_broker *others[] = { broker->is_shared ? NULL : broker->alias,
                                     broker->node ? broker->node->advertised : NULL,
                                     broker->node ? broker->node->address : NULL };
    char node[sizeof "-2147483648"];
    bool found = matches_endpoint(broker);
    for (unsigned i = 0; i < array_length(others); i++)
        found |= matches_endpoint(others[i]);
    if (broker->node) {
        snprintf(node, sizeof node, "%d", broker->node->id);
        found |= matches_name(BROKER, node);
    }
    return found;
}

/* The finding of a broker names no client, but a selected one may have waited there, or been cut off. */
static bool
hits_client_of_broker(const kafka_finding *finding, const kafka_broker *broker)
{
    for (const kafka_episode *at = kafka_first_episode(); at; at = kafka_table_next(at))
        if (at->last.subject.broker == broker && at->began.ns <= finding->last.ns &&
            at->ended.ns >= finding->first.ns && matches_client(at->last.subject.client))
            return true;
    for (const kafka_progress *at = kafka_first_progress(); at; at = kafka_table_next(at))
        if (kafka_has_dialed_in_vain(at->client, broker, finding->first.ns, finding->last.ns) &&
            matches_client(at->client))
            return true;
    return false;
}

/* The finding of a host concerns the client that its evidence names, and those that get nothing done. */
static bool
hits_client_on_host(const kafka_client *cited, const char *host)
{
    for (const kafka_progress *at = kafka_first_progress(); at; at = kafka_table_next(at)) {
        if (at->client->host != host && at->client->other_host != host)
            continue;

        /* The clients of a broker share a label, so the evidence names them all. */
        bool is_cited = cited && strcmp(at->client->label, cited->label) == 0;
        bool has_worked = (at->succeeded & KAFKA_WORK) != 0;
        if ((is_cited || !has_worked) && matches_client(at->client))
            return true;
    }
    return false;
}

static bool
hits_selected_client(const kafka_finding *finding)
{
    const kafka_subject *subject = &finding->subject;

    if (matches_client(subject->client) || (finding->harm && matches_client(finding->harm->last.subject.client)))
        return true;
    if (subject->client)
        return !subject->client->id && hits_client_on_host(finding->cited_client, subject->client->host);
    return finding->cause->is_cluster_wide && subject->broker && hits_client_of_broker(finding, subject->broker);
}

static bool
is_about_selected(const kafka_finding *finding)
{
    const kafka_subject *subject = &finding->subject;
    const kafka_topic *topic = subject->topic;
    const char *client_group = subject->client ? subject->client->group : NULL;
    const char *group = subject->group ? subject->group : client_group;
    const kafka_broker *broker =
        subject->broker || finding->has_several_brokers ? subject->broker : finding->first_broker;
    const bool found[] = {
        [CLIENT] = selectors[CLIENT] && hits_selected_client(finding),
        [TOPIC] = topic && matches_topic(topic->name, topic->id_text, kafka_probable_name(topic)),
        [GROUP] = matches_name(GROUP, group),
        [BROKER] = matches_broker(broker),
    };

    /* What concerns the capture itself, such as dropped packets, limits every answer. */
    if (finding->cause->limits_verdict || (!subject->client && !subject->topic && !subject->group && !subject->broker))
        return true;
    for (unsigned kind = 0; kind < array_length(found); kind++)
        if (selectors[kind] && !found[kind])
            return false;
    return true;
}

bool
kafka_is_traffic_selected(const kafka_client *client, const kafka_broker *broker)
{
    return (!selectors[CLIENT] || matches_client(client)) && (!selectors[BROKER] || matches_broker(broker));
}

static bool
is_unfounded(const kafka_finding *finding)
{
    return matches_name(UNFOUNDED, finding->cause->name);
}

static bool
is_ignored(const kafka_finding *finding)
{
    return matches_name(IGNORE, finding->cause->name) || is_unfounded(finding);
}

static bool
has_selected_cause(const kafka_finding *finding)
{
    return !selectors[CAUSE] || matches_name(CAUSE, finding->cause->name);
}

bool
kafka_is_client_selected(const kafka_client *client)
{
    return !selectors[CLIENT] || matches_client(client);
}

bool
kafka_is_in_verdict(const kafka_client *client)
{
    if (!kafka_is_client_selected(client))
        return false;
    if (!selectors[GROUP] || !client)
        return true;

    GPtrArray *groups = kafka_list_groups_of(client);
    bool has_group = matches(GROUP, (const char *const *)groups->pdata, groups->len);
    g_ptr_array_unref(groups);
    return has_group;
}

bool
kafka_is_broker_selected(const kafka_broker *broker)
{
    return !selectors[BROKER] || matches_broker(broker);
}

bool
kafka_are_names_selected(const kafka_client *client, const char *const topic[3], const GPtrArray *groups)
{
    bool has_topic = !selectors[TOPIC] || matches_topic(topic[0], topic[1], topic[2]);
    bool has_group = !selectors[GROUP] || matches(GROUP, (const char *const *)groups->pdata, groups->len);

    return has_topic && has_group && kafka_is_client_selected(client);
}

void
kafka_print_selected_brokers(void)
{
    for (const kafka_broker *broker = kafka_first_broker(); broker; broker = kafka_table_next(broker)) {
        if (!kafka_is_broker_selected(broker))
            continue;
        wmem_strbuf_t *line = kafka_new_typed_line("broker");
        kafka_add_json_text(line, "broker", broker->label);
        kafka_print_json_line(line);
    }
}

void
kafka_select_findings(GPtrArray *findings)
{
    unsigned kept = 0;

    ignored_ones = unselected_ones = (omissions){ 0, KAFKA_NOTE };
    for (unsigned first = 0, end = 0; first < findings->len; first = end) {
        const kafka_finding *cause = findings->pdata[first];
        bool is_selected = false;
        for (; end < findings->len; end++) {
            const kafka_finding *finding = findings->pdata[end];
            if (end > first && !finding->symptom_of)
                break;
            if (is_about_selected(finding) && has_selected_cause(finding) && !is_ignored(finding))
                is_selected = true;
            if (selectors[TOPIC] && kafka_is_cause(finding->cause, "topic_ids_without_names"))
                kafka_report_missed(KAFKA_MISSED_TOPICS);
        }

        if (is_unfounded(cause))
            continue;
        if (is_ignored(cause) || !is_selected) {
            omissions *left_out = is_ignored(cause) ? &ignored_ones : &unselected_ones;
            left_out->count++;
            left_out->worst = MAX(left_out->worst, cause->severity);
        } else {
            for (unsigned i = first; i < end; i++)
                if (!is_ignored(findings->pdata[i]))
                    findings->pdata[kept++] = findings->pdata[i];
        }
    }
    g_ptr_array_set_size(findings, (int)kept);
}

static void
append_omissions(GString *text, const omissions *left_out, const char *reason)
{
    if (left_out->count > 0)
        g_string_append_printf(text, "%s %u %s finding%s (the worst: %s)",
                               text->len > 0 ? ", and" : "Left out:", left_out->count, reason,
                               KAFKA_PLURAL(left_out->count), kafka_severity_name(left_out->worst));
}

char *
kafka_describe_left_out(void)
{
    GString *text = g_string_new(NULL);

    append_omissions(text, &ignored_ones, "ignored");
    append_omissions(text, &unselected_ones, "unselected");
    g_string_append_c(text, '.');
    return g_string_free(text, ignored_ones.count + unselected_ones.count == 0);
}

/* ------------------------------------------------------------------------------------------ what the capture holds */

static bool
is_open(selector_kind kind)
{
    for (GSList *at = selectors[kind]; at; at = at->next)
        if (!((const selector *)at->data)->has_matched_exactly)
            return true;
    return false;
}

/* The cluster model keeps only the topics and groups that an analyzer has asked for. */
static tap_packet_status
add_message(void *data _U_, packet_info *pinfo, epan_dissect_t *edt _U_, const void *tapped, tap_flags_t flags _U_)
{
    const kafka_message_summary *message = tapped;

    for (const kafka_topic_row *row = is_open(TOPIC) ? message->topics : NULL; row; row = row->next) {
        const char *id = kafka_topic_label(pinfo->pool, &(kafka_topic_row){ .id = row->id }, KAFKA_LONGEST_TOPIC);
        matches_topic(kafka_topic_label(pinfo->pool, row, KAFKA_LONGEST_TOPIC), id, NULL);
    }
    for (const kafka_field *field = is_open(GROUP) ? message->fields : NULL; field; field = field->next)
        if (field->role == KAFKA_GROUP_ID || field->decided_role == KAFKA_GROUP_ID)
            matches_name(GROUP, kafka_span_text(pinfo->pool, kafka_span_of(message, field)));
    if (is_open(GROUP) && message->exchange)
        matches_name(GROUP, kafka_parties_of(message->exchange)->group_id);
    return TAP_PACKET_DONT_REDRAW;
}

/* Does the capture lack all given clients, or all given topics, and so on? Nothing can then be selected. */
static bool
selects_nothing(void)
{
    for (unsigned kind = 0; kind < IGNORE; kind++) {
        bool has_match = false;
        for (GSList *at = selectors[kind]; at && !has_match; at = at->next)
            has_match = ((const selector *)at->data)->has_matched;
        if (selectors[kind] && !has_match)
            return true;
    }
    return false;
}

void
kafka_resolve_selectors(void)
{
    for (const kafka_client *client = selectors[CLIENT] ? kafka_first_client() : NULL; client;
         client = kafka_table_next(client))
        matches_client(client);
    for (unsigned kind = 0; kind < KINDS; kind++) {
        for (GSList *at = selectors[kind]; at; at = at->next) {
            selector *one = at->data;
            if (one->has_matched_exactly)
                one->is_pattern = false;
        }
    }
}

void
kafka_check_selectors(void)
{
    GString *missing = g_string_new(NULL);

    for (const kafka_broker *broker = selectors[BROKER] ? kafka_first_broker() : NULL; broker;
         broker = kafka_table_next(broker))
        matches_broker(broker);
    for (unsigned kind = 0; kind < IGNORE; kind++) {
        for (GSList *at = selectors[kind]; at; at = at->next) {
            const selector *one = at->data;
            if (!one->has_matched)
                g_string_append_printf(missing, "%s no %s \"%s\"", missing->len > 0 ? "," : "the capture has",
                                       kind_names[kind], one->name);
        }
    }
    if (missing->len > 0) {
        wmem_strbuf_t *facts = kafka_new_typed_line("unmatched");
        kafka_add_json_flag(facts, "selects_nothing", selects_nothing());
        kafka_refuse_with_facts(NAME, missing->str, facts);
    }
    g_string_free(missing, true);
    for (GSList *at = selectors[BROKER]; at; at = at->next)
        kafka_print_unknown_listeners(((const selector *)at->data)->given, matches_broker);
}

/* --------------------------------------------------------------------------------------------------------- listener */

/* Refuses an unknown cause with a list of all causes, in which the command looks for the nearest one. */
static void
check_cause(const char *name)
{
    for (unsigned i = 0; i < kafka_causes->len; i++)
        if (kafka_is_cause(kafka_causes->pdata[i], name))
            return;

    wmem_strbuf_t *reason = wmem_strbuf_new(wmem_epan_scope(), "");
    wmem_strbuf_t *facts = kafka_new_typed_line("unknown_cause");

    wmem_strbuf_append_printf(reason, "there is no cause \"%s\"\nThe causes are:", name);
    kafka_add_json_text(facts, "name", name);
    kafka_add_json(facts, "causes", "[");
    for (unsigned i = 0; i < kafka_causes->len; i++) {
        const kafka_cause *cause = kafka_causes->pdata[i];
        wmem_strbuf_append_printf(reason, " %s", cause->name);
        kafka_add_json_text(facts, NULL, cause->name);
    }
    wmem_strbuf_append_c(facts, ']');
    kafka_refuse_with_facts(NAME, wmem_strbuf_get_str(reason), facts);
}

static void
start(const char *argument, const char *rest)
{
    static bool is_listening;
    char **words = g_strsplit(*rest == ',' ? rest + 1 : "", "=", 2);
    bool is_pattern = kafka_take_pattern_mark(words[0]);
    unsigned kind = 0;

    while (kind < KINDS && g_strcmp0(words[0], kind_names[kind]) != 0)
        kind++;
    if (kind == KINDS || !words[1] || !*words[1])
        kafka_refuse_statistic(argument, "expected client=, topic=, group=, broker=, ignore= or cause=, and a name");
    else if (kind == IGNORE || kind == CAUSE || kind == UNFOUNDED)
        check_cause(words[1]);
    if (kind == CAUSE && g_strcmp0(words[1], "protocol_violation") == 0)
        kafka_checks_all_records = true;

    selector *one = g_new0(selector, 1);
    one->is_pattern = is_pattern;
    one->given = g_strdup(words[1]);
    one->name = kafka_span_label(NULL, kafka_span_from(one->given), KAFKA_LONGEST_NAME);
    selectors[kind] = g_slist_append(selectors[kind], one);
    g_strfreev(words);
    if ((kind == TOPIC || kind == GROUP) && !is_listening) {
        is_listening = true;
        kafka_listen(argument, "", "kafka", selectors, TL_REQUIRES_NOTHING, add_message, NULL);
    }
}

void
kafka_register_selection(void)
{
    static const kafka_statistic selection = { .name = NAME, .start = start, .reads_options = true };

    kafka_register_statistic(&selection);
}
