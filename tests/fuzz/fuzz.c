/* fuzz.c
 * Dissects mutated messages, many thousands per second
 *
 *     fuzz CORPUS [--seed N] [--first N] [--count N | --seconds N] [--bound SECONDS] [--memory MEGABYTES] [--out FILE]
 *
 * An input is a matter of the seed and its number alone: --first N --count 1 does one again. When it ends badly, by a
 * crash, a sanitizer's report, a bug that the dissector confesses, an exception, too much time or memory, the input's
 * capture is written to FILE and its seed and number are printed. Exit code 0 if all is well. If it is done again, the
 * messages that are not needed for that are taken out.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include <fcntl.h>
#include <glib/gstdio.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "input.h"

#define FORGET_AFTER 10000              /* inputs; what is remembered of connections goes then; Wireshark loses 8 MB */

static struct {
    uint64_t seed, first, count, seconds;
    unsigned bound;                     /* CPU seconds for one input */
    unsigned memory;                    /* megabytes */
    const char *out;
} options = { .seed = 1, .count = 1000, .bound = 10, .memory = 2048, .out = "fuzz.pcap" };

/* The input that is dissected now. */
static uint64_t current;
static GByteArray *current_capture;

/* Only what a signal handler may call. */
static void
report(const char *what)
{
    char line[256];
    int length = snprintf(line, sizeof line, "\nfuzz: %s\nfuzz: input %" PRIu64 " of seed %" PRIu64 ", written to %s\n",
                          what, current, options.seed, options.out);
    int file = open(options.out, O_WRONLY | O_CREAT | O_TRUNC, 0644);
    bool written = write(STDERR_FILENO, line, (size_t)MIN(length, (int)sizeof line)) > 0;

    if (file >= 0) {
        if (current_capture)
            written = write(file, current_capture->data, current_capture->len) == (ssize_t)current_capture->len;
        close(file);
    }
    (void)written;
}

static void
on_signal(int number)
{
    report(number == SIGPROF ? "too slow" : number == SIGABRT ? "aborted" : "crashed");
    signal(number, SIG_DFL);
    if (number == SIGPROF)
        _exit(1);
    raise(number);
}

/* Called by the sanitizers' runtime, if there is one, before it ends the program. */
void __sanitizer_set_death_callback(void (*callback)(void)) __attribute__((weak));

static void
on_sanitizer(void)
{
    report("a sanitizer's report, see above");
}

static void
watch(void)
{
    if (__sanitizer_set_death_callback)
        __sanitizer_set_death_callback(on_sanitizer);
    else {
        signal(SIGSEGV, on_signal);
        signal(SIGBUS, on_signal);
        signal(SIGFPE, on_signal);
        signal(SIGILL, on_signal);
    }
    signal(SIGABRT, on_signal);
    signal(SIGPROF, on_signal);
}

static void
set_alarm(unsigned seconds)
{
    const struct itimerval timer = { .it_value = { .tv_sec = seconds } };

    setitimer(ITIMER_PROF, &timer, NULL);
}

static long
megabytes(void)
{
    struct rusage usage;

    getrusage(RUSAGE_SELF, &usage);
    return usage.ru_maxrss / 1024;
}

static bool
run_within_limits(fuzz_input *input)
{
    set_alarm(options.bound);
    const char *wrong = fuzz_run(input);
    set_alarm(0);
    if (!wrong && megabytes() > options.memory)
        wrong = "too much memory";
    if (wrong)
        report(wrong);
    return !wrong;
}

static void
remove_tree(const char *path)
{
    g_autoptr(GDir) folder = g_dir_open(path, 0, NULL);

    for (const char *name; folder && (name = g_dir_read_name(folder));) {
        g_autofree char *inner = g_build_filename(path, name, NULL);
        remove_tree(inner);
    }
    g_remove(path);
}

/* tshark fails each of these assertions without the plugin too, on the capture that the fuzzer has written. */
static bool
is_wiresharks_own_bug(const char *log)
{
    static const char *const patterns[] = {
        "packet-tls\\.c:\\d+: failed assertion \"fh\"", /* after a truncated part of a handshake message */
        "packet-exported_pdu\\.c:\\d+: failed assertion \"\\(0\\)\"", /* for an unknown type of port */
    };

    for (unsigned i = 0; i < G_N_ELEMENTS(patterns); i++)
        if (g_regex_match_simple(patterns[i], log, G_REGEX_RAW, 0))
            return true;
    return false;
}

/* Settings cannot be undone, so this input gets a process and a folder. Its output is shown only if it fails. */
static bool
run_in_own_process(fuzz_input *input)
{
    g_autofree char *folder = g_dir_make_tmp("fuzz-XXXXXX", NULL);
    g_autofree char *log_path = g_build_filename(folder, "log", NULL);
    g_autofree char *log = NULL;
    int status = 1;
    pid_t child = fork();

    if (child == 0) {
        options.out = "/dev/null"; /* The parent writes the capture. */
        dup2(open("/dev/null", O_WRONLY), STDOUT_FILENO);
        dup2(open(log_path, O_WRONLY | O_CREAT, 0644), STDERR_FILENO);
        exit(g_chdir(folder) == 0 && run_within_limits(input) ? 0 : 1);
    }
    bool is_good = child > 0 && waitpid(child, &status, 0) == child && status == 0;
    if (!is_good && g_file_get_contents(log_path, &log, NULL, NULL))
        is_good = is_wiresharks_own_bug(log);
    if (!is_good) {
        fputs(log ? log : "", stderr);
        fprintf(stderr, "fuzz: the copies of its files are in %s\n", folder);
        report("the process of a capture has failed, see above");
        return false;
    }
    remove_tree(folder);
    return true;
}

