/* mistakes.c
 * Names the likely mistake in a message that does not fit its schema
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "mistakes.h"

#include "conversation/apis.h"
#include "encoder_mistakes.h"
#include "records/common.h"
#include "records/record_batch.h"
#include "types/fields.h"
#include "types/omissions.h"

#define MAX_CUT_FIELD 16 /* bytes: a longer part of an array or of bytes does not fit another reading by chance */

/* ----------------------------------------------------------------------------------------------- header and version */

static void
find_other_header(kafka_mistake_search *s)
{
    int due = kafka_header_of(s->body, s->version), flexible = s->header->flexible.first;
    int other = due >= flexible ? flexible - 1 : flexible;
    uint32_t end = kafka_end_of_header(s, other, NULL);
    kafka_reader r = kafka_try_reading(s, (kafka_reading){ s->body, s->version, end, NULL, kafka_check_string, NULL });

    if (!kafka_is_misfit(&r))
        kafka_add_mistake(s, KAFKA_OTHER_HEADER, end - 1, "%s v%d has header v%d instead of v%d", s->body->name,
                          s->version, other, due);
}

static const char *
reason_for_version(const kafka_mistake_search *s, int16_t other)
{
    if (s->header == kafka_current_headers[true])
        return "the header names another version than the body has";
    return other < s->version ? "the broker may be older than the client assumes"
                              : "the broker ignores the version of the request";
}

/* The nearest version that fits, the older one first. */
static void
find_other_version(kafka_mistake_search *s)
{
    for (int step = 1; step <= 2 * (s->body->versions.last - s->body->versions.first); step++) {
        int16_t other = (int16_t)(step % 2 ? s->version - (step + 1) / 2 : s->version + step / 2);
        if (!kafka_has_version(s->body, other))
            continue;

        int header = kafka_header_of(s->body, other);
        uint32_t start =
            header == kafka_header_of(s->body, s->version) ? s->start : kafka_end_of_header(s, header, NULL);
        if (kafka_has_evidence(s->reader, start, KAFKA_MIN_EVIDENCE) && kafka_body_fits(s, start, other, NULL)) {
            kafka_add_mistake(s, KAFKA_OTHER_VERSION, start, "%s v%d does not fit its schema, but is a valid v%d: %s",
                              s->body->name, s->version, other, reason_for_version(s, other));
            return;
        }
    }
}

/* ---------------------------------------------------------------------------------------------------------- records */

/* The first records field whose batches continue after it. */
typedef struct {
    kafka_mistake_search *search;
    uint32_t offset; /* after its length */
    int64_t declared;
    uint32_t needed; /* 0: there is none */
} short_records;

/* A broker may cut off the last batch, so only a right CRC proves that one continues after the field. */
static void
check_records(kafka_reader *r, proto_tree *tree _U_, kafka_role role, const kafka_value *value)
{
    short_records *found = (short_records *)r->context;
    kafka_mistake_search *s = found->search;
    uint32_t offset = value->offset, covered = KAFKA_BATCH_CRC_OFFSET + sizeof(uint32_t);
    kafka_batch_header batch;

    if (role != KAFKA_RECORDS || found->needed > 0)
        return;
    while (s->budget > 0 && kafka_next_batch(r, &offset, r->captured, &batch) && batch.magic == KAFKA_BATCH_FORMAT) {
        if (offset - value->offset <= (uint32_t)MAX(value->length, 0))
            continue;
        s->budget -= batch.length;
        if (offset - batch.offset != batch.length ||
            kafka_crc32c(r->data + batch.offset + covered, batch.length - covered) != batch.crc)
            break;
        found->offset = value->offset;
        found->declared = value->number;
        found->needed = kafka_wire_length(r->tvb, value->offset, offset);
    }
}

/* In a flexible version, a length that is too small by 1 is probably a compact length of N. */
static void
find_short_records(kafka_mistake_search *s)
{
    short_records found = { .search = s };

    if (s->body->has_records)
        kafka_try_reading(s, (kafka_reading){ s->body, s->version, s->start, NULL, check_records, &found });
    if (found.needed == 0)
        return;
    if (found.needed == found.declared + 1)
        kafka_find_one_plain_count(s);
    if (!s->found)
        kafka_add_mistake(s, KAFKA_SHORT_RECORDS, found.offset - 1,
                          "in %s v%d, the length of the records (%" PRId64
                          ") is too small: whole batches of %u bytes follow",
                          s->body->name, s->version, found.declared, found.needed);
}

/* ------------------------------------------------------------------------------------------------------------------ */

/*
 * Could the message be the beginning of a valid one? One that ends with zeros often also fits a mistake that leaves out
 * bytes, and then neither may be named alone.
 */
