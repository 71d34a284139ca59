/* output.c
 * Writes record batches as packets
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "output.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include <glib/gstdio.h>
#include <wireshark.h>
#include <epan/exported_pdu.h>
#include <wiretap/wtap.h>
#include <wsutil/pint.h>

#include "logs/packet.h"
#include "replacement.h"
#include "reporter.h"
#include "wireshark/compat.h"

#define LONGEST_TEXT 4096               /* bytes of a path or topic in a packet */
#define LARGEST_BATCH 104857600         /* bytes; brokers take no larger requests: socket.request.max.bytes */
#define MOST_FINDINGS KAFKA_LOG_ENTRIES

struct output {
    wtap_dumper *dumper;                /* NULL while an earlier capture is still untouched */
    const char *path;
    int file;
    replacement *replacement;           /* NULL if the file is written in place */
    bool is_overwritten;                /* it is a regular file that is written in place */
    bool has_failed;
    bool headers;
    wtap_rec record;                    /* of the packet that is written */
    uint8_t packet[WTAP_MAX_PACKET_SIZE_STANDARD];
};

static void
complain(const char *path, int error, char *details)
{
    reporter_say("%s: %s%s%s", path, error < 0 ? wtap_strerror(error) : g_strerror(error), details ? ": " : "",
                 details ? details : "");
    g_free(details);
}

/* Writes the header of the capture. False after an error, which it has printed. */
static bool
begin_capture(output *o)
{
    wtap_dump_params parameters = WTAP_DUMP_PARAMS_INIT;
    int error = 0, type = wtap_pcapng_file_type_subtype();
    char *details = NULL;

    parameters.encap = WTAP_ENCAP_WIRESHARK_UPPER_PDU;
    parameters.tsprec = WTAP_TSPREC_MSEC;
    if (o->is_overwritten)              /* Some file systems have no modes, so a failure is no error. */
        (void)!fchmod(o->file, PRIVATE_MODE);
    if (o->file < 0 || (o->is_overwritten && ftruncate(o->file, 0) != 0))
        error = errno;
    else
        o->dumper = wtap_dump_fdopen(o->file, type, WTAP_UNCOMPRESSED, &parameters, &error, &details);
    if (!o->dumper) {
        complain(o->path, error, details);
        o->has_failed = true;
    }
    return o->dumper != NULL;
}

static output *
create(const char *path, bool headers, bool is_replaced)
{
    output *o = g_new0(output, 1);
    GStatBuf old;
    bool is_file = strcmp(path, "-") != 0 && !replacement_is_descriptor(path) && g_stat(path, &old) == 0 &&
                   S_ISREG(old.st_mode);

    o->path = path;
    o->headers = headers;
    if (strcmp(path, "-") == 0)
        o->file = dup(STDOUT_FILENO);
    else if (is_replaced && replacement_is_possible(path))
        o->replacement = replacement_open(path, &o->file);
    else
        o->file = g_open(path, is_file ? O_WRONLY : O_WRONLY | O_CREAT | O_TRUNC, PRIVATE_MODE);
    o->is_overwritten = is_file && !o->replacement;

    bool awaits_packet = is_file && old.st_size > 0 && o->file >= 0;
    if (!awaits_packet && !begin_capture(o)) {
        replacement_free(o->replacement);
        g_free(o);
        return NULL;
    }
#if KAFKA_WIRESHARK < 406
    wtap_rec_init(&o->record);
#else
    wtap_rec_init(&o->record, sizeof o->packet);
#endif
    o->record.rec_type = REC_TYPE_PACKET;
    o->record.presence_flags = WTAP_HAS_TS | WTAP_HAS_CAP_LEN;
    o->record.rec_header.packet_header.pkt_encap = WTAP_ENCAP_WIRESHARK_UPPER_PDU;
    return o;
}

output *
output_open(const char *path, bool headers)
{
    return create(path, headers, false);
}

output *
output_replace(const char *path, bool headers)
{
    return create(path, headers, true);
}

static uint8_t *
put_tag(uint8_t *to, unsigned tag, const char *value)
{
    size_t length = strlen(value);

    phton16(to, (uint16_t)tag);
    phton16(to + 2, (uint16_t)length);
    memcpy(to + 4, value, length);
    return to + 4 + length;
}

static uint8_t *
put_string(uint8_t *to, const char *text)
{
    size_t length = MIN(strlen(text), LONGEST_TEXT);

    phton16(to, (uint16_t)length);
    memcpy(to + 2, text, length);
    return to + 2 + length;
}

static uint8_t *
put_finding(uint8_t *to, const finding *f)
{
    to[0] = (uint8_t)f->what;
    phton32(to + 1, (uint32_t)f->entry);
    phton64(to + 5, (uint64_t)f->numbers[0]);
    phton64(to + 13, (uint64_t)f->numbers[1]);
    return to + 21;
}

