/* unrevoked_tasks.c
 * A member of a Streams group does not give up a task (KIP-1071)
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "slow_rebalance.h"

#include "diagnosis/core/format.h"

/*
 * A heartbeat moves a member to the group's newest epoch, unless it still has tasks to give up
 * (CurrentAssignmentBuilder). So another member's higher epoch shows that even if the capture lacks all assignments.
 *
 * Heartbeats list tasks only when these change. In a capture from the middle, a member's commits show what it runs: a
 * task reads the partition with its number of each source topic of its subtopology.
 */

#define MAX_HOLDINGS 4096 /* of one stream thread. Each heartbeat takes time for all of them. */

static const char advice[] =
    "A stream thread gives up tasks only between two calls of poll(), while another thread sends its heartbeats. Take "
    "a thread dump of that instance: look for a processor that blocks, or for a slow commit or flush of a state store. "
    "The task cannot move until then, or until max.poll.interval.ms has passed and the member is removed.";

typedef struct {
    int64_t epoch;  /* the highest one that a member has received */
    uint32_t frame; /* the last one that shows it */
} group_state;

typedef struct {
    kafka_sighting since; /* the first of the consecutive responses that leave it tasks to give up; zero: it has none */
    kafka_sighting last;  /* its last response */
    uint32_t assigned;    /* the frame of its last assignment; 0: unknown */
    unsigned holding_count;
} member;

/* An active task that a member has not given up, or a partition that it has committed. */
typedef struct {
    bool is_task;
    uint32_t assigned; /* the last frame that has assigned it */
} holding;

typedef struct {
    const char *subtopology;
    bool is_repartition;
} source;

static kafka_table groups = KAFKA_TABLE_OF(group_state, "groups");
static kafka_table members = KAFKA_TABLE_OF(member, "group members"); /* by group and member */
/* By member, subtopology or topic, and partition */
static kafka_table holdings = KAFKA_TABLE_OF(holding, "tasks", .has_owners = true);
static kafka_table sources = KAFKA_TABLE_OF(source, "topics", .has_owners = true); /* by group and topic */

/* ----------------------------------------------------------------------------------------------- topology and tasks */

/* The topic that a subtopology writes to looks like a source, but the one that reads it also gives its settings. */
static void
learn_topology(group_state *group, const kafka_message_summary *request)
{
    const kafka_field *field = request->fields;
    const char *subtopology = NULL;

    if (!kafka_find_field(field, KAFKA_SUBTOPOLOGY_ID))
        return;
    kafka_release_owned(kafka_owner_of(group));
    for (const kafka_topic_row *row = request->topics; row; row = row->next) {
        for (; field && field->value.offset < row->name.at; field = field->next)
            if (field->role == KAFKA_SUBTOPOLOGY_ID)
                subtopology = kafka_keep_name(kafka_span_of(request, field));
        if (!subtopology || row->name.length == 0)
            continue;

        source *read = kafka_table_get(&sources, (kafka_key){ kafka_owner_of(group), kafka_topic_of(row), 0 });
        bool has_settings = field && field->role == KAFKA_INTERNAL_NUM_PARTITIONS &&
                            field->value.offset == row->name.at + row->name.length;
        if (!read->is_repartition)
            *read = (source){ subtopology, has_settings };
    }
}

/* NULL if the message does not list the active tasks, because they are unchanged. */
static const kafka_field *
active_tasks_in(const kafka_message_summary *message)
{
    const kafka_field *list = kafka_find_field(message->fields, KAFKA_ACTIVE_TASKS);

    return list && list->value.number >= 0 ? list : NULL;
}

static holding *
hold(member *known, kafka_key key)
{
    known->holding_count += kafka_table_add(&holdings, key);
    return kafka_table_get(&holdings, key);
}

/* The partitions of each subtopology follow it, and the standby tasks follow the active ones. */
static void
hold_tasks(const kafka_event *event, member *known, const kafka_field *list)
{
    const kafka_field *field = list->next;
    const char *subtopology = NULL;

    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        for (; field && field->value.offset <= row->at; field = field->next) {
            if (field->role == KAFKA_STANDBY_TASKS)
                return;
            if (field->role == KAFKA_TASK_SUBTOPOLOGY)
                subtopology = kafka_keep_name(kafka_span_of(event->message, field));
        }
        if (!subtopology)
            continue;

        holding *task = hold(known, (kafka_key){ kafka_owner_of(known), subtopology, row->partition });
        task->is_task = true;
        if (!event->message->is_request)
            task->assigned = event->now.frame;
    }
}

/* The member has given up all that is not in its assignment. */
static void
release_others(member *known)
{
    for (holding *one = kafka_first_owned(&holdings, kafka_owner_of(known)), *next; one; one = next) {
        next = kafka_next_owned(one);
        if (known->assigned == 0 || one->assigned != known->assigned) {
            kafka_table_remove(one);
            known->holding_count--;
        }
    }
}

static bool
holds_other_task(const member *known)
{
    for (const holding *one = kafka_first_owned(&holdings, kafka_owner_of(known)); one; one = kafka_next_owned(one))
        if (one->is_task && known->assigned != 0 && one->assigned != known->assigned)
            return true;
    return false;
}

/* ----------------------------------------------------------------------------------------------------------- report */