static void
find_early_end(kafka_mistake_search *s)
{
    if (s->reader->checks.flaw.kind)
        return;
    s->budget = kafka_budget_for(s->reader);

    kafka_reading reading = { s->body, s->version, s->start, NULL, kafka_check_string, NULL };
    kafka_reader r = kafka_try_reading(s, reading);
    uint32_t rest = r.captured - r.offset;
    bool is_cut = r.failure == KAFKA_TRUNCATED;

    if (r.checks.failure_hf == 0 || r.checks.failure_hf == hf_kafka_tag_size || r.checks.unknown_tag_end)
        return;
    if (r.failure == KAFKA_BAD_STRING_LENGTH) /* the longest prefix of a legal string has 3 bytes */
        is_cut = rest <= 3 || kafka_is_credible_text(r.data + r.offset + 3, rest - 3);
    else if (r.failure == KAFKA_BAD_ARRAY_LENGTH || r.failure == KAFKA_BAD_BYTES_LENGTH ||
             r.failure == KAFKA_BAD_TAGGED_FIELD)
        is_cut = rest <= MAX_CUT_FIELD;
    if (is_cut)
        kafka_add_mistake(s, KAFKA_EARLY_END, r.offset, "%s v%d ends early, because its last fields were left out",
                          s->body->name, s->version);
}

/* The name of the error code with which the body refuses its version (KIP-511); NULL if it is no refusal. */
static const char *
error_of_refusal(const kafka_mistake_search *s)
{
    const kafka_reader *r = s->reader;

    if (s->start == 0 || s->body->fallback < 0 || s->body->fallback == s->version ||
        r->captured < s->start + sizeof(int16_t))
        return NULL;

    int16_t code = (int16_t)pntoh16(r->data + s->start);
    return code != 0 ? try_val_to_str_ext((uint32_t)code, &kafka_error_values) : NULL;
}

static const kafka_message *
header_of(const kafka_message_summary *message)
{
    return kafka_current_headers[message->is_request];
}

static const kafka_mistake *
find_mistakes(const kafka_message_summary *message, const kafka_reader *r, const kafka_message *body)
{
    kafka_mistake_search s = { .reader = r,
                               .header = header_of(message),
                               .body = body,
                               .version = message->exchange->api_version,
                               .budget = kafka_budget_for(r) };

    s.start = kafka_end_of_header(&s, kafka_header_of(s.body, s.version), NULL);

    /* Zeros after the last field fit many readings, and Kafka ignores them. But most batches end with a zero. */
    bool is_padded = r->failure == KAFKA_FINE && !r->checks.flaw.kind && !kafka_has_evidence(r, r->offset, 1);
    const char *refusal = error_of_refusal(&s);

    find_other_header(&s);
    if ((s.found || !is_padded) && !refusal) /* the Java client reads the error code of a refusal in any encoding */
        kafka_find_encoder_mistakes(&s);
    else if (is_padded)
        kafka_find_shortened_strings(&s);
    if (!is_padded)
        find_other_version(&s);

    /* These explain only a part of the message, or fit by chance more often. */
    if (!s.found)
        find_short_records(&s);
    if (!s.found && !is_padded && !refusal)
        kafka_find_one_fixed_length(&s);
    if (!s.found && !is_padded)
        kafka_find_one_plain_count(&s);
    if (s.found)
        find_early_end(&s);
    else if (refusal)
        kafka_add_mistake(&s, KAFKA_ODD_REFUSAL, s.start + (uint32_t)sizeof(int16_t),
                          "%s has the error %s, and the rest fits neither v%d nor v%d", body->name, refusal,
                          body->fallback, s.version);
    if (s.found)
        s.found->has_failed = r->failure != KAFKA_FINE;
    return s.found;
}

char *
kafka_describe_mistakes(wmem_allocator_t *pool, const kafka_mistake *first)
{
    if (!first->next)
        return wmem_strdup(pool, first->text);

    wmem_strbuf_t *text = wmem_strbuf_new(pool, "several mistakes fit: ");
    unsigned number = 1;
    for (const kafka_mistake *mistake = first; mistake; mistake = mistake->next)
        wmem_strbuf_append_printf(text, "(%u) %s%s", number++, mistake->text, mistake->next ? "; " : "");
    return wmem_strbuf_finalize(text);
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
    trial.checks.main_reader = &trial;
    trial.offset = KAFKA_SIZE_LENGTH;
    kafka_read_message(&trial, NULL, header_of(message), kafka_header_of(body, version));
    kafka_read_message(&trial, NULL, body, version);
    trial.checks.main_reader = NULL;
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
    int64_t budget = kafka_budget_for(r);
    uint8_t *bytes = memcpy(wmem_alloc(r->pinfo->pool, length), r->data, r->captured);
    tvbuff_t *tvb = tvb_new_child_real_data(r->tvb, bytes, length, (int)length);

    for (unsigned choice = 0; choice < sizeof fillers * 4 * 4 * 4; choice++) {
        bytes[r->captured] = fillers[choice >> 6];
        for (unsigned i = 0; i < 3; i++)
            bytes[length - 1 - i] = fillers[choice >> 2 * i & 3];

        kafka_reader trial = try_message(message, body, version, tvb, r->pinfo);
        bool is_whole = trial.failure == KAFKA_FINE && trial.checks.flaw.kind != KAFKA_BROKEN_TAG;
        budget -= length;
        if ((is_whole && trial.offset > r->captured) || budget < 0)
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

    const kafka_mistake *mistake = find_mistakes(message, &trial, body);
    if (mistake)
        return (kafka_verdict){ mistake, mistake->kind != KAFKA_ODD_REFUSAL };

    /* Spare bytes alone are harmless. Together with a flaw, they show that the reading has gone astray. */
    return (kafka_verdict){ NULL, trial.failure != KAFKA_FINE || trial.checks.flaw.kind != KAFKA_NO_FLAW };
}
