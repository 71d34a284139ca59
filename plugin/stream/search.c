/* search.c
 * Looks for the beginning of a message where nothing tells it
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "search.h"

#include "conversation/apis.h"
#include "kafka07/heuristics.h"
#include "wireshark/compat.h"

#define TELLING_LENGTH  256             /* bytes of a message that tell whether it is one */
#define CREDIBLE_LENGTH 32              /* bytes of a response that is not whole, to find it within a segment */
#define CREDIBLE_SIZE   1048576         /* bytes of the largest message that is found so */
#define CREDIBLE_WITHOUT_RECORDS 65536  /* the same, of a message that has no records */
#define CREDIBLE_COUNT  0x10000000      /* requests that a connection had before the capture */
#define CREDIBLE_STEP   1000            /* correlation ids of requests that follow one another are no farther apart */
#define LONGEST_CHECKED 16384           /* bytes of a message of Kafka 0.7, which has a checksum, within a segment */
#define MOST_LINKS      16              /* messages that lead to one that is beyond doubt */
#define MOST_AHEAD      16              /* requests that are lost or late when a response comes */

/* How many bytes a search may read: so many, and each of the segment so often. */
#define MOST_READ       65536
#define READ_AGAIN      32
#define ALL_APIS        4096            /* bytes that take as long to read as trying the responses of all APIs */

/* Where is looked: one direction of a connection. */
typedef struct {
    kafka_conversation *conversation;
    tvbuff_t *tvb;
    packet_info *pinfo;
    uint32_t captured;
    bool has_requests;                  /* may there be requests? */
    bool has_responses;
    uint64_t *read;                     /* bytes that were read to see whether they are a message */
} stream;

uint32_t
kafka_end_by_size(tvbuff_t *tvb, uint32_t offset)
{
    uint32_t captured = tvb_captured_length(tvb), left = UINT32_MAX - offset - KAFKA_SIZE_LENGTH;

    if (offset >= captured || captured - offset < KAFKA_SIZE_LENGTH || tvb_get_ntohl(tvb, (int)offset) > left)
        return UINT32_MAX;
    return offset + KAFKA_SIZE_LENGTH + tvb_get_ntohl(tvb, (int)offset);
}

bool
kafka_has_response_header(tvbuff_t *tvb, uint32_t offset)
{
    uint32_t captured = tvb_captured_length(tvb);

    return offset < captured && captured - offset >= KAFKA_SIZE_LENGTH + KAFKA_RESPONSE_FIXED;
}

/* Counts what a trial reads: up to the end of the message or of the segment, but `least` at least. */
static void
count_reading(const stream *s, uint32_t offset, uint32_t least)
{
    *s->read += MAX(MIN(kafka_end_by_size(s->tvb, offset), s->captured) - offset, least);
}

/* May the search read more? */
static bool
may_read(const stream *s)
{
    return *s->read < MOST_READ + (uint64_t)READ_AGAIN * s->captured;
}

/* Is there a request whose correlation ID the next ones must follow? */
static bool
knows_current_id(const stream *s)
{
    return s->conversation->requests > 0 && !s->conversation->lacks_current_id;
}

/* Is the correlation id at `offset` near that of the last request? Clients count from 0, or give all the same. */
static bool
is_near(const stream *s, uint32_t offset, uint32_t before)
{
    uint32_t id = tvb_get_ntohl(s->tvb, (int)offset);

    if (!knows_current_id(s))
        return id <= CREDIBLE_COUNT;
    return id - (uint32_t)s->conversation->last_correlation_id + before <= before + CREDIBLE_STEP;
}

/* Any two small numbers read as a large size, and the trial of a large message may end at its first string. */
static bool
is_too_large(const stream *s, uint32_t offset, const kafka_message *message)
{
    return !message->has_records && tvb_get_ntohl(s->tvb, (int)offset) > CREDIBLE_WITHOUT_RECORDS;
}

static kafka_fit
fit_request(const stream *s, uint32_t offset, bool is_likely)
{
    kafka_fit fit = kafka_fit_request(s->tvb, s->pinfo, offset);

    if (s->captured - offset >= KAFKA_SIZE_LENGTH + KAFKA_REQUEST_FIXED &&
        kafka_api_of(tvb_get_ntohis(s->tvb, (int)offset + KAFKA_SIZE_LENGTH)))
        count_reading(s, offset, 0);
    if (fit != KAFKA_FITS_SO_FAR)
        return fit;

    const kafka_api *api = kafka_api_of(tvb_get_ntohis(s->tvb, (int)offset + KAFKA_SIZE_LENGTH));
    bool has_id = s->conversation->requests > 0 || tvb_get_ntohl(s->tvb, (int)offset + KAFKA_SIZE_LENGTH + 4) != 0;
    if (!is_likely && (!has_id || is_too_large(s, offset, api->request)))
        return KAFKA_FITS_TOO_SHORT;
    return (is_likely || s->captured - offset >= CREDIBLE_LENGTH) && is_near(s, offset + KAFKA_SIZE_LENGTH + 4, 0)
               ? fit
               : KAFKA_FITS_TOO_SHORT;
}

