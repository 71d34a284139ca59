/* topic_file.c
 * Reads topic IDs and names from a file
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "topic_file.h"

#include <glib.h>
#include <string.h>

#include "types/text.h"
#include "wireshark/text_file.h"

#define MAX_FILE_SIZE ((size_t)512 << 20) /* --describe prints about 100 bytes for each partition */
#define MAX_WORDS     16                  /* of a line; the rest is ignored */
#define BASE64_LENGTH 22
#define UUID_LENGTH   36
#define ALPHANUMERIC  G_CSET_A_2_Z G_CSET_a_2_z G_CSET_DIGITS
#define ID_CHARACTERS ALPHANUMERIC "-_+/"
#define SEPARATORS    " \t,;:=|\"'\xc2\xa0" /* the last two bytes are a no-break space */

typedef struct {
    kafka_topic_sink add;
    unsigned topics;
    bool has_late_names; /* its heading puts them after the second column */
} topic_file;

/* Kafka prints IDs in URL-safe base64, librdkafka in standard base64, and tshark -T fields as UUIDs. */
static bool
parse_id(const char *word, uint8_t *id)
{
    if (g_uuid_string_is_valid(word)) {
        for (unsigned i = 0; i < KAFKA_TOPIC_ID_LENGTH; i++, word += 2) {
            if (*word == '-')
                word++;
            id[i] = (uint8_t)(g_ascii_xdigit_value(word[0]) << 4 | g_ascii_xdigit_value(word[1]));
        }
        return true;
    }
    if (strspn(word, ID_CHARACTERS) != BASE64_LENGTH || word[BASE64_LENGTH] ||
        !strchr("AQgw", word[BASE64_LENGTH - 1])) /* the last digit has only two bits */
        return false;

    char *padded = g_strdelimit(g_strdelimit(g_strconcat(word, "==", NULL), "-", '+'), "_", '/');
    gsize length;
    memcpy(id, g_base64_decode_inplace(padded, &length), KAFKA_TOPIC_ID_LENGTH);
    g_free(padded);
    return true;
}

/* Tells a damaged entry from a heading or a log message. */
static bool
resembles_id(const char *word)
{
    size_t length = strspn(word, ID_CHARACTERS);

    return !word[length] && length >= BASE64_LENGTH - 4 && length <= UUID_LENGTH + 2;
}

/* A topic's name can be a valid ID by chance, but then it rarely has capital letters. */
static unsigned
id_likelihood(const char *word)
{
    uint8_t id[KAFKA_TOPIC_ID_LENGTH];

    if (!parse_id(word, id))
        return 0;
    if (strpbrk(word, G_CSET_A_2_Z))
        return 3;
    return strlen(word) == UUID_LENGTH ? 2 : 1;
}

/* Returns NULL, or what is wrong. */
static const char *
add_topic(topic_file *file, const char *id_text, const char *name)
{
    uint8_t id[KAFKA_TOPIC_ID_LENGTH];

    if (!parse_id(id_text, id))
        return "invalid topic ID";
    if (strspn(id_text, "A") == BASE64_LENGTH || strspn(id_text, "0-") == UUID_LENGTH) /* the topic has no ID */
        return NULL;
    if (name[strspn(name, ALPHANUMERIC "._-")] || strlen(name) > KAFKA_LONGEST_TOPIC)
        return "invalid topic name";
    file->topics++;
    return strcmp(file->add(id, name), name) == 0 ? NULL : "an earlier line has another name for this ID";
}

static unsigned
split_words(char *line, const char **words)
{
    unsigned count = 0;

    while (count < MAX_WORDS && *(line += strspn(line, SEPARATORS)) && *line != '#') {
        words[count++] = line;
        line += strcspn(line, SEPARATORS);
        if (*line)
            *line++ = '\0';
    }
    return count;
}

/* The first column whose title says that it has the names, or 0. */
static unsigned
column_of_names(const char *const *words, unsigned count)
{
    static const char *const titles[] = { "name", "topic", "topic_name", "topicname" };

    for (unsigned column = 0; column < count; column++)
        for (unsigned i = 0; i < G_N_ELEMENTS(titles); i++)
            if (g_ascii_strcasecmp(words[column], titles[i]) == 0)
                return column;
    return 0;
}

/* Returns NULL, or what is wrong. */
static const char *
read_line(topic_file *file, char *line)
{
    const char *words[MAX_WORDS];
    const char *label_end = line + strcspn(line, ":=");
    const char *comma = line + strcspn(line, ",;");
    bool has_empty_cell = *comma && comma[1 + strspn(comma + 1, " \"")] == *comma;
    unsigned count = split_words(line, words), ids = 0;

    /* "Topic: NAME  TopicId: ID ..." or "Topic: NAME  Partition: 0 ...", possibly after the prefix of a log */
    for (unsigned i = 0; i + 3 < count; i++)
        if (strcmp(words[i], "Topic") == 0)
            return strcmp(words[i + 2], "TopicId") == 0 ? add_topic(file, words[i + 3], words[i + 1]) : NULL;
    for (unsigned i = 0; i < count; i++)
        if (id_likelihood(words[i]) > 1)
            ids++;
    if (ids == 0 && file->topics == 0 && count > 2)
        file->has_late_names = column_of_names(words, count) >= 2;
    if (count >= 2 && !(has_empty_cell && words[0] < comma && comma < words[1])) {
        bool is_name_first = id_likelihood(words[1]) > id_likelihood(words[0]);
        const char *id = is_name_first ? words[1] : words[0];
        const char *name = is_name_first ? words[0] : words[1];
        /* With further columns, the ID's neighbor may be a label or a row's number, and the name may come later. */
        bool is_clear = ids == 1 && id_likelihood(id) > 1 && label_end > words[1] && name[strspn(name, G_CSET_DIGITS)];
        bool is_pair = count == 2 && (resembles_id(id) || resembles_id(name));
        bool begins_with_pair = count > 2 && is_clear && !file->has_late_names;
        if (is_pair || begins_with_pair)
            return add_topic(file, id, name);
    }
    return ids > 0 ? "expected one topic ID and one name in the first two columns" : NULL;
}

char *
kafka_read_topic_file(const char *path, kafka_topic_sink add)
{
    topic_file file = { .add = add };
    char *error, *text = kafka_read_text_file(path, MAX_FILE_SIZE, &error);
    unsigned number = 1, invalid = 0;

    if (!text)
        return error;

    GString *message = g_string_new(NULL);
    if (error)
        g_string_printf(message, "%s. ", error);
    g_free(error);
    for (char *line = text, *next; *line; line = next, number++) {
        char *end = line + strcspn(line, "\r\n");
        if (end[0] == '\r' && end[1] == '\n')
            next = end + 2;
        else
            next = *end != '\0' ? end + 1 : end;
        *end = '\0';
        const char *problem = read_line(&file, line);
        if (!problem)
            continue;
        invalid++;
        if (invalid == 1)
            g_string_append_printf(message, "Line %u: %s.", number, problem);
    }
    g_free(text);
    if (invalid > 1)
        g_string_append_printf(message, " In all, %u lines were skipped.", invalid);
    if (file.topics == 0)
        g_string_append_printf(message,
                               "%sNo topic ID found. Expected the output of kafka-topics.sh --describe "
                               "(Kafka 2.8 or later), or lines with an ID and a name.",
                               invalid > 0 ? " " : "");
    return g_string_free(message, message->len == 0);
}
