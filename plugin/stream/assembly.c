/* assembly.c
 * A message whose segments are arriving
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "assembly.h"

#include "observer/observer.h"
#include "conversation/apis.h"
#include "conversation/first_responses.h"
#include "records/common.h"
#include "wireshark/passes.h"

#define IDENTIFYING_LENGTH (KAFKA_SIZE_LENGTH + KAFKA_RESPONSE_FIXED) /* API key and version, or correlation ID */

kafka_assembly *
kafka_assembly_new(kafka_direction *direction, uint64_t position, uint32_t size, kafka_arrival first)
{
    kafka_assembly *assembly = g_new0(kafka_assembly, 1);

    assembly->direction = direction;
    assembly->position = position;
    assembly->transport = (kafka_transport){ .first = first, .last = first, .size = size };
    assembly->frames = g_array_new(false, false, sizeof(uint32_t));
    kafka_skeleton_init(&assembly->skeleton, size);
    return assembly;
}

void
kafka_assembly_free(kafka_assembly *assembly)
{
    if (!assembly)
        return;
    kafka_skeleton_free(&assembly->skeleton);
    g_array_free(assembly->frames, true);
    g_free(assembly);
}

void
kafka_await_request(kafka_call *call, kafka_direction *direction, const uint8_t *data, uint32_t captured)
{
    if (direction->connection->conversation.sure_of_server && kafka_is_from_client(direction))
        return;
    if (direction->connection->conversation.framing == KAFKA_FRAMING_LEGACY)
        call->release_request(call, direction->peer, 0);
    else if (captured >= IDENTIFYING_LENGTH)
        call->release_request(call, direction->peer, (int32_t)pntoh32(data + KAFKA_SIZE_LENGTH));
}

static kafka_layout
find_layout(const kafka_direction *direction, const uint8_t *header)
{
    bool is_response = direction->connection->conversation.sure_of_server && !kafka_is_from_client(direction);
    int16_t key = (int16_t)pntoh16(header), version = (int16_t)pntoh16(header + 2);

    if (is_response) {
        const kafka_exchange *request =
            kafka_waiting(&direction->connection->conversation, (int32_t)pntoh32(header), NULL, NULL);
        if (!request)
            return (kafka_layout){ .body = NULL };
        key = request->api_key;
        version = request->api_version;
    }

    const kafka_api *api = kafka_api_of(key);
    if (!api)
        return (kafka_layout){ .body = NULL };

    kafka_layout layout = kafka_layout_of(api, !is_response, version);
    return layout.version >= 0 ? layout : (kafka_layout){ .body = NULL };
}

/* The skeleton needs a layout only to omit records, so an intact message costs no trials by default. */
static void
ensure_layout(kafka_assembly *assembly, kafka_call *call)
{
    kafka_skeleton *skeleton = &assembly->skeleton;
    const kafka_conversation *conversation = &assembly->direction->connection->conversation;

    if (skeleton->omissions || skeleton->state == KAFKA_SKELETON_CUT || skeleton->bytes->len < IDENTIFYING_LENGTH ||
        conversation->framing == KAFKA_FRAMING_LEGACY)
        return;
    kafka_await_request(call, assembly->direction, skeleton->bytes->data, skeleton->bytes->len);

    kafka_layout layout = find_layout(assembly->direction, skeleton->bytes->data + KAFKA_SIZE_LENGTH);
    bool may_be_legacy = !layout.body && !conversation->sure_of_server; /* the first message decides, as a whole */
    bool is_sample = kafka_headers_only && layout.body && layout.body->has_records && kafka_observing.keeps_records &&
                     kafka_observing.keeps_records(conversation, skeleton->size);
    bool is_tried = may_be_legacy || (!layout.body && kafka_may_infer_response(assembly->direction->connection));
    kafka_skeleton_set_layout(skeleton, call->pinfo, layout, !kafka_headers_only || is_tried || is_sample);
    skeleton->may_lack_records = is_sample;
}

void
kafka_assembly_add(kafka_assembly *assembly, kafka_call *call, const uint8_t *data, uint32_t length, uint32_t frame)
{
    kafka_skeleton *skeleton = &assembly->skeleton;
    uint32_t head = skeleton->received < IDENTIFYING_LENGTH ? MIN(length, IDENTIFYING_LENGTH) : 0;

    if (!kafka_is_only_pass)
        g_array_append_val(assembly->frames, frame);
    if (!data || (!skeleton->may_lack_records && length <= kafka_skeleton_unneeded(skeleton))) {
        kafka_skeleton_skip(skeleton, length);
        return;
    }
    kafka_skeleton_add(skeleton, call->pinfo, data, head);
    if (kafka_headers_only)
        ensure_layout(assembly, call);
    kafka_skeleton_add(skeleton, call->pinfo, data + head, length - head);
}

void
kafka_assembly_skip(kafka_assembly *assembly, kafka_call *call, uint32_t length, kafka_incomplete reason)
{
    ensure_layout(assembly, call);

    bool is_loss = kafka_skeleton_skip(&assembly->skeleton, length);
    if ((is_loss || kafka_assembly_remaining(assembly) == 0) &&
        (!assembly->transport.incomplete || reason == KAFKA_INCOMPLETE_CLOSED))
        assembly->transport.incomplete = reason;
}

void
kafka_assembly_emit(const kafka_assembly *assembly, kafka_call *call)
{
    const GArray *omissions = assembly->skeleton.omissions;
    const kafka_message_bytes bytes = {
        .data = assembly->skeleton.bytes->data,
        .captured = assembly->skeleton.bytes->len,
        .omissions = omissions ? (const kafka_omission *)omissions->data : NULL,
        .omission_count = omissions ? omissions->len : 0,
        .frames = (const uint32_t *)assembly->frames->data,
        .frame_count = assembly->frames->len,
    };

    kafka_await_request(call, assembly->direction, bytes.data, bytes.captured);
    kafka_emit_message(call, assembly->direction, assembly->position, &assembly->transport, &bytes);
}
