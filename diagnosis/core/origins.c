/* origins.c
 * -z kafka,origins: the files that the frames of a merged capture come from
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "origins.h"

#include <epan/dissectors/packet-tcp.h>
#include <epan/tap.h>
#include <wiretap/wtap.h>
#include <wsutil/filesystem.h>

#include "cluster/names.h"
#include "conversation/connection_table.h"
#include "statistics/statistics.h"
#include "summary/message_summary.h"
#include "wireshark/listeners.h"

#define MAX_LABEL 4096   /* bytes of a path */
#define MARK      "\001" /* text from the wire has no control characters: they are escaped */

/* Consecutive frames of one file. */
typedef struct {
    uint32_t start; /* in the merged capture */
    uint32_t frame; /* in the file */
    const char *path;
} run;

typedef struct {
    uint16_t ports[2];
} stream_ports;

static GArray *runs;      /* NULL: nobody has asked for origins */
static GArray *ports;     /* stream_ports, by tcp.stream */
static GHashTable *paths; /* a set, so that each path exists once */
static GHashTable *names; /* the last component of a path -> how many paths have it */

static const char *
keep_path(const char *text)
{
    char *path = g_hash_table_lookup(paths, text);

    if (!path) {
        path = g_strdup(text);
        g_hash_table_add(paths, path);
        unsigned count = GPOINTER_TO_UINT(g_hash_table_lookup(names, get_basename(path)));
        g_hash_table_insert(names, (void *)get_basename(path), GUINT_TO_POINTER(count + 1));
    }
    return path;
}

void
kafka_note_origin(const packet_info *pinfo)
{
    char *comment, *rest;

    if (!runs || !pinfo->rec->block ||
        wtap_block_get_nth_string_option_value(pinfo->rec->block, OPT_COMMENT, 0, &comment) != WTAP_OPTTYPE_SUCCESS ||
        !g_str_has_prefix(comment, "Frame ") || !g_utf8_validate(comment, -1, NULL))
        return;

    uint64_t frame = g_ascii_strtoull(comment + strlen("Frame "), &rest, 10);
    bool is_next = runs->len == 0 || g_array_index(runs, run, runs->len - 1).start < pinfo->num;
    if (is_next && frame > 0 && frame <= UINT32_MAX && g_str_has_prefix(rest, " of ")) {
        run next = { pinfo->num, (uint32_t)frame, keep_path(rest + strlen(" of ")) };
        g_array_append_val(runs, next);
    }
}

static tap_packet_status
add_segment(void *data _U_, packet_info *pinfo _U_, epan_dissect_t *edt _U_, const void *tapped, tap_flags_t flags _U_)
{
    const tcp_info_t *tcp = tapped;

    if (tcp->th_stream >= ports->len)
        g_array_set_size(ports, tcp->th_stream + 1);
    g_array_index(ports, stream_ports, tcp->th_stream) =
        (stream_ports){ { MIN(tcp->th_sport, tcp->th_dport), MAX(tcp->th_sport, tcp->th_dport) } };
    return TAP_PACKET_DONT_REDRAW;
}

static bool
is_merged(void)
{
    return runs && runs->len > 0;
}

kafka_frame_origin
kafka_origin_of(uint32_t frame)
{
    unsigned low = 0, high = runs ? runs->len : 0;

    while (low < high) {
        unsigned middle = low + (high - low) / 2;
        if (g_array_index(runs, run, middle).start <= frame)
            low = middle + 1;
        else
            high = middle;
    }
    if (low == 0)
        return (kafka_frame_origin){ NULL, frame };

    const run *found = &g_array_index(runs, run, low - 1);
    return (kafka_frame_origin){ found->path, found->frame + (frame - found->start) };
}

char *
kafka_frame_label(uint32_t frame)
{
    kafka_frame_origin origin = kafka_origin_of(frame);

    if (!origin.path)
        return g_strdup_printf("%u", frame);

    const char *name = get_basename(origin.path);
    bool is_unique = GPOINTER_TO_UINT(g_hash_table_lookup(names, name)) == 1;
    char *file = kafka_span_label(NULL, kafka_span_from(is_unique ? name : origin.path), MAX_LABEL);
    char *label = g_strdup_printf("%u of %s", origin.frame, file);
    wmem_free(NULL, file);
    return label;
}