/*
 * Is this enough of a response that is not whole? Where one is likely, a size and a correlation id that waits will do,
 * but for 0: bytes of 0 can be much else.
 */
static bool
is_credible(const stream *s, uint32_t offset, bool is_likely)
{
    bool has_id = tvb_get_ntohl(s->tvb, (int)offset + KAFKA_SIZE_LENGTH) != 0;

    return (has_id && is_likely) ||
           ((has_id || is_likely) && s->captured - offset >= CREDIBLE_LENGTH &&
            tvb_get_ntohl(s->tvb, (int)offset) <= CREDIBLE_SIZE);
}

/* A place that is looked at for a response, and what was found. */
typedef struct {
    const stream *stream;
    uint32_t offset;
    kafka_fit fit;
} place;

static bool
can_answer(const kafka_exchange *request, void *data)
{
    place *here = (place *)data;

    count_reading(here->stream, here->offset, 0);
    here->fit = kafka_fit_response(here->stream->tvb, here->stream->pinfo, here->offset, request->api_key,
                                   request->api_version);
    return here->fit != KAFKA_FITS_NOT;
}

/* Is there behind the response at `offset` one with the next correlation id, or the same? */
static bool
is_followed(const stream *s, uint32_t offset, int32_t id)
{
    uint32_t next = kafka_end_by_size(s->tvb, offset);

    if (!kafka_has_response_header(s->tvb, next))
        return false;

    int64_t step = (int64_t)tvb_get_ntohil(s->tvb, (int)next + KAFKA_SIZE_LENGTH) - id;
    return step == 0 || step == 1;
}

/* Can a request with this correlation id have been sent, judging by the last one? */
static bool
is_asked(const stream *s, int32_t id)
{
    int64_t last = s->conversation->last_correlation_id;
    bool is_first = s->conversation->answered == 0 && last <= MOST_AHEAD;

    return id == last || ((id > 0 || is_first) && id - last <= MOST_AHEAD);
}

/* The evidence for a response to a request that was not captured. */
static kafka_fit
fit_stray_response(const stream *s, uint32_t offset, bool is_likely)
{
    int32_t id = tvb_get_ntohil(s->tvb, (int)offset + KAFKA_SIZE_LENGTH);
    kafka_fit fit = KAFKA_FITS_NOT;

    if (id < 0 || !is_near(s, offset + KAFKA_SIZE_LENGTH, CREDIBLE_STEP))
        return KAFKA_FITS_NOT;
    if (id > 0 && is_followed(s, offset, id))
        fit = KAFKA_FITS;
    else if (is_likely && (!knows_current_id(s) || is_asked(s, id)))
        fit = KAFKA_FITS_TOO_SHORT;
    if (fit != KAFKA_FITS_NOT)
        count_reading(s, offset, ALL_APIS);
    return fit != KAFKA_FITS_NOT && kafka_could_be_response(s->tvb, s->pinfo, offset) ? fit : KAFKA_FITS_NOT;
}

/* A response begins with its size and the correlation id of its request. */
static kafka_fit
fit_response(const stream *s, uint32_t offset, bool is_likely)
{
    place here = { s, offset, KAFKA_FITS_NOT };

    if (!kafka_has_response_header(s->tvb, offset))
        return kafka_fit_size(s->tvb, offset, is_likely ? UINT32_MAX : CREDIBLE_SIZE);
    if (s->conversation->framing == KAFKA_FRAMING_LEGACY)       /* which has an error code, and no correlation ID */
        return is_likely && kafka_legacy_response_header_at(s->tvb, offset) ? kafka_fit_size(s->tvb, offset, UINT32_MAX)
                                                                            : KAFKA_FITS_NOT;

    int32_t id = tvb_get_ntohil(s->tvb, (int)offset + KAFKA_SIZE_LENGTH);
    const kafka_exchange *request = kafka_waiting(s->conversation, id, can_answer, &here);
    bool is_telling = is_likely && s->captured - offset >= TELLING_LENGTH;  /* tiny segments begin anywhere */
    if (request && !is_telling && here.fit == KAFKA_FITS_SO_FAR &&
        is_too_large(s, offset, kafka_api_of(request->api_key)->response))
        return KAFKA_FITS_TOO_SHORT;
    if (!request && is_likely) {
        request = kafka_waiting(s->conversation, id, NULL, NULL);
        if (request && (id != 0 || s->conversation->answered == 0))
            here.fit = kafka_end_by_size(s->tvb, offset) == tvb_reported_length(s->tvb)
                           ? KAFKA_FITS
                           : kafka_fit_newer_response(s->tvb, s->pinfo, offset, request->api_key, request->api_version);
    }
    if (here.fit == KAFKA_FITS_NOT)
        return fit_stray_response(s, offset, is_likely);
    return here.fit == KAFKA_FITS_SO_FAR && !is_credible(s, offset, is_likely) ? KAFKA_FITS_TOO_SHORT : here.fit;
}

