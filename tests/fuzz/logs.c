/* logs.c
 * The input of one run: a log segment and a file beside it, which kafkashark-log turns into packets for the dissector
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "input.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <utime.h>

#include <glib/gstdio.h>
#include <wireshark.h>
#include <wiretap/wtap.h>

#include "convert.h"
#include "files.h"
#include "mutate.h"
#include "reporter.h"

#define FILES 2
#define PACKET_BLOCK 6                  /* of pcapng; its data has 28 bytes before it */
#define TAGS 22                         /* bytes of a packet that name the dissector */

/* The program says a lot about damaged files; not here. */
void
reporter_begin(const GPtrArray *files G_GNUC_UNUSED, const wishes *w G_GNUC_UNUSED)
{
}

void
reporter_add(int64_t bytes G_GNUC_UNUSED)
{
}

void
reporter_end(void)
{
}

void
reporter_say(const char *format G_GNUC_UNUSED, ...)
{
}

static char *folder;                    /* of a partition; there as long as the input */
static char *target;                    /* beside it, the packets */

void
fuzz_read_seeds(const char *corpus_path G_GNUC_UNUSED)
{
}

void
fuzz_input_init(fuzz_input *input)
{
    g_autofree char *parent = g_dir_make_tmp("fuzz-logs-XXXXXX", NULL);

    memset(input, 0, sizeof *input);
    for (unsigned i = 0; i < FILES; i++)
        input->bytes[i] = g_byte_array_new();
    folder = g_build_filename(parent ? parent : "", "t-0", NULL);
    target = g_build_filename(parent ? parent : "", "out.pcapng", NULL);
    if (!parent || g_mkdir(folder, 0700) != 0) {
        fputs("fuzz: no folder for files\n", stderr);
        exit(2);
    }
}

void
fuzz_input_clear(fuzz_input *input)
{
    g_autofree char *parent = g_path_get_dirname(folder);

    for (unsigned i = 0; i < FILES; i++)
        g_byte_array_free(input->bytes[i], TRUE);
    g_remove(target);
    g_rmdir(folder);
    g_rmdir(parent);
    g_free(target);
    g_free(folder);
}

static void
set_bytes(GByteArray *to, GBytes *from)
{
    gsize length;
    const uint8_t *bytes = (const uint8_t *)g_bytes_get_data(from, &length);

    g_byte_array_set_size(to, 0);
    g_byte_array_append(to, bytes, (guint)length);
}

void
fuzz_make_input(fuzz_input *input, const GArray *corpus, uint64_t seed, uint64_t number)
{
    input->random = fuzz_seed(seed, number);
    const fuzz_exchange *pair = &g_array_index(corpus, fuzz_exchange, fuzz_random(&input->random) % corpus->len);
    unsigned which = (unsigned)(fuzz_random(&input->random) % (FILES + 1));     /* is not changed */

    set_bytes(input->bytes[0], pair->request);
    set_bytes(input->bytes[1], pair->response);
    for (unsigned i = 0; i < FILES; i++)
        for (uint64_t changes = i == which ? 0 : 1 + fuzz_random(&input->random) % 3; changes > 0; changes--)
            fuzz_mutate(input->bytes[i], input->bytes[1 - i]->data, input->bytes[1 - i]->len, &input->random);
    input->first = (fuzz_view)(fuzz_random(&input->random) % VIEWS);
}

void
fuzz_input_of_octets(fuzz_input *input, const uint8_t *bytes, size_t length, uint64_t number)
{
    uint32_t split = length < 3 ? 0 : MIN((uint32_t)bytes[1] << 8 | bytes[2], (uint32_t)length - 3);

    input->random = fuzz_seed(0, number);
    input->first = length < 3 ? VIEW_TREE : (fuzz_view)(bytes[0] % VIEWS);
    for (unsigned i = 0; i < FILES; i++)
        g_byte_array_set_size(input->bytes[i], 0);
    if (length < 3)
        return;
    g_byte_array_append(input->bytes[0], bytes + 3, split);
    g_byte_array_append(input->bytes[1], bytes + 3 + split, (guint)(length - 3 - split));
}

