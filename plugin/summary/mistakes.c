/* mistakes.c
 * Names the likely mistake in a message that does not fit its schema
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "mistakes.h"

#include "conversation/apis.h"
#include "records/common.h"
#include "records/record_batch.h"
#include "types/omissions.h"

/* The budget, in bytes, is that of a search for a message in a segment. */
#define FREE_BUDGET     65536
#define BUDGET_PER_BYTE 32
#define MIN_COST        64 /* of a trial */

#define MIN_EVIDENCE 3 /* bytes of the body other than 0x00 and 0xff: fewer fit many readings */

/* Which compact lengths a trial takes for N instead of N + 1. */
enum {
    ARRAYS = 1,
    OTHERS = 2
};

typedef struct {
    unsigned kinds;    /* all of these are corrected */
    uint32_t only;     /* and the one at this offset; 0: none */
    uint32_t previous; /* the offset of the last one before `only` that is not 0; 0: none */
    unsigned count;    /* of those that were corrected and are not 0; the rest describes the first of them */
    uint32_t at, sent;
    int hf;
    bool is_count;
} corrections;

typedef struct {
    const kafka_reader *reader; /* as a tolerant trial of the message has left it */
    const kafka_message *header, *body;
    int16_t version;
    uint32_t start; /* of the body */
    int64_t budget;
    kafka_mistake found;

    /* What the callbacks of a trial report. */
    corrections lengths;
    uint32_t records; /* the offset after their length */
    int64_t declared;
    uint32_t needed;
} search;

#define FOUND(s, mistake, offset, ...)                                                          \
    ((s)->found = (kafka_mistake){ mistake, offset, (s)->reader->failure != KAFKA_FINE,         \
                                   wmem_strdup_printf((s)->reader->pinfo->pool, __VA_ARGS__) }, \
     true)

/* A length of 0 may be an empty field or a null, so it proves nothing. */
static uint32_t
correct_length(kafka_reader *r, int hf, kafka_expert failure, uint32_t sent)
{
    corrections *c = &((search *)r->context)->lengths;
    bool is_count = failure == KAFKA_BAD_ARRAY_LENGTH;

    if (sent > 0 && r->offset < c->only)
        c->previous = r->offset;
    if (sent == UINT32_MAX || (r->offset != c->only && !(c->kinds & (is_count ? ARRAYS : OTHERS))))
        return sent;
    if (sent > 0 && c->count++ == 0) {
        c->at = r->offset;
        c->sent = sent;
        c->hf = hf;
        c->is_count = is_count;
    }
    return sent + 1;
}

/* Returns the reader as the trial leaves it. Beyond the budget, each trial fails. */
static kafka_reader
try_part(search *s, uint32_t offset, const kafka_message *part, int version, kafka_role_callback on_role)
{
    kafka_reader r;

    kafka_reader_init(&r, s->reader->tvb, s->reader->pinfo);
    kafka_tell_roles(&r, on_role, s);
    r.checks.on_length = s->lengths.kinds || s->lengths.only ? correct_length : NULL;
    r.quiet = r.checks.limits_tags = true;
    r.offset = offset;
    if (s->budget <= 0 || offset == 0)
        kafka_fail(&r, KAFKA_TOO_MANY_ITEMS);
    kafka_read_message(&r, NULL, part, (int16_t)version);
    s->budget -= MAX(r.offset - offset, MIN_COST);
    return r;
}

/* 0 if the message has no such header. */
static uint32_t
end_of_header(search *s, int version)
{
    kafka_reader r = try_part(s, KAFKA_SIZE_LENGTH, s->header, version, NULL);

    return r.failure == KAFKA_FINE ? r.offset : 0;
}

/* A name with a control character has taken in the field after it. */
static void
check_name(kafka_reader *r, proto_tree *tree _U_, kafka_role role _U_, const kafka_value *value)
{
    if (value->hf <= 0 || proto_registrar_get_nth((unsigned)value->hf)->type != FT_STRING)
        return;
    for (int32_t i = 0; i < value->length; i++) {
        uint8_t c = r->data[value->offset + (uint32_t)i];
        if (g_ascii_iscntrl(c) && !g_ascii_isspace(c))
            kafka_fail(r, KAFKA_BAD_STRING_LENGTH);
    }
}

/* Any bytes fit into an unknown tagged field, so a reading that needs one proves nothing. */
static bool
fits(search *s, uint32_t offset, int version)
{
    kafka_reader r = try_part(s, offset, s->body, version, check_name);

    return r.failure == KAFKA_FINE && left(&r) == 0 && !r.checks.unknown_tag_end;
}

static bool
has_evidence(const kafka_reader *r, uint32_t offset, unsigned needed)
{
    for (; offset < r->captured && needed > 0; offset++)
        needed -= r->data[offset] != 0 && r->data[offset] != UINT8_MAX;
    return needed == 0;
}

