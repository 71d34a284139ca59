/* session.c
 * Dissects TCP segments with Wireshark's library, in this process
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include <wireshark.h>

#include <epan/column.h>
#include <epan/column-info.h>
#include <epan/epan.h>
#include <epan/epan_dissect.h>
#include <epan/packet.h>
#include <epan/prefs.h>
#include <epan/proto.h>
#include <epan/tap.h>
#include <wiretap/wtap.h>

#include "message/message_json.h"
#include "wireshark/compat.h"
#include "mutate.h"
#include "session.h"
#include "wireshark/needs.h"
#include "wireshark_start.h"

#define FIELDS_CHOSEN 12                /* that something refers to, in VIEW_FIELDS */

static epan_t *session;
static epan_dissect_t *dissections[VIEWS];
static column_info columns;
static GArray *kafka_fields;            /* the ids of all fields of the protocol */
static int proto_malformed = -1;        /* "[Malformed Packet: …]", and others */
static uint32_t frame_number;
static bool may_have_other_protocols;   /* in the current input */

static const nstime_t *
frame_time(struct packet_provider_data *provider _U_, uint32_t frame _U_)
{
    static const nstime_t zero;

    return &zero;
}

static void
open_session(void)
{
    static const struct packet_provider_funcs functions = { .get_frame_ts = frame_time };

    session = epan_new(NULL, &functions);
    for (unsigned view = 0; view < VIEWS; view++)
        dissections[view] = epan_dissect_new(session, view != VIEW_NOTHING, view == VIEW_TREE);
    frame_number = 0;
}

static void
close_session(void)
{
    postseq_cleanup_all_protocols();    /* the end of the capture */
    for (unsigned view = 0; view < VIEWS; view++)
        epan_dissect_free(dissections[view]);
    epan_free(session);
}

void
fuzz_forget(void)
{
    close_session();
    open_session();
}

static void
find_fields(void)
{
    int proto = proto_get_id_by_filter_name("kafka");
    void *cookie;

    kafka_fields = g_array_new(FALSE, FALSE, sizeof(int));
    for (header_field_info *field = proto_get_first_protocol_field(proto, &cookie); field;
         field = proto_get_next_protocol_field(proto, &cookie))
        g_array_append_val(kafka_fields, field->id);
    proto_malformed = proto_registrar_get_id_byname("_ws.malformed");
    if (kafka_fields->len == 0 || proto_malformed <= 0) {
        fputs("fuzz: the fields are not as expected\n", stderr);
        exit(2);
    }
}

/* GLib only logs a call with an invalid argument, and then goes on. */
static void
abort_on_misuse(const char *domain, GLogLevelFlags level _U_, const char *message, void *unused _U_)
{
    g_printerr("%s: %s\n", domain, message);
    abort();
}

void
fuzz_start(const char *program)
{
    g_setenv("WIRESHARK_ABORT_ON_TOO_MANY_ITEMS", "1", TRUE);
    wireshark_start(program, &columns);
    g_log_set_handler("GLib", G_LOG_LEVEL_CRITICAL, abort_on_misuse, NULL);
    find_fields();
    open_session();
}

void
fuzz_stop(void)
{
    close_session();
    g_array_free(kafka_fields, TRUE);
    epan_cleanup();
    wtap_cleanup();
}

/* ------------------------------------------------------------------------------------------------------- packets */

static void
append16(GByteArray *out, uint16_t number)
{
    const uint8_t bytes[] = { (uint8_t)(number >> 8), (uint8_t)number };

    g_byte_array_append(out, bytes, sizeof bytes);
}

static void
append32(GByteArray *out, uint32_t number)
{
    append16(out, (uint16_t)(number >> 16));
    append16(out, (uint16_t)number);
}

