/* main.c
 * kafkashark-log: the files of Kafka brokers, as packets that Wireshark's plugin reads
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <glib/gstdio.h>
#include <wireshark.h>
#include <wiretap/wtap.h>
#include <wsutil/privileges.h>
#include <wsutil/wslog.h>

#include "convert.h"
#include "extcap.h"
#include "files.h"
#include "follow.h"
#include "reporter.h"
#include "timestamp.h"
#include "wireshark/compat.h"

#define USAGE_ERROR 2

/* What the options ask for. */
typedef struct {
    char *output;
    gboolean follow;
    gboolean only_new;
    wishes wishes;
    extcap_wishes extcap;
} options;

/* ---------------------------------------------------------------------------------------------------------- options */

static gboolean
parse_offsets(const char *name, const char *value, void *data, GError **error)
{
    wishes *w = &((options *)data)->wishes;
    char *end;

    w->first_offset = g_ascii_strtoll(value, &end, 10);
    w->last_offset = *end != '-' ? w->first_offset : end[1] ? g_ascii_strtoll(end + 1, &end, 10) : INT64_MAX;
    if (g_ascii_isdigit(*value) && (*end == '\0' || strcmp(end, "-") == 0) && w->first_offset <= w->last_offset)
        return TRUE;
    g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_BAD_VALUE, "%s %s: offsets are A-B, A- or A", name, value);
    return FALSE;
}

static gboolean
parse_partition(const char *name, const char *value, void *data, GError **error)
{
    guint64 partition;

    if (!g_ascii_string_to_unsigned(value, 10, 0, INT32_MAX, &partition, NULL)) {
        g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_BAD_VALUE, "%s %s: partitions are 0 and up", name, value);
        return FALSE;
    }
    ((options *)data)->wishes.partition = (int)partition;
    return TRUE;
}

/* An empty value is that of a field in Wireshark's dialog: any time. */
static gboolean
parse_time(const char *name, const char *value, void *data, GError **error)
{
    wishes *w = &((options *)data)->wishes;
    bool is_end = strcmp(name, "--until") == 0;

    if (!*value || timestamp_parse(value, is_end, is_end ? &w->until_ms : &w->from_ms))
        return TRUE;
    g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_BAD_VALUE, "%s %s: invalid time; use " TIMESTAMP_FORMS, name,
                value);
    return FALSE;
}

static gboolean
print_version(const char *name _U_, const char *value _U_, void *data _U_, GError **error _U_)
{
    puts("kafkashark-log " KAFKASHARK_VERSION);
    exit(EXIT_SUCCESS);
}

/* Wireshark's dialog has a field for all topics, and passes empty ones on. */
static void
split_topics(wishes *w)
{
    g_autofree char *names = g_strjoinv(",", w->topics);

    g_strfreev(w->topics);
    w->topics = names[strspn(names, ", ")] ? g_strsplit_set(names, ", ", -1) : NULL;
}

/* As an interface of Wireshark. */
static char **
take_from_wireshark(options *o)
{
    char **paths = g_new0(char *, 2);

    paths[0] = g_strdup(o->extcap.folder);
    o->output = o->extcap.fifo;
    o->follow = TRUE;
    return paths;
}

