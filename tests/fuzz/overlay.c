/* overlay.c
 * Loads folders of schemas one after another, and dissects messages with each
 *
 *   fuzz-overlay FOLDER...
 *
 * overlay.py writes the folders. Each has a file "messages", whose lines are a request and its response in hex, in
 * turn.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include <wireshark.h>

#include <epan/prefs.h>
#include <stdio.h>

#include "loading/source_tree.h"
#include "session.h"

#define PUSH_ACK 0x18

static GByteArray *
from_hex(const char *hex)
{
    GByteArray *bytes = g_byte_array_new();

    for (; g_ascii_isxdigit(hex[0]) && g_ascii_isxdigit(hex[1]); hex += 2) {
        uint8_t byte = (uint8_t)(g_ascii_xdigit_value(hex[0]) << 4 | g_ascii_xdigit_value(hex[1]));
        g_byte_array_append(bytes, &byte, 1);
    }
    return bytes;
}

static const char *
dissect_exchange(const char *request_hex, const char *response_hex, uint16_t port)
{
    static uint64_t random = 1;
    g_autoptr(GByteArray) request = from_hex(request_hex), response = from_hex(response_hex);
    const fuzz_segment segments[] = {
        { request->data, request->len, 0, true, 1, 1, PUSH_ACK },
        { response->data, response->len, 0, false, 1, 1 + request->len, PUSH_ACK },
    };

    return fuzz_dissect(segments, G_N_ELEMENTS(segments), (fuzz_ports){ port, FUZZ_KAFKA_PORT },
                        (fuzz_view)(port % VIEWS), true, VIEW_TREE, &random);
}

static const char *
try_folder(const char *folder)
{
    g_autofree char *setting = g_strconcat("kafka.message_schemas:", folder, NULL);
    g_autofree char *path = g_build_filename(folder, "messages", NULL);
    g_autofree char *complaint = NULL;
    g_autofree char *text = NULL;

    if (prefs_set_pref(setting, &complaint) != PREFS_SET_OK || !g_file_get_contents(path, &text, NULL, NULL))
        return "the folder cannot be used";
    fuzz_forget();

    kafka_source_tree *tree = kafka_read_source_tree(folder);
    g_free(kafka_describe_source_tree(tree, false));
    g_free(kafka_describe_source_tree(tree, true));
    kafka_free_source_tree(tree);

    g_auto(GStrv) lines = g_strsplit(text, "\n", -1);
    const char *fault = NULL;
    for (unsigned i = 0; !fault && lines[i] && lines[i + 1]; i += 2)
        fault = dissect_exchange(lines[i], lines[i + 1], (uint16_t)(40000 + i / 2));
    return fault;
}

int
main(int argc, char **argv)
{
    fuzz_start(argv[0]);
    for (int i = 1; i < argc; i++) {
        printf("%s\n", argv[i]);
        fflush(stdout);

        const char *fault = try_folder(argv[i]);
        if (fault) {
            fprintf(stderr, "%s\n", fault);
            return 1;
        }
    }
    fuzz_stop();
    return 0;
}
