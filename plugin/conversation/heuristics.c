/* heuristics.c
 * Trials: could these bytes be a request, or the response to a request?
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "heuristics.h"

#include <epan/exceptions.h>
#include <wsutil/pint.h>

#include "apis.h"
#include "evidence.h"
#include "layout.h"
#include "messages.h"
#include "types/omissions.h"
#include "types/reader.h"
#include "types/text.h"
#include "wireshark/compat.h"

/* Bytes of the largest message that all known responses are tried on, as far as it is there. */
#define BEGUN_SIZE 1048576
#define MIN_BEGINNING 64                /* bytes of a request that is not whole, to be sure of it */
#define LONGEST_CLIENT 1000             /* bytes of a client id that is credible */
#define LONGEST_GREETING 2000           /* bytes of an ApiVersions request that is credible */

unsigned kafka_max_size = 100 * 1024 * 1024;    /* a broker's default of socket.request.max.bytes */

/* ------------------------------------------------------------------------------------------- what values make sense */

static bool
makes_sense(kafka_reader *r, kafka_role role, const kafka_value *value)
{
    int32_t length = MAX(value->length, 0);

    switch (role) {
    case KAFKA_TOPIC_NAME:
        return length == 0 || kafka_is_topic(kafka_bytes_at(r, value->offset, length), length);
    case KAFKA_CLIENT_ID:
        return length == 0 || kafka_is_name(kafka_bytes_at(r, value->offset, length), length);
    case KAFKA_ERROR_CODE:
        return try_val_to_str_ext((uint32_t)value->number, &kafka_error_values) != NULL;
    default:
        return true;
    }
}

/* What a message names, in legal names that are not empty. */
typedef struct {
    bool client;
    bool topic;
    bool records;
    bool unknown_tag;                   /* a tagged field of a vendor or of a newer release */
    kafka_evidence evidence;            /* only in a trial with weigh_role() */
} names;

static const uint32_t checked_roles[KAFKA_ROLE_COUNT] = {
    [KAFKA_TOPIC_NAME] = 1,
    [KAFKA_CLIENT_ID] = 1,
    [KAFKA_ERROR_CODE] = 1,
    [KAFKA_RECORDS] = 1,
};

static void
check_role(kafka_reader *r, proto_tree *tree _U_, kafka_role role, const kafka_value *value)
{
    if (!makes_sense(r, role, value))
        kafka_fail(r, KAFKA_TRAILING);
    if (role == KAFKA_CLIENT_ID)
        ((names *)r->context)->client = value->length > 0;
    else if (role == KAFKA_TOPIC_NAME && value->length > 0)
        ((names *)r->context)->topic = true;
    else if (role == KAFKA_RECORDS && value->length > 0)
        ((names *)r->context)->records = true;
}

static void
weigh_role(kafka_reader *r, proto_tree *tree, kafka_role role, const kafka_value *value)
{
    check_role(r, tree, role, value);
    kafka_add_to_evidence(&((names *)r->context)->evidence, r, role, value);
}

/* ---------------------------------------------------------------------------------------------------------- trials */

bool
kafka_impossible_size(int32_t size)
{
    return size < 0 || (uint32_t)size > kafka_max_size;
}

kafka_fit
kafka_fit_size(tvbuff_t *tvb, uint32_t offset, uint32_t most)
{
    uint8_t bytes[KAFKA_SIZE_LENGTH] = { 0 };

    uint32_t there = MIN(tvb_captured_length(tvb) - offset, KAFKA_SIZE_LENGTH);

    tvb_memcpy(tvb, bytes, (int)offset, there);
    if (pntoh32(bytes) > MIN(most, kafka_max_size) ||
        (there == KAFKA_SIZE_LENGTH && pntoh32(bytes) < KAFKA_LEGACY_LEAST))
        return KAFKA_FITS_NOT;
    return KAFKA_FITS_TOO_SHORT;
}

/*
 * A reader behind the size at `offset`, with the message to read, of which at least `least` bytes must be there. If
 * they are not, the trial is over.
 */