/* The evidence for a message at `offset`. */
static kafka_fit
fit_message(const stream *s, uint32_t offset, bool is_likely)
{
    kafka_fit fit = KAFKA_FITS_NOT;

    if (s->has_requests)
        fit = fit_request(s, offset, is_likely);
    if (s->has_responses && fit < KAFKA_FITS_SO_FAR)
        fit = MAX(fit, fit_response(s, offset, is_likely));
    if (fit < KAFKA_FITS_SO_FAR && s->conversation->framing != KAFKA_FRAMING_MODERN &&
        (is_likely || kafka_end_by_size(s->tvb, offset) - offset <= LONGEST_CHECKED) &&
        kafka_legacy_message_at(s->tvb, s->pinfo, offset))
        fit = KAFKA_FITS;
    if (fit == KAFKA_FITS_TOO_SHORT && !is_likely && s->captured - offset >= TELLING_LENGTH)
        fit = KAFKA_FITS_NOT;
    return fit;
}

/* Which end is the server may not be known yet; then a port tells what is likely. */
static stream
open_stream(kafka_conversation *conversation, tvbuff_t *tvb, packet_info *pinfo, uint64_t *read)
{
    bool to_server = kafka_to_server(conversation, pinfo), is_sure = conversation->sure_of_server;

    if (!is_sure && pinfo->srcport != pinfo->destport &&
        (pinfo->match_uint == pinfo->srcport || pinfo->match_uint == pinfo->destport)) {
        to_server = pinfo->match_uint == pinfo->destport;
        is_sure = true;
    }
    return (stream){ .conversation = conversation, .tvb = tvb, .pinfo = pinfo, .captured = tvb_captured_length(tvb),
                     .has_requests = !is_sure || to_server, .has_responses = !is_sure || !to_server, .read = read };
}

/* The first message from `from` on, beyond doubt; or what could be one, of which too little is there to tell. */
static kafka_beginning
scan(const stream *s, uint32_t from)
{
    kafka_beginning first = { tvb_reported_length(s->tvb), KAFKA_FITS_NOT };
    const uint8_t *bytes = tvb_get_ptr(s->tvb, 0, (int)s->captured);

    for (uint32_t at = from; at < s->captured && may_read(s); at++) {
        if (bytes[at] > kafka_max_size >> 24)
            continue;                   /* most bytes of what is no size */
        kafka_fit fit = fit_message(s, at, false);
        if (fit >= KAFKA_FITS_SO_FAR)
            return (kafka_beginning){ at, fit };
        if (fit == KAFKA_FITS_TOO_SHORT && first.fit == KAFKA_FITS_NOT)
            first = (kafka_beginning){ at, fit };
    }
    return first;
}

/* Do the sizes, from `offset` on, lead from message to message to one that begins at `sure`? */
static bool
leads_to(const stream *s, uint32_t offset, uint32_t sure)
{
    for (unsigned i = 0; i < MOST_LINKS && offset < sure; i++)
        offset = kafka_end_by_size(s->tvb, offset);
    return offset == sure;
}

/*
 * The first of the messages whose sizes lead to one that is beyond doubt: a response of which the request was not
 * captured has nothing else to show for itself.
 */
static uint32_t
first_of_chain(const stream *s, uint32_t offset, uint32_t sure)
{
    for (; offset < sure && may_read(s); offset++)
        if (leads_to(s, offset, sure) && fit_message(s, offset, true) != KAFKA_FITS_NOT)
            return offset;
    return sure;
}

