/* key_logs.c
 * Damages key logs, and lets the plugin read each as one text and as a file that grows
 *
 *     fuzz-key-logs SEED COUNT [FIRST]
 *
 * The file must give every line that the text gives, in the same order.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include <glib/gstdio.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "mutate.h"
#include "tls/key_log.h"

#define HEX_16 "0123456789abcdefFEDCBA9876543210"
#define HEX_32 HEX_16 HEX_16
#define HEX_48 HEX_32 HEX_16

static const char *const samples[] = {
    "CLIENT_TRAFFIC_SECRET_0 " HEX_32 " " HEX_32 "\n",
    "SERVER_TRAFFIC_SECRET_0 " HEX_32 " " HEX_48 "\r\n",
    "\xef\xbb\xbf  CLIENT_RANDOM " HEX_32 " " HEX_48 "\n",
    "RSA Session-ID:" HEX_32 " Master-Key:" HEX_48 "\n",
    "EXPORTER_SECRET " HEX_32 " " HEX_48 "\n",
    "# a comment\n",
};

static GArray *expected; /* kafka_key_line */
static unsigned matched;

static void
expect_line(const kafka_key_line *line)
{
    g_assert_true(line->secret.length == 48 || (line->secret.length == 32 && line->kind != KAFKA_MASTER_SECRET));
    g_array_append_val(expected, *line);
}

/* A line that is still growing may be passed on more than once. */
static void
match_line(const kafka_key_line *line)
{
    if (matched == expected->len)
        return;

    const kafka_key_line *next = &g_array_index(expected, kafka_key_line, matched);
    matched += line->kind == next->kind && memcmp(line->name, next->name, sizeof line->name) == 0 &&
               memcmp(&line->secret, &next->secret, sizeof line->secret) == 0;
}

/* A few logs are longer than the reader's block. */
static GByteArray *
damaged_log(uint64_t *random)
{
    GByteArray *text = g_byte_array_new();

    for (uint64_t lines = 1 + fuzz_random(random) % (fuzz_random(random) % 50 == 0 ? 2000 : 10); lines > 0; lines--) {
        const char *sample = samples[fuzz_random(random) % G_N_ELEMENTS(samples)];
        g_autoptr(GByteArray) line = g_byte_array_new();
        g_byte_array_append(line, (const uint8_t *)sample, (unsigned)strlen(sample));
        if (fuzz_random(random) % 3 == 0)
            fuzz_mutate(line, (const uint8_t *)samples[0], (uint32_t)strlen(samples[0]), random);
        g_byte_array_append(text, line->data, line->len);
    }
    g_byte_array_set_size(text, text->len - (unsigned)(fuzz_random(random) % MIN(text->len + 1, 40)));
    return text;
}

static void
follow_growing_file(const GByteArray *text, const char *path, uint64_t *random)
{
    kafka_key_log log = { 0 };
    FILE *file = fopen(path, "wb");

    g_assert_nonnull(file);
    for (size_t written = 0; written < text->len;) {
        size_t wanted = 1 + fuzz_random(random) % text->len;
        written += fwrite(text->data + written, 1, MIN(wanted, text->len - written), file);
        g_assert_cmpint(fflush(file), ==, 0);
        kafka_follow_key_log(&log, path, match_line);
    }
    fclose(file);
}

static bool
run_input(uint64_t random, const char *path)
{
    g_autoptr(GByteArray) text = damaged_log(&random);
    g_autofree char *exact = g_memdup2(text->data, text->len); /* so that a read beyond its end is detected */

    g_array_set_size(expected, 0);
    matched = 0;
    if (text->len > 0)
        kafka_read_key_lines(exact, text->len, expect_line);
    follow_growing_file(text, path, &random);
    return matched == expected->len;
}

int
main(int count, char **arguments)
{
    g_autofree char *path = NULL;

    if (count < 3 || !g_close(g_file_open_tmp("fuzz-XXXXXX", &path, NULL), NULL))
        return 2;

    uint64_t seed = g_ascii_strtoull(arguments[1], NULL, 10), inputs = g_ascii_strtoull(arguments[2], NULL, 10);
    uint64_t first = count > 3 ? g_ascii_strtoull(arguments[3], NULL, 10) : 0, lines = 0;
    expected = g_array_new(false, false, sizeof(kafka_key_line));
    for (uint64_t number = first; number < first + inputs; number++) {
        if (!run_input(fuzz_seed(seed, number), path)) {
            printf("Input %" PRIu64 " of seed %" PRIu64 ": the file %s gives other lines\n", number, seed, path);
            return 1;
        }
        lines += matched;
    }
    g_remove(path);
    printf("%" PRIu64 " inputs of seed %" PRIu64 ", with %" PRIu64 " secrets\n", inputs, seed, lines);
    return 0;
}