static kafka_fit
begin_trial(kafka_reader *r, tvbuff_t *tvb, packet_info *pinfo, uint32_t offset, uint32_t least)
{
    if (kafka_fit_size(tvb, offset, UINT32_MAX) == KAFKA_FITS_NOT)
        return KAFKA_FITS_NOT;
    kafka_reader_init(r, tvb, pinfo);

    uint32_t left = r->captured - offset;
    if (left < KAFKA_SIZE_LENGTH)
        return KAFKA_FITS_TOO_SHORT;

    uint32_t size = tvb_get_ntohl(tvb, (int)offset);
    if (size < least)
        return KAFKA_FITS_NOT;
    if (left < KAFKA_SIZE_LENGTH + least)
        return KAFKA_FITS_TOO_SHORT;
    r->offset = offset + KAFKA_SIZE_LENGTH;
    r->end = r->offset + kafka_kept_length(tvb, r->offset, size);
    r->captured = MIN(r->captured, r->end);
    r->quiet = true;
    r->checks.limits_tags = true;
    r->on_role = check_role;
    r->listeners = checked_roles;
    r->listening = 1;
    return KAFKA_FITS;
}

static kafka_fit
try_message(kafka_reader *r, const kafka_layout *layout, names *named)
{
    volatile bool cut = false;

    *named = (names){ .client = false };
    r->context = named;

    if (r->captured == r->end) {
        kafka_read_layout(r, layout);
    } else {
        TRY {
            kafka_read_layout(r, layout);
        }
        CATCH_ALL {
            cut = true;
        }
        ENDTRY;
    }
    if (r->failure != KAFKA_FINE)
        return KAFKA_FITS_NOT;
    named->unknown_tag = r->checks.unknown_tag_end != 0;
    if (cut)
        return KAFKA_FITS_SO_FAR;
    return r->offset == r->end ? KAFKA_FITS : KAFKA_FITS_NOT;
}

/* Any bytes fit into an unknown tagged field, so a trial that ends inside one needs a topic as evidence. */
static kafka_fit
discount_unknown_tag(const kafka_reader *r, kafka_fit fit, const names *named)
{
    return fit == KAFKA_FITS_SO_FAR && r->checks.unknown_tag_end > r->captured && !named->topic
               ? KAFKA_FITS_TOO_SHORT : fit;
}

/* Is the length of the client id there, and not credible? The id itself may not be there yet. */
static bool
names_long_client(const kafka_reader *r, int16_t header)
{
    return header > 0 && r->captured - r->offset >= KAFKA_REQUEST_FIXED + 2 &&
           tvb_get_ntohis(r->tvb, (int)r->offset + KAFKA_REQUEST_FIXED) > LONGEST_CLIENT;
}

/*
 * A connection begins with ApiVersions, which a client may send in any version and with any longer header. So the
 * common part of the header must do as evidence, if the message is whole and names its client.
 */
static bool
is_newer_greeting(kafka_reader r, names *named)
{
    if (r.captured < r.end || left(&r) > LONGEST_GREETING)
        return false;
    r.context = named;
    kafka_read_message(&r, NULL, kafka_current_headers[true], KAFKA_COMMON_HEADER);
    return r.failure == KAFKA_FINE && named->client;
}