static void
write_file(GPtrArray *files, const char *name, const GByteArray *bytes)
{
    g_autofree char *path = g_build_filename(folder, name, NULL);
    FILE *file = fopen(path, "wb");

    if (!file || fwrite(bytes->data, 1, bytes->len, file) != bytes->len || fclose(file) != 0) {
        perror(path);
        exit(2);
    }
    g_utime(path, &(struct utimbuf){ 0, 0 });           /* else the program waits for the rest of torn batches */
    files_add(files, path, &(GStatBuf){ 0 }, true, true);
}

/* Turns the files into packets; returns the capture. */
static char *
convert_files(fuzz_input *input, size_t *length)
{
    static const char *const names[] = { "00000000000000000000.index", "00000000000000000000.timeindex", "OTHER" };
    g_autoptr(GPtrArray) files = g_ptr_array_new_with_free_func(log_file_free);
    wishes w = WISHES_ALL;
    char *capture = NULL;

    w.all = TRUE;
    w.sort = fuzz_random(&input->random) % 4 == 0;
    w.headers = fuzz_random(&input->random) % 8 == 0;
    if (fuzz_random(&input->random) % 8 == 0) /* The times of the records are then read. */
        w.until_ms = 0;
    g_remove(target);
    write_file(files, "00000000000000000000.log", input->bytes[0]);
    write_file(files, names[fuzz_random(&input->random) % G_N_ELEMENTS(names)], input->bytes[1]);
    output *o = output_open(target, w.headers);
    if (!o || !convert(o, files, &w) || !output_close(o) || !g_file_get_contents(target, &capture, length, NULL)) {
        fputs("fuzz: the files are not converted\n", stderr);
        abort();
    }
    for (unsigned i = 0; i < files->len; i++)
        g_remove(((const log_file *)files->pdata[i])->path);
    return capture;
}

const char *
fuzz_run(fuzz_input *input)
{
    size_t length = 0;
    g_autofree char *capture = convert_files(input, &length);
    const char *wrong = NULL;
    uint32_t block[7];                  /* type, length, interface, two for the time, captured, whole length */

    for (size_t at = 0; at + sizeof block <= length && !wrong; at += block[1]) {
        memcpy(block, capture + at, sizeof block);
        if (block[0] != PACKET_BLOCK)
            continue;
        GByteArray *packet = g_byte_array_new();
        g_byte_array_append(packet, (const uint8_t *)capture + at + sizeof block, block[5]);
        if (fuzz_random(&input->random) % 4 == 0) {     /* its header is fuzzed, too */
            GByteArray *rest = g_byte_array_new();
            g_byte_array_append(rest, packet->data + TAGS, packet->len - TAGS);
            fuzz_mutate(rest, packet->data, packet->len, &input->random);
            g_byte_array_set_size(packet, TAGS);
            g_byte_array_append(packet, rest->data, rest->len);
            g_byte_array_free(rest, TRUE);
        }
        uint32_t whole = MAX(packet->len, block[6]);
        wrong = fuzz_dissect_packet(packet->data, packet->len, whole, WTAP_ENCAP_WIRESHARK_UPPER_PDU, input->first,
                                    &input->random);
        g_byte_array_free(packet, TRUE);
    }
    return wrong;
}

/* The files, as a corpus has them. */
GByteArray *
fuzz_capture_of(const fuzz_input *input)
{
    GByteArray *out = g_byte_array_new();

    for (unsigned i = 0; i < FILES; i++) {
        uint32_t length = g_htonl(input->bytes[i]->len);
        g_byte_array_append(out, (const uint8_t *)&length, sizeof length);
        g_byte_array_append(out, input->bytes[i]->data, input->bytes[i]->len);
    }
    return out;
}