/* Do the sizes lead from `offset` to the end of the segment, from message to message? */
static bool
sizes_agree(const stream *s, uint32_t offset)
{
    uint32_t length = tvb_reported_length(s->tvb);
    uint32_t least = s->conversation->framing == KAFKA_FRAMING_LEGACY ? KAFKA_LEGACY_LEAST : KAFKA_RESPONSE_FIXED;

    while (kafka_end_by_size(s->tvb, offset) <= length && tvb_get_ntohl(s->tvb, (int)offset) >= least)
        offset = kafka_end_by_size(s->tvb, offset);
    return offset == length;
}

/*
 * The evidence for a message where a segment begins, or another message ends. Sizes that agree say more than a schema,
 * which may be that of an older release.
 */
static kafka_fit
fit_likely(const stream *s, uint32_t offset)
{
    kafka_fit fit = fit_message(s, offset, true);
    uint32_t next = kafka_end_by_size(s->tvb, offset);
    uint32_t least = s->has_responses ? CREDIBLE_LENGTH : KAFKA_SIZE_LENGTH + KAFKA_REQUEST_FIXED;

    if ((fit == KAFKA_FITS_TOO_SHORT || (fit == KAFKA_FITS_NOT && s->captured - offset >= least)) &&
        sizes_agree(s, offset))
        return KAFKA_FITS;
    if (fit != KAFKA_FITS_TOO_SHORT || !kafka_has_response_header(s->tvb, next))
        return fit;

    kafka_fit fit_next = fit_message(s, next, true);
    return fit_next == KAFKA_FITS_NOT || fit_next >= KAFKA_FITS_SO_FAR ? fit_next : fit;
}

kafka_beginning
kafka_find_message(kafka_conversation *conversation, tvbuff_t *tvb, packet_info *pinfo, uint32_t offset,
                   kafka_search *search)
{
    uint64_t read = 0;
    const stream s = open_stream(conversation, tvb, pinfo, &read);
    kafka_beginning here = { offset, search->is_likely ? fit_likely(&s, offset) : fit_message(&s, offset, false) };
    kafka_beginning later = { offset + search->segment, KAFKA_FITS_NOT };

    if (here.fit >= KAFKA_FITS_SO_FAR)
        return here;
    if (later.offset > offset && later.offset < s.captured)
        later.fit = fit_likely(&s, later.offset);
    if (later.fit >= KAFKA_FITS_SO_FAR)
        return later;

    kafka_beginning within = scan(&s, offset + MAX(search->scanned, 1));
    bool is_inside = search->is_likely && here.fit == KAFKA_FITS_TOO_SHORT &&
                     within.offset < kafka_end_by_size(tvb, offset);
    if (within.fit >= (is_inside ? KAFKA_FITS : KAFKA_FITS_SO_FAR))
        return (kafka_beginning){ first_of_chain(&s, offset, within.offset), within.fit };

    if (later.fit == KAFKA_FITS_NOT)
        search->segment = tvb_reported_length(tvb) - offset;
    search->scanned = s.captured - offset > TELLING_LENGTH ? s.captured - offset - TELLING_LENGTH : 0;
    if (here.fit == KAFKA_FITS_NOT)
        here = later.fit == KAFKA_FITS_NOT || within.offset < later.offset ? within : later;
    return here;
}

void
kafka_advance_search(kafka_search *search, uint32_t by, uint32_t length)
{
    *search = (kafka_search){ .is_likely = search->segment == by || by == length,
                              .segment = search->segment > by ? search->segment - by : length - by,
                              .scanned = search->scanned > by ? search->scanned - by : 0 };
}

bool
kafka_has_credible_header(const kafka_conversation *conversation, tvbuff_t *tvb, uint32_t offset)
{
    return kafka_has_response_header(tvb, offset) &&
           (tvb_get_ntohl(tvb, (int)offset + KAFKA_SIZE_LENGTH) != 0 || conversation->answered == 0);
}

bool
kafka_begins_with_message(kafka_conversation *conversation, tvbuff_t *tvb, packet_info *pinfo)
{
    uint64_t read = 0;
    const stream s = open_stream(conversation, tvb, pinfo, &read);
    uint32_t header_end = KAFKA_SIZE_LENGTH + (s.has_requests ? KAFKA_REQUEST_FIXED : KAFKA_RESPONSE_FIXED);
    place here = { &s, 0, KAFKA_FITS_NOT };

    if (conversation->framing == KAFKA_FRAMING_LEGACY || s.captured < header_end ||
        kafka_end_by_size(tvb, 0) > s.captured)
        return false;

    int32_t id = tvb_get_ntohil(tvb, (int)(header_end - sizeof id));
    return id != 0 && (s.has_requests ? kafka_surely_request(tvb, pinfo, true)
                                      : kafka_waiting(conversation, id, can_answer, &here) != NULL);
}