/* The API and the version are those in the bytes. */
static kafka_fit
try_request(tvbuff_t *tvb, packet_info *pinfo, uint32_t offset, bool weighs, names *named)
{
    kafka_reader r;
    kafka_fit fit = begin_trial(&r, tvb, pinfo, offset, KAFKA_REQUEST_FIXED);

    *named = (names){ .client = false };
    if (fit == KAFKA_FITS_NOT || tvb_captured_length(tvb) - offset < KAFKA_SIZE_LENGTH + 4)
        return fit;

    const kafka_api *api = kafka_api_of(tvb_get_ntohis(tvb, (int)offset + KAFKA_SIZE_LENGTH));
    int16_t version = tvb_get_ntohis(tvb, (int)offset + KAFKA_SIZE_LENGTH + 2);
    if (!api)
        return KAFKA_FITS_NOT;

    bool is_newer = version > api->request->versions.last && version <= KAFKA_MAX_CREDIBLE_VERSION;
    if (is_newer && api->response->fallback >= 0 && fit == KAFKA_FITS && is_newer_greeting(r, named))
        return KAFKA_FITS;

    kafka_layout layout = kafka_layout_of(api, true, version);
    if (layout.version < 0)
        return KAFKA_FITS_NOT;
    if (fit != KAFKA_FITS)
        return fit;
    if (names_long_client(&r, layout.header_version))
        return KAFKA_FITS_NOT;
    if (weighs)
        kafka_tell_roles(&r, weigh_role, NULL);
    fit = try_message(&r, &layout, named);
    return named->unknown_tag && !named->client && !named->topic ? KAFKA_FITS_NOT : discount_unknown_tag(&r, fit, named);
}

kafka_fit
kafka_fit_request(tvbuff_t *tvb, packet_info *pinfo, uint32_t offset)
{
    names named;
    kafka_fit fit = try_request(tvb, pinfo, offset, false, &named);

    return fit == KAFKA_FITS_SO_FAR && !named.client ? KAFKA_FITS_TOO_SHORT : fit;
}

bool
kafka_surely_request(tvbuff_t *tvb, packet_info *pinfo, bool must_name)
{
    names named;

    return try_request(tvb, pinfo, 0, false, &named) == KAFKA_FITS &&
           (named.client || named.topic ||
            (!must_name && tvb_get_ntohis(tvb, KAFKA_SIZE_LENGTH) == KAFKA_API_API_VERSIONS)) &&
           tvb_get_ntohil(tvb, KAFKA_SIZE_LENGTH + 4) >= 0;
}

bool
kafka_surely_begins_request(tvbuff_t *tvb, packet_info *pinfo)
{
    names named;

    return tvb_reported_length(tvb) >= MIN_BEGINNING &&
           try_request(tvb, pinfo, 0, true, &named) == KAFKA_FITS_SO_FAR && (named.client || named.topic) &&
           tvb_get_ntohil(tvb, KAFKA_SIZE_LENGTH + 4) >= 0 && kafka_is_enough_evidence(&named.evidence, tvb);
}

kafka_fit
kafka_fit_newer_response(tvbuff_t *tvb, packet_info *pinfo, uint32_t offset, int16_t api_key, int16_t api_version)
{
    const kafka_api *api = kafka_api_of(api_key);
    kafka_reader r;
    names named;
    kafka_fit fit = begin_trial(&r, tvb, pinfo, offset, KAFKA_RESPONSE_FIXED);

    if (fit != KAFKA_FITS)
        return fit;
    if (!api || !kafka_has_version(api->response, api_version))
        return KAFKA_FITS_SO_FAR;
    r.listening = 0;
    r.checks.limits_tags = false;

    kafka_layout layout = kafka_layout_of(api, false, api_version);
    return try_message(&r, &layout, &named);
}

static kafka_fit
try_response(tvbuff_t *tvb, packet_info *pinfo, uint32_t offset, const kafka_api *api, int16_t version, names *named)
{
    kafka_layout layout = kafka_layout_of(api, false, version);
    kafka_reader r;

    if (layout.version < 0)
        return KAFKA_FITS_NOT;

    kafka_fit fit = begin_trial(&r, tvb, pinfo, offset, KAFKA_RESPONSE_FIXED);
    if (fit != KAFKA_FITS)
        return fit;
    return discount_unknown_tag(&r, try_message(&r, &layout, named), named);
}

