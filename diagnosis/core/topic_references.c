/* topic_references.c
 * Topics in the texts of findings, whose names the capture may show only later
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "topic_references.h"

#include <stdlib.h>

#include "state/table.h"

/* A reference is a number between two marks. Text from the wire has no control characters, because they are escaped. */
#define NAME_MARK     '\002'
#define ARGUMENT_MARK '\003'
#define PLACEHOLDER   "TOPIC"

static kafka_table numbers = KAFKA_TABLE_OF(unsigned, "topics", .lifetime = KAFKA_LASTING);           /* by topic */
static kafka_table topics = KAFKA_TABLE_OF(const kafka_topic *, "topics", .lifetime = KAFKA_LASTING); /* by number */

static const char *
refer_to(const kafka_topic *topic, char mark)
{
    unsigned *number = kafka_table_get(&numbers, (kafka_key){ .first = topic });
    char text[sizeof "[4294967295]"];

    if (*number == 0) {
        *number = kafka_table_size(&topics) + 1;
        *(const kafka_topic **)kafka_table_get(&topics, (kafka_key){ .number = *number }) = topic;
    }
    snprintf(text, sizeof text, "%c%u%c", mark, *number, mark);
    return kafka_keep_text(text);
}

static const char *
argument_for(const kafka_topic *topic)
{
    return kafka_topic_is_named(topic) && kafka_is_plain_argument(topic->name) ? topic->name : PLACEHOLDER;
}

const char *
kafka_mention_topic(const kafka_topic *topic)
{
    return topic->has_name ? topic->name : refer_to(topic, NAME_MARK);
}

const char *
kafka_topic_argument(const kafka_topic *topic)
{
    return topic->has_name ? argument_for(topic) : refer_to(topic, ARGUMENT_MARK);
}

char *
kafka_with_topic_names(wmem_allocator_t *scope, const char *text)
{
    static const char marks[] = { NAME_MARK, ARGUMENT_MARK, '\0' };
    const char *mark = text && kafka_table_size(&topics) > 0 ? strpbrk(text, marks) : NULL;

    if (!mark)
        return (char *)text;

    wmem_strbuf_t *copy = wmem_strbuf_new(scope, "");
    for (char *end; mark; mark = strpbrk(text, marks)) {
        const kafka_topic *const *topic =
            kafka_table_find(&topics, (kafka_key){ .number = strtol(mark + 1, &end, 10) });
        const char *name = !topic ? PLACEHOLDER : *mark == NAME_MARK ? (*topic)->name : argument_for(*topic);
        wmem_strbuf_append_printf(copy, "%.*s%s", (int)(mark - text), text, name);
        text = *end == *mark ? end + 1 : end;
    }
    wmem_strbuf_append(copy, text);
    return wmem_strbuf_finalize(copy);
}