/* ----------------------------------------------------------------------------------------------- header and version */

static bool
has_other_header(search *s)
{
    int due = kafka_header_of(s->body, s->version), flexible = s->header->flexible.first;
    int other = flexible - (due >= flexible);
    uint32_t end = end_of_header(s, other);

    return end > 0 && kafka_fits(s->reader->tvb, s->reader->pinfo, end, s->body, s->version) &&
           FOUND(s, KAFKA_OTHER_HEADER, end - 1, "%s v%d has header v%d instead of v%d", s->body->name, s->version,
                 other, due);
}

/* The nearest version that fits, the older one first. */
static bool
has_other_version(search *s)
{
    for (int step = 1; step <= 2 * (s->body->versions.last - s->body->versions.first); step++) {
        int16_t other = (int16_t)(step % 2 ? s->version - (step + 1) / 2 : s->version + step / 2);
        if (!kafka_has_version(s->body, other))
            continue;

        int header = kafka_header_of(s->body, other);
        uint32_t start = header == kafka_header_of(s->body, s->version) ? s->start : end_of_header(s, header);
        if (has_evidence(s->reader, start, MIN_EVIDENCE) && fits(s, start, other))
            return FOUND(s, KAFKA_OTHER_VERSION, start, "%s v%d does not fit its schema, but is a valid v%d: %s",
                         s->body->name, s->version, other,
                         s->header == kafka_current_headers[true] ? "the header names another version than the body has"
                         : other < s->version                     ? "the broker may be older than the client assumes"
                                                                  : "the broker ignores the version of the request");
    }
    return false;
}

/* -------------------------------------------------------------------------------------------------- compact lengths */

static bool
fits_corrected(search *s, unsigned kinds, uint32_t only)
{
    const corrections *c = &s->lengths;

    s->lengths = (corrections){ .kinds = kinds, .only = only };
    return fits(s, s->start, s->version) && c->count > 0 &&
           FOUND(s, KAFKA_PLAIN_COUNT, c->at, "in %s v%d, the %s of %s is %u where %u (N + 1) is due%s", s->body->name,
                 s->version, c->is_count ? "count" : "length", kafka_field_in_schema(s->reader->pinfo->pool, c->hf),
                 c->sent, c->sent + 1, c->count > 1 ? ", and later ones are too small as well" : "");
}

/*
 * A sender forgets to add 1 everywhere, or for all arrays, or for all strings and bytes, or in one place. A misreading
 * seldom lasts long, so that place is sought from the fault backwards.
 */
static bool
has_plain_count(search *s)
{
    kafka_versions flexible = kafka_in_version(s->body, s->version)->flexible;

    if (s->version < flexible.first || s->version > flexible.last)
        return false;
    if (fits_corrected(s, ARRAYS | OTHERS, 0) || fits_corrected(s, ARRAYS, 0) || fits_corrected(s, OTHERS, 0))
        return true;
    for (uint32_t at = UINT32_MAX; at > 0; at = s->lengths.previous)
        if (fits_corrected(s, 0, at))
            return true;
    return false;
}

/* ---------------------------------------------------------------------------------------------------------- records */

/* A broker may cut off the last batch, so only a right CRC proves that one continues after the field. */
static void
check_records(kafka_reader *r, proto_tree *tree _U_, kafka_role role, const kafka_value *value)
{
    search *s = (search *)r->context;
    uint32_t offset = value->offset, covered = KAFKA_BATCH_CRC_OFFSET + sizeof(uint32_t);
    kafka_batch_header batch;

    if (role != KAFKA_RECORDS || s->needed > 0)
        return;
    while (s->budget > 0 && kafka_next_batch(r, &offset, r->captured, &batch) && batch.magic == KAFKA_BATCH_FORMAT) {
        if (offset - value->offset <= (uint32_t)MAX(value->length, 0))
            continue;
        s->budget -= batch.length;
        if (offset - batch.offset != batch.length ||
            kafka_crc32c(r->data + batch.offset + covered, batch.length - covered) != batch.crc)
            break;
        s->records = value->offset;
        s->declared = value->number;
        s->needed = kafka_wire_length(r->tvb, value->offset, offset);
    }
}

/* In a flexible version, a length that is too small by 1 is probably a compact length of N. */
static bool
has_short_records(search *s)
{
    if (s->body->has_records)
        try_part(s, s->start, s->body, s->version, check_records);
    if (s->needed == 0)
        return false;
    return (s->needed == s->declared + 1 && has_plain_count(s)) ||
           FOUND(s, KAFKA_SHORT_RECORDS, s->records - 1,
                 "in %s v%d, the length of the records (%" PRId64 ") is too small: whole batches of %u bytes follow",
                 s->body->name, s->version, s->declared, s->needed);
}

/* ------------------------------------------------------------------------------------------------------------------ */