kafka_fit
kafka_fit_response(tvbuff_t *tvb, packet_info *pinfo, uint32_t offset, int16_t api_key, int16_t api_version)
{
    const kafka_api *api = kafka_api_of(api_key);
    names named;

    if (!api)
        return KAFKA_FITS_NOT;

    kafka_fit fit = try_response(tvb, pinfo, offset, api, api_version, &named);
    if (fit == KAFKA_FITS_NOT && api->response->fallback >= 0)
        fit = try_response(tvb, pinfo, offset, api, api->response->fallback, &named);
    return fit;
}

/*
 * How many responses, of an API in a version, this could be, of which at least
 * `wanted` is known; counts no further than `most`. Gives the first one. Those
 * with unknown tagged fields count only if no other fits, and if they name a
 * topic, or are whole where a beginning would do.
 */
static unsigned
count_responses(tvbuff_t *tvb, packet_info *pinfo, uint32_t offset, kafka_fit wanted, unsigned most, int16_t *api_key,
                int16_t *api_version)
{
    unsigned found = 0, extended = 0;

    for (const kafka_api *api = kafka_next_api(NULL); api; api = kafka_next_api(api)) {
        for (int16_t version = api->response->versions.first; version <= api->response->versions.last; version++) {
            names named;
            kafka_fit fit = try_response(tvb, pinfo, offset, api, version, &named);
            if (fit < wanted || (named.unknown_tag && (found > 0 || (!named.topic && fit == wanted))))
                continue;
            if ((named.unknown_tag ? extended++ : found++) == 0) {
                *api_key = api->key;
                *api_version = version;
            }
            if (found == most)
                return found;
        }
    }
    return found > 0 ? found : MIN(extended, most);
}

static bool
fits_any_version(tvbuff_t *tvb, packet_info *pinfo, const kafka_api *api)
{
    for (int16_t version = api->response->versions.first; version <= api->response->versions.last; version++) {
        names named = { .unknown_tag = false };
        if (try_response(tvb, pinfo, 0, api, version, &named) == KAFKA_FITS && !named.unknown_tag)
            return true;
    }
    return false;
}

bool
kafka_fits_other_api(tvbuff_t *tvb, packet_info *pinfo, int16_t api_key)
{
    const kafka_api *own = kafka_api_of(api_key);

    for (const kafka_api *api = kafka_next_api(NULL); api; api = kafka_next_api(api))
        if (api != own && fits_any_version(tvb, pinfo, api))
            return true;
    return false;
}

static bool
is_worth_trials(tvbuff_t *tvb, uint32_t offset, uint32_t largest)
{
    return tvb_captured_length_remaining(tvb, (int)offset) >= KAFKA_SIZE_LENGTH + KAFKA_RESPONSE_FIXED &&
           tvb_get_ntohl(tvb, (int)offset) <= largest;
}

bool
kafka_could_be_response(tvbuff_t *tvb, packet_info *pinfo, uint32_t offset)
{
    int16_t key, version;

    return is_worth_trials(tvb, offset, BEGUN_SIZE) &&
           count_responses(tvb, pinfo, offset, KAFKA_FITS_SO_FAR, 1, &key, &version) == 1;
}

bool
kafka_could_have_records(tvbuff_t *tvb, packet_info *pinfo)
{
    if (!is_worth_trials(tvb, 0, KAFKA_MAX_GUESSED_SIZE))
        return true;
    for (const kafka_api *api = kafka_next_api(NULL); api; api = kafka_next_api(api)) {
        const kafka_message *body = api->response;
        for (int16_t version = body->versions.first; body->has_records && version <= body->versions.last; version++) {
            names named = { .records = false };
            kafka_fit fit = try_response(tvb, pinfo, 0, api, version, &named);
            if (fit == KAFKA_FITS ? named.records : fit != KAFKA_FITS_NOT)
                return true;
        }
    }
    return false;
}

bool
kafka_guess_response(tvbuff_t *tvb, packet_info *pinfo, uint32_t offset, int16_t *api_key, int16_t *api_version)
{
    return is_worth_trials(tvb, offset, KAFKA_MAX_GUESSED_SIZE) &&
           count_responses(tvb, pinfo, offset, KAFKA_FITS, 2, api_key, api_version) == 1;
}
