/* topic_id_lines.c
 * tshark -z kafka,ids[,watch]: lets a command select topics whose names come later than their IDs
 *
 * The internal statistic kafka,ids prints the name of each topic ID at the end of the capture. With the option watch,
 * it prints those that are known when kafka,only first meets an ID without a name. The command then finds the names
 * (cli/late_names.py) and starts again.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "statistics.h"

#include <stdio.h>

#include "conversation/topic_ids.h"
#include "message/selection.h"
#include "types/labels.h"

/*
 * At the end of the capture, it prints {"type":"topic","topic_id":ID,"topic":NAME} for each ID that has a name.
 *
 * With "watch", it prints those lines when -z kafka,only first lacks the name of an ID, and then
 * {"type":"unnamed_topic"}. Up to that line, a run that knows these and more names selects the same messages.
 */

static void
print_topic(const uint8_t *id, const char *name)
{
    wmem_strbuf_t *line = kafka_new_typed_line("topic");
    char id_text[KAFKA_UUID_TEXT];

    kafka_format_uuid(id_text, id);
    kafka_add_json_text(line, "topic_id", id_text);
    kafka_add_json_text(line, "topic", name);
    kafka_print_json_line(line);
}

static void
print_topics(void *data _U_)
{
    kafka_visit_named_topics(print_topic);
}

static void
report_unnamed_topic(void)
{
    kafka_selection.on_unnamed_topic = NULL;
    kafka_visit_named_topics(print_topic);
    kafka_print_json_line(kafka_new_typed_line("unnamed_topic"));
    fflush(stdout);
}

void
kafka_start_topic_id_lines(const char *argument, const char *rest)
{
    static char listener; /* its address identifies the listener */

    if (!*rest)
        kafka_listen(argument, "", "kafka", &listener, TL_REQUIRES_NOTHING, NULL, print_topics);
    else if (strcmp(rest, ",watch") == 0)
        kafka_selection.on_unnamed_topic = report_unnamed_topic;
    else
        kafka_refuse_statistic(argument, "its only option is watch");
}