static uint8_t *
put_findings(uint8_t *to, const finding *findings, unsigned count)
{
    unsigned kept = MIN(count, MOST_FINDINGS);

    phton16(to, (uint16_t)(kept + (kept < count)));
    to += 2;
    for (unsigned i = 0; i < kept; i++)
        to = put_finding(to, &findings[i]);
    return kept < count ? put_finding(to, &(finding){ KAFKA_LOG_OMITTED, 0, { count - kept, count } }) : to;
}

/* The tags and the plugin's own header: see logs/packet.h. Returns where the content follows. */
static uint8_t *
put_header(output *o, const log_file *f, const part *p, uint32_t begin, const finding *findings, unsigned count)
{
    uint8_t *at = put_tag(o->packet, EXP_PDU_TAG_DISSECTOR_NAME, KAFKA_LOG_DISSECTOR);

    at = put_tag(at, EXP_PDU_TAG_END_OF_OPT, "");
    at[0] = KAFKA_LOG_VERSION;
    at[1] = (uint8_t)f->content;
    phton32(at + 2, (uint32_t)f->partition);
    phton64(at + 6, (uint64_t)f->base_offset);
    phton64(at + 14, (uint64_t)p->position);
    phton32(at + 22, p->size);
    phton32(at + 26, begin);
    return put_findings(put_string(put_string(at + 30, f->topic ? f->topic : ""), f->path), findings, count);
}

/* Wireshark and pipes end when they have enough: that is no error. */
static bool
fail(output *o, int error, char *details)
{
    if (error == EPIPE)
        g_free(details);
    else {
        complain(o->path, error, details);
        o->has_failed = true;
    }
    return false;
}

static bool
write_packet(output *o, int64_t time_ms, uint32_t length, uint32_t whole)
{
    int error = 0;
    char *details = NULL;
    wtap_rec *r = &o->record;

    if (!o->dumper && !begin_capture(o))
        return false;
    r->ts.secs = (time_t)(time_ms / 1000);
    r->ts.nsecs = (int)(time_ms % 1000 * 1000000);
    r->rec_header.packet_header.caplen = length;
    r->rec_header.packet_header.len = whole;
#if KAFKA_WIRESHARK < 406
    return wtap_dump(o->dumper, r, o->packet, &error, &details) || fail(o, error, details);
#else
    ws_buffer_clean(&r->data);
    ws_buffer_append(&r->data, o->packet, length);
    return wtap_dump(o->dumper, r, &error, &details) || fail(o, error, details);
#endif
}

bool
output_write(output *o, segment *s, const log_file *f, const part *p, const finding *findings, unsigned count,
             bool *is_gone)
{
    bool is_cut = (o->headers || p->size > LARGEST_BATCH) && f->content == KAFKA_LOG_RECORDS &&
                  p->size > BATCH_HEADER;
    uint32_t begin = 0;

    *is_gone = false;
    if (count > MOST_FINDINGS)
        reporter_say("%s: %u findings at one batch; only the first %d are written", f->path, count, MOST_FINDINGS);
    while (begin < p->size) {
        uint8_t *at = put_header(o, f, p, begin, findings, count);
        uint32_t header = (uint32_t)(at - o->packet), left = p->size - begin;
        uint32_t length = is_cut ? BATCH_HEADER : MIN((uint32_t)sizeof o->packet - header, left);
        if (length < left && !is_cut) {         /* the findings are where the plugin puts the batch together */
            at = put_header(o, f, p, begin, NULL, 0);
            header = (uint32_t)(at - o->packet);
        }
        if (!segment_read(s, p->position + begin, at, length)) {
            *is_gone = true;
            return true;
        }
        if (!write_packet(o, MAX(p->time_ms, 0), header + length, header + (is_cut ? left : length)))
            return false;
        begin += is_cut ? left : length;
    }
    return true;
}

bool
output_flush(output *o)
{
    GPollFD reader = { .fd = o->file };
    int error = 0;

    if (o->dumper && !wtap_dump_flush(o->dumper, &error))
        return fail(o, error, NULL);
    /* While there is nothing to write, only this tells that nobody reads any more. */
    return g_poll(&reader, 1, 0) <= 0 || !(reader.revents & (G_IO_ERR | G_IO_HUP));
}

bool
output_close(output *o)
{
    int error = 0;
    char *details = NULL;

    if (!o->dumper) {
        if (!o->has_failed)
            reporter_say("%s: is left unchanged, because there is nothing to write", o->path);
        o->has_failed = true;
        close(o->file);
    } else if (!wtap_dump_close(o->dumper, NULL, &error, &details) && !o->has_failed)
        fail(o, error, details);
    if (o->replacement && !o->has_failed && !replacement_commit(o->replacement))
        fail(o, errno, NULL);
    replacement_free(o->replacement);
    wtap_rec_cleanup(&o->record);
    bool has_failed = o->has_failed;
    g_free(o);
    return !has_failed;
}