/* The paths that are left; NULL after an error. */
static char **
parse_options(options *o, int argc, char **argv)
{
    char **paths = NULL;
    const GOptionEntry entries[] = {
        { "output", 'o', 0, G_OPTION_ARG_FILENAME, &o->output, "Write to FILE (default: standard output)", "FILE" },
        { "topic", 0, 0, G_OPTION_ARG_FILENAME_ARRAY, &o->wishes.topics, "Select topics: A,B or orders-*", "NAME" },
        { "partition", 0, 0, G_OPTION_ARG_CALLBACK, parse_partition, "Select a partition", "N" },
        { "offset", 0, 0, G_OPTION_ARG_CALLBACK, parse_offsets, "Select batches by offset: A-B, A- or A", "RANGE" },
        { "from", 0, 0, G_OPTION_ARG_CALLBACK, parse_time, "Select batches with records at or after TIME", "TIME" },
        { "until", 0, 0, G_OPTION_ARG_CALLBACK, parse_time, "Select batches with records at or before TIME", "TIME" },
        { "all", 0, 0, G_OPTION_ARG_NONE, &o->wishes.all,
          "Include indexes, producer state, checkpoints, deleted segments, tiered copies and snapshots", NULL },
        { "headers", 0, 0, G_OPTION_ARG_NONE, &o->wishes.headers, "Write batch headers without records", NULL },
        { "sort", 0, 0, G_OPTION_ARG_NONE, &o->wishes.sort, "Sort by timestamp across all files", NULL },
        { "follow", 'f', 0, G_OPTION_ARG_NONE, &o->follow, "Keep reading as the broker appends", NULL },
        { "only-new", 0, 0, G_OPTION_ARG_NONE, &o->only_new, "With --follow, skip existing records", NULL },
        { "version", 0, G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, print_version, "Print the version", NULL },
        { G_OPTION_REMAINING, 0, 0, G_OPTION_ARG_FILENAME_ARRAY, &paths, NULL, "PATH..." },
        { NULL, 0, 0, G_OPTION_ARG_NONE, NULL, NULL, NULL },
    };
    g_autoptr(GOptionContext) context = g_option_context_new(NULL);
    g_autoptr(GError) error = NULL;
    GOptionGroup *group = g_option_group_new("main", "", "", o, NULL);

    g_autofree GOptionEntry *for_wireshark = extcap_options(&o->extcap);
    g_option_group_add_entries(group, entries);
    g_option_group_add_entries(group, for_wireshark);
    g_option_context_set_main_group(context, group);
    g_option_context_set_summary(context, "Convert a Kafka broker's files to a pcapng capture for Wireshark.\n"
                                          "PATH is a log segment, a partition directory or a log directory.");
    g_option_context_set_description(context,
                                     "TIME is " TIMESTAMP_FORMS ".\n"
                                     "The default time zone is UTC. With --until, a date includes the whole day.\n\n"
                                     "Exit status: 0 on success, 1 if an input is missing or an I/O error occurs, "
                                     "2 on a usage error.");
    g_set_prgname(reporter_program());
    bool is_parsed = g_option_context_parse(context, &argc, &argv, &error);
    if (o->wishes.topics)
        split_topics(&o->wishes);
    if (!is_parsed)
        reporter_say("%s", error->message);
    else if (extcap_answer(&o->extcap))
        exit(EXIT_SUCCESS);
    else if (o->extcap.capture && o->extcap.fifo && o->extcap.folder)
        return take_from_wireshark(o);
    else if (!paths)
        reporter_say("no log segment or folder; --help tells more");
    else if (!o->output && isatty(STDOUT_FILENO))
        reporter_say("packets are nothing for a terminal: use -o FILE");
    else if (o->follow && o->wishes.sort)
        reporter_say("--sort needs all batches: it can't go with --follow");
    else if (o->only_new && !o->follow)
        reporter_say("--only-new is only for --follow");
    else if (o->wishes.from_ms > o->wishes.until_ms)
        reporter_say("--from is later than --until");
    else
        return paths;
    return NULL;
}

/*
 * Would the output destroy something? The shell may have given the first of several segments to -o. Only captures are
 * overwritten, and empty files unless a broker has given them their name.
 */
static bool
is_precious(const char *path, char *const *inputs)
{
    static const uint8_t pcapng[] = { 0x0a, 0x0d, 0x0d, 0x0a };
    uint8_t begin[sizeof pcapng];
    GStatBuf about;

    if (strcmp(path, "-") == 0 || g_stat(path, &about) != 0 || !S_ISREG(about.st_mode))
        return false;
    FILE *file = g_fopen(path, "rb");
    size_t length = file ? fread(begin, 1, sizeof begin, file) : 0;
    if (file)
        fclose(file);
    if (about.st_size == 0)
        return file_number(path) >= 0;
    return length < sizeof begin || memcmp(begin, pcapng, sizeof begin) != 0 ||
           g_strv_contains((const char *const *)inputs, path);
}

static bool
is_there(const wishes *w, const GPtrArray *files)
{
    for (unsigned i = 0; i < files->len; i++)
        if (wants_file(w, files->pdata[i]))
            return true;
    return false;
}