static bool
try(fuzz_input *input)
{
    if (current_capture)
        g_byte_array_free(current_capture, TRUE);
    current_capture = fuzz_capture_of(input);
    return input->capture ? run_in_own_process(input) : run_within_limits(input);
}

#ifdef KAFKASHARK_LIBFUZZER

int LLVMFuzzerInitialize(int *argc, char ***argv);
int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

int
LLVMFuzzerInitialize(int *argc G_GNUC_UNUSED, char ***argv)
{
    fuzz_start((*argv)[0]);
    return 0;
}

int
LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
    static fuzz_input input;

    if (!input.bytes[0])
        fuzz_input_init(&input);
    fuzz_input_of_octets(&input, bytes, length, current);
    if (!try(&input))
        abort();
    if (++current % FORGET_AFTER == 0)
        fuzz_forget();
    return 0;
}

#else

/* In a process of its own, as it may crash. */
static bool
ends_badly(fuzz_input *input)
{
    int status = 0;
    pid_t child = fork();

    if (child == 0) {
        int nowhere = open("/dev/null", O_WRONLY);
        dup2(nowhere, STDERR_FILENO);
        _exit(try(input) ? 0 : 1);
    }
    return child > 0 && waitpid(child, &status, 0) == child && status != 0;
}

/* Takes out each message without which it still ends badly. Nothing is freed, as the program ends soon. */
static void
take_out_messages(fuzz_input *input, fuzz_segment *segment)
{
    for (uint32_t at = 0, size; segment->length - at >= 4; at += size) {
        const fuzz_segment before = *segment;
        const uint8_t *message = before.payload + at;
        size = MIN((uint32_t)message[0] << 24 | (uint32_t)message[1] << 16 | (uint32_t)message[2] << 8 | message[3],
                   before.length - at - 4) + 4;

        uint8_t *rest = (uint8_t *)g_memdup2(before.payload, before.length);
        memmove(rest + at, message + size, before.length - at - size);
        segment->payload = rest;
        segment->length -= size;
        segment->cut = MIN(segment->cut, segment->length);
        if (ends_badly(input))
            size = 0;
        else
            *segment = before;
    }
}

static const char *
read_options(int argc, char **argv)
{
    const char *corpus = NULL;

    for (int i = 1; i < argc; i++) {
        const char *value = i + 1 < argc ? argv[i + 1] : "";
        if (argv[i][0] != '-') {
            corpus = argv[i];
            continue;
        }
        if (strcmp(argv[i], "--seed") == 0)
            options.seed = strtoull(value, NULL, 10);
        else if (strcmp(argv[i], "--first") == 0)
            options.first = strtoull(value, NULL, 10);
        else if (strcmp(argv[i], "--count") == 0)
            options.count = strtoull(value, NULL, 10);
        else if (strcmp(argv[i], "--seconds") == 0)
            options.seconds = strtoull(value, NULL, 10);
        else if (strcmp(argv[i], "--bound") == 0)
            options.bound = (unsigned)strtoul(value, NULL, 10);
        else if (strcmp(argv[i], "--memory") == 0)
            options.memory = (unsigned)strtoul(value, NULL, 10);
        else if (strcmp(argv[i], "--out") == 0)
            options.out = value;
        else
            corpus = NULL, i = argc;
        i++;
    }
    if (!corpus) {
        fputs("usage: fuzz CORPUS [--seed N] [--first N] [--count N | --seconds N] [--bound SECONDS]"
              " [--memory MEGABYTES] [--out FILE]\n", stderr);
        exit(2);
    }
    return corpus;
}

int
main(int argc, char **argv)
{
    const char *path = read_options(argc, argv);
    GArray *corpus = fuzz_read_corpus(path);
    time_t end = time(NULL) + (time_t)options.seconds;
    uint64_t done = 0;
    fuzz_input input;
    bool good = true;

    printf("fuzz: seed %" PRIu64 ", %u exchanges to begin with\n", options.seed, corpus->len);
    fflush(stdout);
    fuzz_start(argv[0]);
    fuzz_read_seeds(path);
    watch();
    fuzz_input_init(&input);
    while (good && (options.seconds ? time(NULL) < end : done < options.count)) {
        current = options.first + done++;
        fuzz_make_input(&input, corpus, options.seed, current);
        if (options.count == 1 && !input.capture && ends_badly(&input)) {
            for (unsigned i = 0; i < input.count; i++)
                take_out_messages(&input, &input.segments[i]);
        }
        good = try(&input);
        if (good && done % FORGET_AFTER == 0)
            fuzz_forget();
    }
    printf("fuzz: %" PRIu64 " inputs, %ld megabytes at most\n", done, megabytes());
    if (current_capture)
        g_byte_array_free(current_capture, TRUE);
    fuzz_input_clear(&input);
    g_array_free(corpus, TRUE);
    if (good)
        fuzz_stop();
    return good ? 0 : 1;
}

#endif