void
fuzz_packet(const fuzz_segment *segment, fuzz_ports ports, GByteArray *out)
{
    static const uint8_t before[] = { 0x40, 0x00, 0x40, 0x06, 0x00, 0x00 };     /* no fragment, TTL 64, TCP, checksum */
    static const uint32_t client = 0x0a000001, server = 0x0a000002;
    unsigned from = segment->to_server ? 0 : 1;

    append16(out, 0x4500);
    append16(out, (uint16_t)(FUZZ_HEADERS + segment->length));
    append16(out, 0);
    g_byte_array_append(out, before, sizeof before);
    append32(out, from ? server : client);
    append32(out, from ? client : server);
    append16(out, from ? ports.server : ports.client);
    append16(out, from ? ports.client : ports.server);
    append32(out, segment->sequence);
    append32(out, segment->acknowledgment);
    append32(out, 0x5000ffff | (uint32_t)segment->flags << 16); /* 20 bytes, a window */
    append32(out, 0);
    g_byte_array_append(out, segment->payload, segment->length);
}

/* ---------------------------------------------------------------------------------------------------- dissection */

/* The plugin leaves a connection that begins with text to other dissectors, on Kafka's port too. */
static bool
is_left_to_others(const packet_info *pinfo)
{
    const char *layers = proto_list_layers(pinfo);

    return strstr(layers, ":tcp:") && !strstr(layers, ":kafka") && !strstr(layers, ":tls");
}

/* Did the plugin read too far? Other dissectors do so with damaged input, such as that for PROXY headers. Parts of the
 * plugin run under their caller's name, so any name counts unless the input may have other protocols.
 * An expert info of the group Malformed adds the protocol, too, but hidden and without a label. */
static bool
has_exception(proto_tree *tree, const packet_info *pinfo)
{
    GPtrArray *found = proto_find_finfo(tree, proto_malformed);
    bool is_bad = false;

    for (unsigned i = 0; i < found->len; i++) {
        const item_label_t *label = ((const field_info *)found->pdata[i])->rep;
        bool has_others = may_have_other_protocols || is_left_to_others(pinfo);
        const char *prefix = has_others ? "[Malformed Packet: Kafka" : "[Malformed Packet:";
        is_bad = is_bad ||
                 (label && g_str_has_prefix(label->representation, prefix) && !strstr(label->representation, "PROXY"));
    }
    g_ptr_array_free(found, TRUE);
    return is_bad;
}

static const char *
dissect_frame(frame_data *frame, const fuzz_frame *packet, fuzz_view view, column_info *shown, uint64_t *random)
{
    const uint8_t *bytes = packet->bytes;
    uint32_t captured = packet->captured, length = packet->length;
    epan_dissect_t *dissection = dissections[view];
    const char *wrong = NULL;
    wtap_rec record;

#if KAFKA_WIRESHARK < 406
    memset(&record, 0, sizeof record);
    record.rec_type = REC_TYPE_PACKET;
    record.rec_header.packet_header.pkt_encap = packet->encap;
#else
    wtap_rec_init(&record, captured);
    wtap_setup_packet_rec(&record, packet->encap);
    ws_buffer_append(&record.data, bytes, captured);
#endif
    record.presence_flags = WTAP_HAS_TS | WTAP_HAS_CAP_LEN;
    record.ts = packet->time;
    record.rec_header.packet_header.caplen = captured;
    record.rec_header.packet_header.len = length;

    if (frame->num == 0)
        frame_data_init(frame, ++frame_number, &record, 0, 0);
    if (view == VIEW_FIELDS) {
        for (unsigned i = 0; i < FIELDS_CHOSEN; i++)
            epan_dissect_prime_with_hfid(dissection, g_array_index(kafka_fields, int,
                                                                   fuzz_random(random) % kafka_fields->len));
    }
#if KAFKA_WIRESHARK < 406
    epan_dissect_run_with_taps(dissection, WTAP_FILE_TYPE_SUBTYPE_UNKNOWN, &record,
                               tvb_new_real_data(bytes, captured, (int)length), frame, shown);
#else
    epan_dissect_run_with_taps(dissection, WTAP_FILE_TYPE_SUBTYPE_UNKNOWN, &record, frame, shown);
#endif
    if (shown)
        epan_dissect_fill_in_columns(dissection, false, true);
    if (view == VIEW_TREE && has_exception(dissection->tree, &dissection->pi))
        wrong = g_strconcat("an exception that no cut explains, in ", proto_list_layers(&dissection->pi), NULL);
    epan_dissect_reset(dissection);
#if KAFKA_WIRESHARK >= 406
    wtap_rec_cleanup(&record);
#endif
    return wrong;
}

