/* commit_lag.c
 * The lag of a group behind its committed offsets: the field kafka.commit_lag, and its course
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "commit_lag.h"

#include "positions.h"
#include "wireshark/needs.h"
#include "wireshark/registrar.h"

/* A group with more partitions is not measured at each response, so that the work is linear in the capture. */
#define PARTITIONS_PER_RESPONSE 256
#define MAX_GAP                 (10 * KAFKA_SECOND)

static int hf_commit_lag = -1;

static hf_register_info fields[] = {
    { &hf_commit_lag,
      { "Commit lag of the group", "kafka.commit_lag", FT_INT64, BASE_DEC, NULL, 0,
        "A lower bound of the offsets between the group's committed offsets and the ends of its partitions. It leaves "
        "out partitions whose end is not in the capture. Without a committed offset, it counts from the fetched one",
        HFILL } },
};

static kafka_table courses = KAFKA_TABLE_OF(kafka_lag_course, "groups", .lifetime = KAFKA_LASTING, .is_optional = true);

static void
add_sample(kafka_lag_course *course, kafka_moment when, int64_t lag)
{
    if (course->count == KAFKA_LAG_SAMPLES) {
        course->count /= 2;
        course->interval = (when.ns - course->samples[0].when.ns) / course->count;
        for (size_t i = 0; i < course->count; i++)
            course->samples[i] =
                course->samples[2 * i + (course->samples[2 * i + 1].lag >= course->samples[2 * i].lag)];
    }

    unsigned last = course->count - 1;
    int64_t interval = MAX(course->interval, KAFKA_SECOND / 10);
    if (course->count == 0 || when.ns / interval != course->samples[last].when.ns / interval)
        last = course->count++;
    else if (lag < course->samples[last].lag)
        return;
    course->samples[last].when = when;
    course->samples[last].lag = lag;
}

static int64_t
offset_of(const kafka_reading *reading)
{
    if (reading->committed >= 0)
        return kafka_committed_position(reading).offset;

    kafka_position fetched = kafka_fetched_position(reading);
    return fetched.is_exact ? MAX(fetched.offset, reading->first_end) : KAFKA_ABSENT;
}

void
kafka_measure_commit_lag(const kafka_event *event, kafka_account *account)
{
    int64_t total = KAFKA_ABSENT;

    account->lag_cost -= PARTITIONS_PER_RESPONSE;
    if (account->lag_cost > 0 && event->now.ns - account->lag_measured < MAX_GAP)
        return;
    account->lag_cost = 0;
    account->lag_measured = event->now.ns;
    for (const kafka_subscription *topic = kafka_first_subscription(account); topic; topic = kafka_next_owned(topic)) {
        if (account->has_committed && !topic->has_committed && !topic->topic->has_name) /* it counts under its name */
            continue;
        for (const kafka_reading *at = kafka_first_reading(topic); at; at = kafka_next_owned(at), account->lag_cost++) {
            int64_t lag = kafka_lag_from(at, offset_of(at));
            if (lag >= 0 && !kafka_is_given_up(at))
                total = kafka_add_lags(total, lag);
        }
    }
    if (total < 0)
        return;

    const kafka_exchange *exchange = event->message->exchange;
    (exchange->learned ? exchange->learned : kafka_new_learned(exchange, 0))->commit_lag = total;
    if (kafka_statistic_needs(KAFKA_NEEDS_FINDINGS)) {
        kafka_lag_course *course = kafka_table_get(&courses, (kafka_key){ account->group, account->cluster, 0 });
        course->group = account->group;
        add_sample(course, event->now, total);
    }
}

const kafka_lag_course *
kafka_first_lag_course(void)
{
    return kafka_table_first(&courses);
}

bool
kafka_commit_lag_is_referenced(void)
{
    return proto_registrar_get_nth((unsigned)hf_commit_lag)->ref_type != HF_REF_TYPE_NONE;
}

void
kafka_show_commit_lag(tvbuff_t *tvb, proto_tree *tree, const kafka_message_summary *message)
{
    const kafka_learned *learned = tree && message->exchange ? message->exchange->learned : NULL;

    if (learned && !message->is_request && !message->is_second_leg && learned->commit_lag >= 0)
        proto_item_set_generated(proto_tree_add_int64(tree, hf_commit_lag, tvb, 0, 0, learned->commit_lag));
}

void
kafka_register_commit_lag(void)
{
    kafka_adopt_fields(proto_kafka, fields, array_length(fields));
}