/* Returns a text such as "task 0_2", to be freed with g_free(). */
static char *
name_other_tasks(const group_state *group, const member *known)
{
    GPtrArray *all = g_ptr_array_new_with_free_func(g_free);
    kafka_owner *owner = kafka_owner_of(known);
    kafka_names names = { 0 };

    for (const holding *one = kafka_first_owned(&holdings, owner); one && known->assigned != 0;
         one = kafka_next_owned(one)) {
        kafka_key key = *kafka_key_of(one);
        if (!one->is_task) {
            const source *read = kafka_table_find(&sources, (kafka_key){ kafka_owner_of(group), key.second, 0 });
            key.second = read ? read->subtopology : NULL;
        }

        const holding *task = key.second ? kafka_table_find(&holdings, key) : NULL;
        if (key.second && (!task || task->assigned != known->assigned))
            g_ptr_array_add(all, g_strdup_printf("%s_%" PRId64, (const char *)key.second, key.number));
    }
    g_ptr_array_sort(all, kafka_compare_texts);
    for (unsigned i = 0; i < all->len; i++)
        if (i == 0 || strcmp(all->pdata[i], all->pdata[i - 1]) != 0)
            kafka_add_name(&names, all->pdata[i]);

    const char *noun = names.count > 1 ? "tasks " : "task ";
    char *text = names.count > 0 ? kafka_join_names(noun, &names) : g_strdup("a task");
    g_ptr_array_unref(all);
    return text;
}

static void
report(const kafka_event *event, const group_state *group, const member *known)
{
    kafka_occurrence found = kafka_occurrence_between(&kafka_slow_rebalance, known->since, known->last);
    char *tasks = name_other_tasks(group, known);

    found.subject = (kafka_subject){ .client = event->connection->client, .group = event->group->name };
    found.advice = advice;
    kafka_add_evidence(&found,
                       "From frame %u to frame %u, member %s keeps sending heartbeats, but the coordinator leaves it "
                       "at its epoch, as it does until a member has given up the tasks that are no longer its own.",
                       known->since.when.frame, event->now.frame, event->request->member);
    kafka_report(&found, KAFKA_SAYS_CLIENT | KAFKA_SAYS_GROUP, KAFKA_HELD_UP ": it did not give up %s",
                 event->connection->client->label, event->group->name, kafka_seconds_of(&found), tasks);
    g_free(tasks);
}

/* --------------------------------------------------------------------------------------------------------- messages */

static bool
is_of_streams_member(const kafka_event *event)
{
    return event->group && event->group->protocol == KAFKA_STREAMS_GROUP && event->request && event->request->member;
}

static void
forget(member *known)
{
    kafka_release_owned(kafka_owner_of(known));
    *known = (member){ 0 };
}

/* A message that the capture lacks may have changed its tasks. */
static member *
member_of(const kafka_event *event)
{
    member *known = kafka_table_get(&members, (kafka_key){ event->group, event->request->member, 0 });

    if (known->last.when.frame != 0 && kafka_has_gap_after(known->last.connection, known->last.when.frame))
        forget(known);
    if (known->holding_count > MAX_HOLDINGS) {
        known->assigned = 0;
        release_others(known);
    }
    return known;
}

static void
on_request(const kafka_event *event)
{
    if (!is_of_streams_member(event) || event->message->is_partial)
        return;

    member *known = member_of(event);
    if (event->message->exchange->api_key != KAFKA_API_STREAMS_GROUP_HEARTBEAT) {
        for (const kafka_partition_row *row = event->message->partitions; row; row = row->next)
            hold(known, kafka_key_of_row(kafka_owner_of(known), row));
        return;
    }
    learn_topology(kafka_table_get(&groups, (kafka_key){ .first = event->group }), event->message);

    const kafka_field *list = active_tasks_in(event->message);
    if (list) {
        release_others(known);
        hold_tasks(event, known, list);
    }
}

static void
on_response(const kafka_event *event)
{
    if (event->message->exchange->api_key != KAFKA_API_STREAMS_GROUP_HEARTBEAT || !is_of_streams_member(event))
        return;

    group_state *group = kafka_table_get(&groups, (kafka_key){ .first = event->group });
    member *known = member_of(event);
    int64_t epoch = kafka_number_in(event->message, KAFKA_MEMBER_EPOCH, 0);
    if (event->message->errors || event->message->is_partial || epoch <= 0) {
        forget(known);
        return;
    }

    /* The epochs of a group that was deleted begin again. */
    if (epoch >= group->epoch || event->request->generation == 0 ||
        kafka_clock_steps_between(group->frame, event->now.frame))
        *group = (group_state){ epoch, event->now.frame };

    const kafka_field *list = active_tasks_in(event->message);
    if (list) {
        known->assigned = event->now.frame;
        hold_tasks(event, known, list);
    }
    known->last = kafka_sighting_at(event);
    if (epoch != event->request->generation) {
        release_others(known);
        known->since = (kafka_sighting){ 0 };
    } else if (epoch == group->epoch && !holds_other_task(known)) {
        known->since = (kafka_sighting){ 0 };
    } else if (known->since.when.frame == 0) {
        known->since = known->last;
    } else if (event->now.ns - known->since.when.ns >= KAFKA_MIN_REBALANCE_DELAY) {
        report(event, group, known);
    }
}

const kafka_analyzer kafka_unrevoked_tasks_analyzer = {
    .apis = KAFKA_APIS(KAFKA_API_STREAMS_GROUP_HEARTBEAT, KAFKA_API_OFFSET_COMMIT, KAFKA_API_TXN_OFFSET_COMMIT),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES, KAFKA_SUBTOPOLOGY_ID, KAFKA_INTERNAL_NUM_PARTITIONS, KAFKA_ACTIVE_TASKS,
                         KAFKA_STANDBY_TASKS, KAFKA_TASK_SUBTOPOLOGY),
    .on_request = on_request,
    .on_response = on_response,
};