static bool
is_odd_refusal(search *s)
{
    const kafka_reader *r = s->reader;
    int16_t code = r->captured >= s->start + sizeof code ? (int16_t)pntoh16(r->data + s->start) : 0;
    const char *name = try_val_to_str_ext((uint32_t)code, &kafka_error_values);

    return s->body->fallback >= 0 && s->body->fallback != s->version && code != 0 && name &&
           FOUND(s, KAFKA_ODD_REFUSAL, s->start + (uint32_t)sizeof code,
                 "%s has the error %s, and the rest fits neither v%d nor v%d", s->body->name, name, s->body->fallback,
                 s->version);
}

static const kafka_message *
header_of(const kafka_message_summary *message)
{
    return kafka_current_headers[message->is_request];
}

static const kafka_mistake *
find_mistake(const kafka_message_summary *message, const kafka_reader *r, const kafka_message *body)
{
    search s = { .reader = r,
                 .header = header_of(message),
                 .body = body,
                 .version = message->exchange->api_version,
                 .budget = FREE_BUDGET + (int64_t)BUDGET_PER_BYTE * r->captured };

    s.start = end_of_header(&s, kafka_header_of(s.body, s.version));

    /* Zeros after the last field fit many readings, and Kafka ignores them. But most batches end with a zero. */
    bool is_padded = r->failure == KAFKA_FINE && !r->checks.null_hf && !has_evidence(r, r->offset, 1);
    bool may_be_named = !is_padded && s.start > 0 && has_evidence(r, s.start, MIN_EVIDENCE);
    bool is_found = has_other_header(&s) || has_short_records(&s) || (!is_padded && has_other_version(&s)) ||
                    (may_be_named && has_plain_count(&s)) || (s.start > 0 && is_odd_refusal(&s));
    return is_found ? (const kafka_mistake *)wmem_memdup(r->pinfo->pool, &s.found, sizeof s.found) : NULL;
}

const kafka_message *
kafka_whole_body(const kafka_message_summary *message, const kafka_reader *r)
{
    if (!message->api || message->is_legacy || message->incomplete || r->captured < tvb_reported_length(r->tvb))
        return NULL;

    const kafka_message *body = message->is_request ? message->api->request : message->api->response;
    return kafka_has_version(body, message->exchange->api_version) ? body : NULL;
}

/* Reads `tvb` as the header and the body of `message`, as tolerantly as the dissector does. */
static kafka_reader
try_message(const kafka_message_summary *message, const kafka_message *body, int16_t version, tvbuff_t *tvb,
            packet_info *pinfo)
{
    kafka_reader trial;

    kafka_reader_init(&trial, tvb, pinfo);
    trial.quiet = trial.checks.is_tolerant = true;
    trial.offset = KAFKA_SIZE_LENGTH;
    kafka_read_message(&trial, NULL, header_of(message), kafka_header_of(body, version));
    kafka_read_message(&trial, NULL, body, version);
    return trial;
}

bool
kafka_can_be_completed(const kafka_message_summary *message, const kafka_reader *r, const kafka_message *body,
                       int16_t version)
{
    /*
     * The first four give the shortest lengths and counts, the markers of a struct, and an unknown tag. The first
     * missing byte may also be the size of a known tagged field.
     */
    static const uint8_t fillers[] = { 0x00, 0x01, 0x7f, 0xff, 0x02, 0x03 };
    uint32_t length = r->captured + KAFKA_SIZE_LENGTH;
    int64_t budget = FREE_BUDGET + (int64_t)BUDGET_PER_BYTE * r->captured;
    uint8_t *bytes = memcpy(wmem_alloc(r->pinfo->pool, length), r->data, r->captured);
    tvbuff_t *tvb = tvb_new_child_real_data(r->tvb, bytes, length, (int)length);

    for (unsigned choice = 0; choice < sizeof fillers * 4 * 4 * 4; choice++) {
        bytes[r->captured] = fillers[choice >> 6];
        for (unsigned i = 0; i < 3; i++)
            bytes[length - 1 - i] = fillers[choice >> 2 * i & 3];

        kafka_reader trial = try_message(message, body, version, tvb, r->pinfo);
        budget -= length;
        if ((trial.failure == KAFKA_FINE && trial.offset > r->captured) || budget < 0)
            return true;
    }
    return false;
}

kafka_verdict
kafka_judge_encoding(const kafka_message_summary *message, const kafka_reader *r)
{
    const kafka_message *body = kafka_whole_body(message, r);

    if (!body)
        return (kafka_verdict){ 0 };

    kafka_reader trial = try_message(message, body, message->exchange->api_version, r->tvb, r->pinfo);
    if (!kafka_is_misfit(&trial))
        return (kafka_verdict){ 0 };

    const kafka_mistake *mistake = find_mistake(message, &trial, body);
    return (kafka_verdict){ mistake, mistake ? mistake->kind != KAFKA_ODD_REFUSAL : trial.failure != KAFKA_FINE };
}
