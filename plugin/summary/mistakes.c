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
#define VARINT_BITS  0x7f

typedef struct {
    const kafka_reader *reader; /* of the message */
    const kafka_message *header, *body;
    int16_t version;
    uint32_t start; /* of the body */
    int64_t budget;
    kafka_mistake found;

    /* What the role callbacks of a trial report. */
    uint32_t watched; /* the offset after a length */
    int hf;           /* the field that has this length; 0: unknown */
    uint32_t declared, needed;
} search;

#define FOUND(s, mistake, offset, ...)                                                          \
    ((s)->found = (kafka_mistake){ mistake, offset, (s)->reader->failure != KAFKA_FINE,         \
                                   wmem_strdup_printf((s)->reader->pinfo->pool, __VA_ARGS__) }, \
     true)

/* Returns the reader as the trial leaves it. Beyond the budget, each trial fails. */
static kafka_reader
try_part(search *s, tvbuff_t *tvb, uint32_t offset, const kafka_message *part, int version, kafka_role_callback on_role)
{
    kafka_reader r;

    kafka_reader_init(&r, tvb, s->reader->pinfo);
    kafka_tell_roles(&r, on_role, s);
    r.quiet = r.limits_tags = true;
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
    kafka_reader r = try_part(s, s->reader->tvb, KAFKA_SIZE_LENGTH, s->header, version, NULL);

    return r.failure == KAFKA_FINE ? r.offset : 0;
}

/* A name with a zero byte has taken in the field after it. */
static void
check_name(kafka_reader *r, proto_tree *tree _U_, kafka_role role _U_, const kafka_value *value)
{
    search *s = (search *)r->context;

    if (value->hf <= 0)
        return;
    if (value->offset == s->watched && !s->hf)
        s->hf = value->hf;
    if (value->length > 0 && proto_registrar_get_nth((unsigned)value->hf)->type == FT_STRING &&
        memchr(r->data + value->offset, 0, (size_t)value->length))
        kafka_fail(r, KAFKA_BAD_STRING_LENGTH);
}

/* Any bytes fit into an unknown tagged field, so a reading that needs one proves nothing. */
static bool
fits(search *s, tvbuff_t *tvb, uint32_t offset, int version)
{
    s->hf = 0;

    kafka_reader r = try_part(s, tvb, offset, s->body, version, check_name);
    return r.failure == KAFKA_FINE && left(&r) == 0 && !r.unknown_tag_end;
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
        if (has_evidence(s->reader, start, MIN_EVIDENCE) && fits(s, s->reader->tvb, start, other))
            return FOUND(s, KAFKA_OTHER_VERSION, start, "%s v%d does not fit its schema, but is a valid v%d: %s",
                         s->body->name, s->version, other,
                         s->header == &kafka_request_header ? "the header names another version than the body has"
                         : other < s->version               ? "the broker may be older than the client assumes"
                                                            : "the broker ignores the version of the request");
    }
    return false;
}

/* -------------------------------------------------------------------------------------------------- compact lengths */

/* A copy of the message that trials may change. */
typedef struct {
    tvbuff_t *tvb;
    uint8_t *bytes;
} draft;

static draft
new_draft(const kafka_reader *r)
{
    uint8_t *bytes = (uint8_t *)wmem_memdup(r->pinfo->pool, r->data, r->captured);

    return (draft){ tvb_new_child_real_data(r->tvb, bytes, r->captured, (int)r->captured), bytes };
}

/*
 * Finds the next compact length from `*at` on, and returns the failure that an invalid one causes, which tells arrays
 * from strings and bytes; KAFKA_FINE if there is none. A run of 0xff is a valid number of any fixed size but no varint,
 * so a trial stops at the first varint in it.
 */
static kafka_expert
next_length(search *s, const draft *text, const draft *probe, uint32_t *at)
{
    static const uint8_t largest[] = { 0xff, 0xff, 0xff, 0xff, 0x07 };
    uint32_t size = s->reader->captured;

    for (; *at < size && s->budget > 0; ++*at) {
        s->budget -= size / BUDGET_PER_BYTE; /* copying is cheaper than reading */
        memcpy(probe->bytes, text->bytes, *at);
        memset(probe->bytes + *at, UINT8_MAX, size - *at);

        kafka_reader r = try_part(s, probe->tvb, s->start, s->body, s->version, NULL);
        if (r.failure == KAFKA_FINE || r.failure_offset < *at || r.failure_offset + 2 > size)
            break;
        *at = r.failure_offset;
        memcpy(probe->bytes, text->bytes, *at);
        uint32_t length = MIN((uint32_t)sizeof largest, size - *at);
        memcpy(probe->bytes + *at, largest, length);
        probe->bytes[*at + length - 1] = largest[sizeof largest - 1];
        r = try_part(s, probe->tvb, s->start, s->body, s->version, NULL);
        if (r.failure_offset == *at && r.failure >= KAFKA_BAD_STRING_LENGTH && r.failure <= KAFKA_BAD_ARRAY_LENGTH)
            return r.failure;
    }
    return KAFKA_FINE;
}