char *
kafka_mark_arguments(wmem_allocator_t *scope, const char *format, va_list arguments)
{
    static GRegex *string;

    if (!is_merged())
        return NULL;
    if (!string)
        string = g_regex_new("%%(*SKIP)(*FAIL)|%[-.*0-9]*s", G_REGEX_RAW, 0, NULL);

    char *marked = g_regex_replace(string, format, -1, 0, MARK "\\0" MARK, 0, NULL);
    char *text = marked ? wmem_strdup_vprintf(scope, marked, arguments) : NULL;
    g_free(marked);
    return text;
}

/* An argument is either a name, or a part of the evidence that the analyzer has formatted before. */
static gboolean
cite_frame(const GMatchInfo *match, GString *result, void *is_argument)
{
    char *citation = g_match_info_fetch(match, 0), *number = strchr(citation, ' ') + 1;
    char *label = *(bool *)is_argument && kafka_is_frame_in_name(citation)
                      ? g_strdup(number)
                      : kafka_frame_label((uint32_t)g_ascii_strtoull(number, NULL, 10));

    g_string_append_len(result, citation, number - citation);
    g_string_append(result, label);
    g_free(label);
    g_free(citation);
    return false;
}

char *
kafka_cite_frames(const char *plain, const char *marked)
{
    static GRegex *citation;

    if (!marked)
        return g_strdup(plain);
    if (!citation)
        citation = g_regex_new("\\b[Ff]rame [0-9]{1,9}\\b", G_REGEX_RAW, 0, NULL);

    GString *text = g_string_new("");
    char **parts = g_strsplit(marked, MARK, 0);
    for (unsigned i = 0; parts[i]; i++) {
        bool is_argument = i % 2 == 1, is_quoted = is_argument && g_str_has_suffix(text->str, " \"");
        char *cited =
            is_quoted ? NULL : g_regex_replace_eval(citation, parts[i], -1, 0, 0, cite_frame, &is_argument, NULL);
        g_string_append(text, cited ? cited : parts[i]);
        g_free(cited);
    }
    g_strfreev(parts);
    return g_string_free(text, false);
}

static void
append_ports(wmem_strbuf_t *filter, const uint32_t *streams, unsigned count)
{
    if (count != 1)
        wmem_strbuf_append_c(filter, '(');
    for (unsigned i = 0; i < count; i++) {
        const uint16_t *pair = g_array_index(ports, stream_ports, streams[i]).ports;
        wmem_strbuf_append_printf(filter, "%s(tcp.port == %u && tcp.port == %u)", i == 0 ? "" : " || ", pair[0],
                                  pair[1]);
    }
    if (count != 1)
        wmem_strbuf_append_c(filter, ')');
}

static void
append_streams(wmem_strbuf_t *filter, const uint32_t *streams, unsigned count)
{
    if (count == 1) {
        wmem_strbuf_append_printf(filter, "tcp.stream == %u", streams[0]);
        return;
    }
    wmem_strbuf_append(filter, "tcp.stream in {");
    for (unsigned i = 0; i < count; i++)
        wmem_strbuf_append_printf(filter, "%s%u", i == 0 ? "" : ", ", streams[i]);
    wmem_strbuf_append_c(filter, '}');
}

void
kafka_append_stream_filter(wmem_strbuf_t *filter, const uint32_t *connections, unsigned connection_count)
{
    uint32_t *streams = g_new(uint32_t, (size_t)2 * connection_count);
    unsigned count = 0;
    bool names_ports = is_merged();

    for (unsigned i = 0; i < connection_count; i++) {
        streams[count++] = connections[i];
        if (kafka_paired_stream(connections[i]) != connections[i])
            streams[count++] = kafka_paired_stream(connections[i]);
    }
    for (unsigned i = 0; i < count; i++)
        names_ports = names_ports && streams[i] < ports->len;
    if (names_ports)
        append_ports(filter, streams, count);
    else
        append_streams(filter, streams, count);
    g_free(streams);
}

static void
start(const char *argument _U_, const char *rest _U_)
{
    if (!runs) {
        runs = g_array_new(false, false, sizeof(run));
        ports = g_array_new(false, true, sizeof(stream_ports));
        paths = g_hash_table_new(wmem_str_hash, g_str_equal);
        names = g_hash_table_new(wmem_str_hash, g_str_equal);
        kafka_listen_to_tcp(NULL, NULL, add_segment);
    }
}

void
kafka_register_origins(void)
{
    static const kafka_statistic origins = { .name = "kafka,origins", .start = start };

    kafka_register_statistic(&origins);
}