/* Is each topic there that is wanted, and the partition? */
static bool
are_there(const wishes *w, const GPtrArray *files)
{
    bool are_all = true;

    for (char **topic = w->topics; topic && *topic; topic++) {
        char *only[] = { *topic, NULL };
        if (!**topic || is_there(&(wishes){ .topics = only, .partition = -1 }, files))
            continue;
        reporter_say("no files of the topic %s", *topic);
        are_all = false;
    }
    if (are_all && w->partition >= 0 && !is_there(w, files)) {
        reporter_say("no files of partition %d", w->partition);
        are_all = false;
    }
    return are_all;
}

/* Can any of the files from `first` on be read? */
static bool
are_readable(const GPtrArray *files, unsigned first)
{
    for (unsigned i = first; i < files->len; i++)
        if (g_access(((const log_file *)files->pdata[i])->path, R_OK) == 0)
            return true;
    return false;
}

/* Which file the output is; zeros if there is none yet. */
static GStatBuf
about_output(const char *path)
{
    GStatBuf about;
    bool is_there = strcmp(path, "-") == 0 ? fstat(STDOUT_FILENO, &about) == 0 : g_stat(path, &about) == 0;

    return is_there ? about : (GStatBuf){ 0 };
}

/* Adds the files of a path. False, and a line is printed, if not all of them can be read, or there are none. */
static bool
add_path(GPtrArray *files, const char *path, const options *o)
{
    const GStatBuf target = about_output(o->output);
    unsigned before = files->len;
    bool is_complete = files_add(files, path, &target, o->wishes.all, o->follow);

    if (o->follow) {                    /* there may be more later */
        is_complete = files->len > before ? are_readable(files, before) : g_access(path, R_OK) == 0;
        if (!is_complete)
            reporter_say("%s: nothing there can be read", path);
    } else if (is_complete && files->len == before) {
        reporter_say("%s: no %s there", path, o->wishes.all ? "files" : "log segments");
        is_complete = false;
    }
    return is_complete;
}

/* Help and the answers to Wireshark end with exit(). Captures have a descriptor of their own. */
static void
check_printed_text(void)
{
    if ((fflush(stdout) != 0 || ferror(stdout)) && errno != EPIPE) {
        reporter_say("standard output could not be written: %s", g_strerror(errno));
        _exit(EXIT_FAILURE);
    }
}

int
main(int argc, char **argv)
{
    atexit(check_printed_text);

    options o = { .wishes = WISHES_ALL };
    g_auto(GStrv) paths = parse_options(&o, argc, argv);
    g_autoptr(GPtrArray) files = g_ptr_array_new_with_free_func(log_file_free);
    bool is_read = true;

    if (!paths)
        return USAGE_ERROR;
    kafka_log_init(reporter_program());
    init_process_policies();
    wmem_init();                        /* the random number of its hashes */
    kafka_wtap_init();
    if (!o.output)
        o.output = "-";
    if (is_precious(o.output, paths)) {
        reporter_say("%s: is not overwritten: it is an input, or no capture", o.output);
        return EXIT_FAILURE;
    }
    for (unsigned i = 0; paths[i]; i++) {
        if (!g_file_test(paths[i], G_FILE_TEST_EXISTS)) {
            reporter_say("%s: %s", paths[i], g_strerror(ENOENT));
            return EXIT_FAILURE;
        }
        is_read = add_path(files, paths[i], &o) && is_read;
        if (o.follow && !is_read)
            return EXIT_FAILURE;
    }
    files_sort(files);
    if (!o.follow) {
        is_read = are_there(&o.wishes, files) && is_read;
        if (!is_there(&o.wishes, files))
            return EXIT_FAILURE;        /* and the output stays as it is */
    }

    output *to = (o.follow ? output_open : output_replace)(o.output, o.wishes.headers);
    if (!to)
        return EXIT_FAILURE;
    if (o.follow)
        follow(to, &(followed){ paths, about_output(o.output), &o.wishes, o.only_new, o.extcap.capture });
    else
        is_read = convert(to, files, &o.wishes) && is_read;
    return output_close(to) && is_read ? EXIT_SUCCESS : EXIT_FAILURE;
}