/* Does the message fit with the lengths that `text` has corrected, of which the first is at `at`? */
static bool
fits_corrected(search *s, const draft *text, uint32_t at, bool is_count, unsigned corrected)
{
    uint64_t sent = 0;

    s->watched =
        at + tvb_get_varint(s->reader->tvb, (int)at, MIN(s->reader->captured - at, 5), &sent, ENC_VARINT_PROTOBUF);
    return fits(s, text->tvb, s->start, s->version) &&
           FOUND(s, KAFKA_PLAIN_COUNT, at, "in %s v%d, the %s of %s is %" PRIu64 " where %" PRIu64 " (N + 1) is due%s",
                 s->body->name, s->version, is_count ? "count" : "length",
                 s->hf      ? kafka_field_in_schema(s->reader->pinfo->pool, s->hf)
                 : is_count ? "a compact array"
                            : "a compact field",
                 sent, sent + 1, corrected > 1 ? ", and later ones are too small as well" : "");
}

/* A sender forgets to add 1 in one place, or for all arrays, or for all strings and bytes, or everywhere. */
static bool
has_plain_count(search *s)
{
    enum {
        ARRAYS = 1,
        OTHERS = 2,
        ONCE = 4
    };
    static const unsigned habits[] = { ARRAYS | OTHERS, ARRAYS, OTHERS, ARRAYS | OTHERS | ONCE };
    const kafka_reader *r = s->reader;

    if (s->version < s->body->flexible.first || s->version > s->body->flexible.last ||
        kafka_wire_offset(r->tvb, r->captured) != r->captured)
        return false;

    draft text = new_draft(r), probe = new_draft(r);
    for (unsigned i = 0; i < array_length(habits); i++) {
        uint32_t first = 0;
        unsigned corrected = 0;
        bool is_count = false;
        kafka_expert kind;

        memcpy(text.bytes, r->data, r->captured);
        for (uint32_t at = s->start; (kind = next_length(s, &text, &probe, &at)) != KAFKA_FINE; at++) {
            bool is_array = kind == KAFKA_BAD_ARRAY_LENGTH, is_null = r->data[at] == 0;
            if (habits[i] & (is_array ? ARRAYS : OTHERS) && (r->data[at] & VARINT_BITS) != VARINT_BITS) {
                text.bytes[at]++;
                if (!is_null && corrected++ == 0) {
                    first = at;
                    is_count = is_array;
                }
            }
            if (habits[i] & ONCE) {
                if (corrected > 0 && fits_corrected(s, &text, first, is_count, corrected))
                    return true;
                text.bytes[at] = r->data[at];
                corrected = 0;
            }
            while (at + 1 < r->captured && r->data[at] > VARINT_BITS)
                at++;
        }
        if (corrected > 0 && fits_corrected(s, &text, first, is_count, corrected))
            return true;
    }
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
        s->watched = value->offset;
        s->declared = (uint32_t)value->number;
        s->needed = kafka_wire_length(r->tvb, value->offset, offset);
    }
}

static bool
has_short_records(search *s)
{
    if (s->body->has_records)
        try_part(s, s->reader->tvb, s->start, s->body, s->version, check_records);
    return s->needed > s->declared + 1 && /* 1 more is a compact length of N */
           FOUND(s, KAFKA_SHORT_RECORDS, s->watched - 1,
                 "in %s v%d, the length of the records (%u) is too small: whole batches of %u bytes follow",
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

const kafka_mistake *
kafka_find_mistake(const kafka_message_summary *message, const kafka_reader *r)
{
    search s = { .reader = r,
                 .header = message->is_request ? &kafka_request_header : &kafka_response_header,
                 .body = message->is_request ? message->api->request : message->api->response,
                 .version = message->exchange->api_version,
                 .budget = FREE_BUDGET + (int64_t)BUDGET_PER_BYTE * r->captured };

    s.start = end_of_header(&s, kafka_header_of(s.body, s.version));
    if (s.start > 0 && kafka_fits(r->tvb, r->pinfo, s.start, s.body, s.version)) /* an exception has stopped `r` */
        return NULL;

    /* Zeros after the last field fit many readings, and Kafka ignores them. */
    bool is_padded = r->failure == KAFKA_FINE && !r->null_hf && !has_evidence(r, r->offset, 1);
    bool may_be_named = !is_padded && s.start > 0 && has_evidence(r, s.start, MIN_EVIDENCE);
    bool is_found = has_other_header(&s) || (!is_padded && has_other_version(&s)) ||
                    (may_be_named && (has_short_records(&s) || has_plain_count(&s))) ||
                    (s.start > 0 && is_odd_refusal(&s));
    return is_found ? (const kafka_mistake *)wmem_memdup(r->pinfo->pool, &s.found, sizeof s.found) : NULL;
}
