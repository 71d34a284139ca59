/* envelope.c
 * The forwarded request or response in an Envelope
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "envelope.h"

#include "conversation/newer_versions.h"
#include "embedded/embedded.h"
#include "messages.h"
#include "wireshark/builtin.h"
#include "wireshark/registrar.h"

static int hf_correlation_id = -1;

static hf_register_info fields[] = {
    { &hf_correlation_id,
      { "correlation_id", "kafka.forwarded.correlation_id", FT_INT32, BASE_DEC, NULL, 0,
        "Correlation ID of the request that a broker forwards to the controller, between client and broker", HFILL } },
};

static void
restore_callback(kafka_reader *r, const kafka_reader *before)
{
    r->on_role = before->on_role;
    r->context = before->context;
    r->listeners = before->listeners;
    r->listening = before->listening;
}

/* The correlation ID has a name of its own, as it is none of this connection. */
static void
handle_header_role(kafka_reader *r, proto_tree *tree, kafka_role role, const kafka_value *value)
{
    const kafka_reader *outer = (const kafka_reader *)r->context;
    kafka_reader reader = *r;

    if (role == KAFKA_CORRELATION_ID) {
        proto_tree_add_int(tree, hf_correlation_id, r->tvb, (int)value->offset, value->length, (int32_t)value->number);
        return;
    }
    restore_callback(&reader, outer);
    if (kafka_is_heard(outer, role))
        outer->on_role(&reader, tree, role, value);
}

static void
show_header(kafka_reader *r, proto_tree *tree, const kafka_message *header, int16_t version)
{
    kafka_reader outer = *r;

    kafka_tell_roles(r, handle_header_role, &outer);
    r->callback_adds = KAFKA_CORRELATION_ID;
    kafka_read_message(r, tree, header, version);
    restore_callback(r, &outer);
    r->callback_adds = KAFKA_NO_ROLE;
}

static bool
fits(const kafka_embedded *p, const kafka_layout *layout)
{
    kafka_reader trial = p->reader;

    trial.quiet = true;
    kafka_read_layout(&trial, layout);
    return trial.failure == KAFKA_FINE && trial.offset == trial.end;
}

static void
keep_inner_request(const kafka_embedded *p, kafka_exchange *exchange)
{
    const kafka_reader *r = &p->reader;

    if (exchange->inner || PINFO_FD_VISITED(r->pinfo) || r->end - r->offset < KAFKA_REQUEST_FIXED)
        return;

    kafka_exchange *inner = wmem_new0(wmem_file_scope(), kafka_exchange);
    inner->api_key = tvb_get_ntohis(r->tvb, (int)r->offset);
    inner->api_version = tvb_get_ntohis(r->tvb, (int)r->offset + 2);
    exchange->inner = inner;
}

const char *
kafka_show_forwarded(kafka_reader *r, proto_tree *tree, const kafka_value *value, kafka_exchange *exchange,
                     bool is_request)
{
    kafka_embedded p;

    if (!exchange || !kafka_embedded_open(&p, r, tree, value))
        return NULL;
    if (is_request)
        keep_inner_request(&p, exchange);

    const kafka_api *api = exchange->inner ? kafka_api_of(exchange->inner->api_key) : NULL;
    if (!api)
        return NULL;

    int16_t version = exchange->inner->api_version;
    kafka_layout layout = kafka_layout_of(api, is_request, version);
    if (layout.version < 0 || !fits(&p, &layout))
        return NULL;

    restore_callback(&p.reader, r);
    kafka_embedded_add_subtree(&p);
    show_header(&p.reader, p.tree, layout.header, layout.header_version);
    if (layout.version != version)
        kafka_show_assumed_version(&p.reader, p.tree, api->name, version, layout.version);
    kafka_read_message(&p.reader, p.tree, layout.body, layout.version);

    const char *summary = wmem_strdup_printf(r->pinfo->pool, "%s v%d %s", api->name, version,
                                             is_request ? "Request" : "Response");
    proto_item_append_text(p.item, ", %s", summary);
    return summary;
}

void
kafka_register_envelope(void)
{
    kafka_adopt_fields(proto_kafka, fields, array_length(fields));
}
