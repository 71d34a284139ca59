/* other_header.c
 * Recognizes a message that has the wrong version of its header
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "other_header.h"

#include "conversation/apis.h"

const kafka_message *
kafka_whole_body(const kafka_dissection *m)
{
    const kafka_api *api = m->builder.summary.api;
    const kafka_message *body = !api ? NULL : m->is_request ? api->request : api->response;

    return body && m->reader.captured == tvb_reported_length(m->reader.tvb) &&
                   kafka_has_version(body, m->exchange->api_version)
               ? body
               : NULL;
}

int
kafka_other_header(const kafka_dissection *m, const kafka_message *body, uint32_t *end)
{
    const kafka_message *header = m->is_request ? &kafka_request_header : &kafka_response_header;
    int16_t version = m->exchange->api_version;
    int other = header->flexible.first - (kafka_header_of(body, version) >= header->flexible.first);
    kafka_reader trial;

    kafka_reader_init(&trial, m->reader.tvb, m->reader.pinfo);
    trial.quiet = true;
    trial.offset = KAFKA_SIZE_LENGTH;
    kafka_read_message(&trial, NULL, header, (int16_t)other);
    *end = trial.offset;
    return trial.failure == KAFKA_FINE && kafka_fits(trial.tvb, trial.pinfo, trial.offset, body, version) ? other : -1;
}

bool
kafka_has_other_header(const kafka_dissection *m)
{
    const kafka_message *body = left(&m->reader) > 0 ? kafka_whole_body(m) : NULL;

    return body && kafka_other_header(m, body, &(uint32_t){ 0 }) >= 0;
}