const char *
fuzz_dissect(const fuzz_segment *segments, unsigned count, fuzz_ports ports, fuzz_view first, bool again,
             fuzz_view second, uint64_t *random)
{
    uint32_t total = 0;
    frame_data *frames = g_new0(frame_data, count);
    GByteArray **packets = g_new0(GByteArray *, count);
    const char *wrong = NULL;

    may_have_other_protocols = ports.server != FUZZ_KAFKA_PORT;
    for (unsigned i = 0; i < count; i++) {
        packets[i] = g_byte_array_new();
        fuzz_packet(&segments[i], ports, packets[i]);
    }
    bool writes_json = count > 0 && packets[count - 1]->len % 4 == 0;        /* as for -z kafka,messages */
    if (count > 0 && packets[count - 1]->len % 4 == 1)                       /* as for -z kafka,items */
        kafka_declared_needs |= KAFKA_NEEDS_ITEMS | KAFKA_NEEDS_PACKED_RECORDS;
    if (writes_json && register_tap_listener(KAFKA_JSON_TAP, frames, NULL, TL_REQUIRES_NOTHING, NULL, NULL, NULL, NULL))
        g_error("the tap for JSON is missing");
    for (unsigned pass = 0; pass < (again ? 2 : 1) && !wrong; pass++) {
        for (unsigned i = 0; i < count && !wrong; i++) {
            uint32_t length = packets[i]->len, captured = length - segments[i].cut;
            uint8_t *exact = (uint8_t *)g_memdup2(packets[i]->data, captured); /* so that a byte too far is seen */
            wrong = dissect_frame(&frames[i], &(fuzz_frame){ exact, captured, length, .encap = WTAP_ENCAP_RAW_IP },
                                  pass ? second : first, &columns, random);
            if (pass == 0)
                frame_data_set_after_dissect(&frames[i], &total);
            g_free(exact);
        }
    }
    kafka_declared_needs &= ~(unsigned)(KAFKA_NEEDS_ITEMS | KAFKA_NEEDS_PACKED_RECORDS);
    if (writes_json)
        remove_tap_listener(frames);
    for (unsigned i = 0; i < count; i++) {
        if (frames[i].num)
            frame_data_destroy(&frames[i]);
        g_byte_array_free(packets[i], TRUE);
    }
    g_free(packets);
    g_free(frames);
    return wrong;
}

const char *
fuzz_dissect_capture(const GArray *packets, bool again, uint64_t *random)
{
    frame_data *frames = g_new0(frame_data, packets->len);
    const char *wrong = NULL;
    uint32_t total = 0;

    may_have_other_protocols = true;
    for (unsigned pass = 0; pass < (again ? 2 : 1) && !wrong; pass++) {
        fuzz_view view = (fuzz_view)(fuzz_random(random) % VIEWS);
        if (view == VIEW_NOTHING && union_of_tap_listener_flags() & TL_REQUIRES_PROTO_TREE)
            view = VIEW_TREE;
        column_info *shown = view == VIEW_NOTHING && fuzz_random(random) % 2 == 0 ? NULL : &columns;
        reset_tap_listeners();
        for (unsigned i = 0; i < packets->len && !wrong; i++) {
            wrong = dissect_frame(&frames[i], &g_array_index(packets, fuzz_frame, i), view, shown, random);
            if (pass == 0)
                frame_data_set_after_dissect(&frames[i], &total);
        }
        if (pass == 0 && again)
            postseq_cleanup_all_protocols();
    }
    draw_tap_listeners(true);
    return wrong; /* The frames are not freed, because the plugin may refer to them until the process ends. */
}

const char *
fuzz_dissect_packet(const uint8_t *bytes, uint32_t captured, uint32_t length, int encap, fuzz_view view,
                    uint64_t *random)
{
    uint8_t *exact = (uint8_t *)g_memdup2(bytes, captured);
    frame_data frame = { .num = 0 };
    const char *wrong =
        dissect_frame(&frame, &(fuzz_frame){ exact, captured, length, .encap = encap }, view, &columns, random);

    frame_data_destroy(&frame);
    g_free(exact);
    return wrong;
}
