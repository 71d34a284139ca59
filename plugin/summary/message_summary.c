/* message_summary.c
 * The summary of a message: what the Info column, statistics and analyzers read
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "message_summary.h"

#include <epan/charsets.h>
#include <epan/strutil.h>
#include <wsutil/str_util.h>
#include <wsutil/utf8_entities.h>

#include "messages.h"
#include "types/ascii.h"
#include "types/labels.h"
#include "types/safe_text.h"

int16_t
kafka_first_error(const kafka_message_summary *message)
{
    for (const kafka_error_row *error = message->errors; error; error = error->next)
        if (!error->is_forwarded)
            return error->code;
    return 0;
}

void
kafka_withhold_values(kafka_message_summary *message, wmem_allocator_t *pool)
{
    const kafka_field *client = message->is_request ? message->fields : NULL; /* the header precedes the body */

    client = kafka_find_field(client, KAFKA_CLIENT_ID);
    message->fields = client ? (kafka_field *)wmem_memdup(pool, client, sizeof *client) : NULL;
    if (message->fields)
        message->fields->next = NULL;
    message->topics = NULL;
    message->partitions = NULL;
    message->brokers = NULL;
    message->members = NULL;
    if (message->is_malformed)
        message->errors = NULL;
}

const char *
kafka_error_name(const kafka_message_summary *message, int16_t code)
{
    return message->is_legacy ? try_val_to_str_ext((uint32_t)code, &kafka_legacy_error_values)
                              : kafka_name_of_error(code);
}

char *
kafka_span_text(wmem_allocator_t *scope, kafka_span span)
{
    if (span.length == 0) /* a null string has no bytes */
        return wmem_strdup(scope, "");
    if (kafka_is_printable(span.bytes, span.length) || g_utf8_validate(span.bytes, (gssize)span.length, NULL))
        return kafka_copy_text(scope, span.bytes, span.length);
    return (char *)get_utf_8_string(scope, (const uint8_t *)span.bytes, (int)span.length);
}

/* Frees `text` if there is a replacement. */
static char *
replace(wmem_allocator_t *scope, char *text, char *replacement)
{
    if (!replacement)
        return text;
    wmem_free(scope, text);
    return replacement;
}

static char *
with_ellipsis(wmem_allocator_t *scope, char *text)
{
    return replace(scope, text, wmem_strconcat(scope, text, UTF8_HORIZONTAL_ELLIPSIS, NULL));
}

static char *
make_label(wmem_allocator_t *scope, kafka_span span, uint32_t limit, bool is_for_tree)
{
    uint32_t length = MIN(span.length, limit);

    while (length > 0 && length < span.length && (span.bytes[length] & 0xc0) == 0x80) /* inside a character */
        length--;

    char *label = kafka_is_printable(span.bytes, length) ? kafka_copy_text(scope, span.bytes, length)
                                                         : format_text(scope, (const void *)span.bytes, length);
    bool is_cut = length < span.length;
    if (is_cut) /* The ellipsis also tells kafka_conceal_secrets() that a secret may lack its end. */
        label = with_ellipsis(scope, label);
    if (is_for_tree)
        return label;

    label = replace(scope, label, kafka_escape_separators(scope, label));
    label = replace(scope, label, kafka_conceal_secrets(scope, label));
    if (is_cut && !g_str_has_suffix(label, UTF8_HORIZONTAL_ELLIPSIS)) /* it was concealed as a part of a password */
        label = with_ellipsis(scope, label);
    return label;
}

char *
kafka_span_label(wmem_allocator_t *scope, kafka_span span, uint32_t limit)
{
    return make_label(scope, span, limit, false);
}

const char *
kafka_field_in_schema(wmem_allocator_t *pool, int hf)
{
    char *name = wmem_strdup(pool, kafka_name_of(hf)), *end = name;

    for (const char *label = kafka_name_of(hf), *at = label; *at; at++)
        if (*at != ' ' && *at != '_')
            *end++ = at == label || at[-1] == ' ' || at[-1] == '_' ? g_ascii_toupper(*at) : *at;
    *end = '\0';
    return name;
}

kafka_span
kafka_take_line(const char **text, size_t width)
{
    const char *line = *text;
    size_t first_word = strcspn(line, " "), length = strlen(line);

    if (length > width) {
        length = MAX(width, first_word);
        while (length > first_word && line[length] != ' ')
            length--;
    }
    *text = line + length;
    if (**text != '\0') /* the space at which it is wrapped */
        (*text)++;
    return (kafka_span){ line, (uint32_t)length, 0 };
}

char *
kafka_topic_label(wmem_allocator_t *scope, const kafka_topic_row *topic, uint32_t limit)
{
    if (topic->name.length > 0)
        return kafka_span_label(scope, topic->name, limit);
    if (!topic->id)
        return NULL;

    char *label = (char *)wmem_alloc(scope, KAFKA_UUID_TEXT);
    kafka_format_uuid(label, topic->id);
    return label;
}

char *
kafka_topic_in_tree(wmem_allocator_t *scope, const kafka_topic_row *topic, uint32_t limit)
{
    if (topic->name.length > 0)
        return make_label(scope, topic->name, limit, true);
    return topic->id ? kafka_topic_label(scope, topic, limit) : wmem_strdup(scope, "");
}
