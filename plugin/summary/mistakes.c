/* mistakes.c
 * Names the likely mistake in a message that does not fit its schema
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "mistakes.h"

#include "conversation/apis.h"
#include "encoder_mistakes.h"
#include "mistake_texts.h"
#include "plausibility.h"
#include "records/common.h"
#include "records/record_batch.h"
#include "types/omissions.h"
#include "wireshark/needs.h"

/* In bits of evidence: see plausibility.h. */
constexpr int MIN_EVIDENCE = 16;         /* of a body with a mistake in one place: random bytes seldom have as much */
constexpr int MIN_EVIDENCE_PER_BYTE = 5; /* the same for a body that is too short for that */
constexpr int MAX_GAP = 6;            /* to the likeliest mistake, of one in a single place that is named beside it */
constexpr int MAX_GAP_OF_CUT = 24;    /* the same for an early end */
constexpr int RARITY_OF_PADDING = -8; /* of zeros after the last field, which are more common than any mistake */
constexpr int RARITY_OF_CUT = 6;      /* of a message that ends early */
constexpr int RARITY_OF_SPARE = 12;   /* of other bytes after the last field */
constexpr int RARITY_OF_DAMAGE = 24;  /* of any other fault */

/* ---------------------------------------------------------------------------------------------------------- records */

/*
 * The bytes of the batches that begin in the records field that was just read, if they continue after it; else 0. A
 * broker may cut off the last batch, so only a right CRC proves that.
 */
static uint32_t
needed_by_records(kafka_mistake_search *s, const kafka_reading *reading)
{
    const kafka_reader *r = s->reader;
    uint32_t offset = reading->records.at, covered = KAFKA_BATCH_CRC_OFFSET + sizeof(uint32_t), needed = 0;
    kafka_batch_header batch;

    while (s->budget > 0 && kafka_next_batch(r, &offset, r->captured, &batch) && batch.magic == KAFKA_BATCH_FORMAT) {
        if (offset <= reading->offset)
            continue;
        s->budget -= batch.length;
        if (offset - batch.offset != batch.length ||
            kafka_crc32c(r->data + batch.offset + covered, batch.length - covered) != batch.crc)
            break;
        needed = kafka_wire_length(r->tvb, reading->records.at, offset);
    }
    return needed;
}

/*
 * Reads on by the protocol's rules, as far as that is possible. Returns the mistake for the first records field whose
 * batches continue after it, or null.
 */
static kafka_mistake *
read_as_usual(kafka_mistake_search *s, kafka_reading *r)
{
    kafka_mistake *found = nullptr;

    while (r->state == KAFKA_IS_READING && r->work < s->budget) {
        uint32_t previous = r->records.at;
        kafka_read_place(r);
        if (found || r->records.at == previous || r->state != KAFKA_IS_READING)
            continue;

        uint32_t needed = needed_by_records(s, r);
        if (needed > 0)
            found = kafka_new_mistake(s, KAFKA_SHORT_RECORDS, r->records.at - 1,
                                      "in %s v%d, the length of the records (%u) is too small: whole batches of %u "
                                      "bytes follow",
                                      s->body->name, s->version, r->records.length, needed);
    }
    s->budget -= 2 * (int64_t)r->work; /* The trials branch off from a second such reading. */
    return found;
}

/* ------------------------------------------------------------------------------------------- the choice of mistakes */

/* Bytes of 0x00 and 0xff after the last field fit many readings, and Kafka ignores them. */
static bool
is_padded(const kafka_reader *r)
{
    if (r->failure != KAFKA_FINE || r->checks.flaw.kind)
        return false;
    for (uint32_t at = r->offset; at < r->captured; at++)
        if (!kafka_is_filler(r->data[at]))
            return false;
    return true;
}

/* The evidence that the message follows the protocol's rules, but has spare bytes, ends early or is damaged. */
static int64_t
evidence_of_usual_reading(const kafka_reading *usual)
{
    const kafka_reader *r = usual->message;
    int64_t evidence = usual->evidence;

    if (is_padded(r))
        return evidence + 8 * (int64_t)(r->captured - r->offset) - RARITY_OF_PADDING;
    if (usual->state == KAFKA_HAS_FAILED)
        return evidence - RARITY_OF_DAMAGE;
    evidence += kafka_evidence_of_bytes(r->data + usual->offset, r->captured - usual->offset);
    return evidence - (usual->state == KAFKA_RAN_OUT ? RARITY_OF_CUT : RARITY_OF_SPARE);
}

/* Removes the fits that are probably due to chance. */
static void
keep_likely_fits(kafka_mistake_search *s)
{
    const kafka_reading *start = s->start, *usual = s->usual;
    int64_t unchanged = MAX(evidence_of_usual_reading(usual), s->evidence_of_last_extra);
    int64_t of_body = MIN(MIN_EVIDENCE, MIN_EVIDENCE_PER_BYTE * (int64_t)(start->end - start->offset));
    int64_t least = MAX(s->fits[0].evidence - MAX_GAP, start->evidence + of_body - KAFKA_RARITY_OF_PLACE);
    bool all_compete = is_padded(s->reader);
    unsigned kept = 0;

    for (unsigned i = 0; i < s->fit_count; i++)
        if (s->fits[i].kind == KAFKA_OTHER_HEADER) /* The two headers differ by just one zero. */
            all_compete = false;

    /* If the message may end early, that is named too. So a fit need not be likelier, but only nearly as likely. */
    least = MAX(least, usual->state == KAFKA_RAN_OUT ? unchanged - MAX_GAP : unchanged + 1);
    for (unsigned i = 0; i < s->fit_count; i++)
        if (s->fits[i].evidence >= least || !(s->fits[i].is_local || all_compete))
            s->fits[kept++] = s->fits[i];
    s->fit_count = kept;
}

/*
 * Could the message be the beginning of a valid one? One that ends with zeros often also fits a mistake that leaves out
 * bytes, and then neither may be named alone.
 */
static bool
may_end_early(const kafka_mistake_search *s)
{
    const kafka_reading *usual = s->usual;

    if (usual->state != KAFKA_RAN_OUT || usual->has_unknown_tag || usual->has_binary_text)
        return false;
    if (s->fits[0].kind == KAFKA_WRONG_TAG_SIZE) /* The content is whole, so it is the size that is too large. */
        return false;
    for (unsigned i = 0; i < MIN(s->fit_count, KAFKA_MAX_NAMED_MISTAKES); i++)
        if (kafka_is_early_end(s, &s->fits[i]))
            return false;
    return evidence_of_usual_reading(usual) >= s->fits[0].evidence - MAX_GAP_OF_CUT;
}

/* There must be a fit. */
static kafka_mistake *
list_fits(const kafka_mistake_search *s)
{
    bool is_cut = may_end_early(s);
    unsigned room = is_cut ? KAFKA_MAX_NAMED_MISTAKES - 1 : KAFKA_MAX_NAMED_MISTAKES;
    kafka_mistake *first = kafka_mistake_of_fit(s, &s->fits[0]), *last = first;

    for (unsigned i = 1; i < MIN(room, s->fit_count); i++) {
        last->next = kafka_mistake_of_fit(s, &s->fits[i]);
        last = last->next;
    }
    if (is_cut) {
        kafka_mistake *cut = kafka_new_mistake(s, KAFKA_EARLY_END, s->usual->offset,
                                               "%s v%d ends early, without its last fields", s->body->name, s->version);
        if (s->fits[0].is_local && evidence_of_usual_reading(s->usual) > s->fits[0].evidence) {
            cut->next = first;
            first = cut;
        } else {
            last->next = cut;
        }
    }
    first->has_more = s->fit_count > room;
    return first;
}

/* The name of the error code with which the body refuses its version (KIP-511); NULL if it is no refusal. */
static const char *
error_of_refusal(const kafka_mistake_search *s)
{
    const kafka_reading *start = s->start;
    const kafka_reader *r = s->reader;

    if (start->state != KAFKA_IS_READING || s->body->fallback < 0 || s->body->fallback == s->version ||
        r->captured < start->offset + sizeof(int16_t))
        return NULL;

    int16_t code = (int16_t)pntoh16(r->data + start->offset);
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
    kafka_reading header, start, usual;
    kafka_mistake_search s = { .reader = r,
                               .header = header_of(message),
                               .body = body,
                               .version = message->exchange->api_version,
                               .budget = kafka_budget_for(r),
                               .evidence_of_last_extra = INT64_MIN,
                               .due_header = &header,
                               .start = &start,
                               .usual = &usual };

    kafka_read_header(&s, &header, kafka_header_of(body, s.version), (kafka_change){});
    kafka_begin_body(&s, &start, &header, s.version);
    kafka_branch_reading(&usual, &start, (kafka_change){});

    const char *refusal = error_of_refusal(&s);
    kafka_mistake *found = read_as_usual(&s, &usual);
    kafka_scope widest = KAFKA_IN_ONE_FIELD;

    /* The Java client reads the error code of a refusal in any encoding, and a CRC proves more than a fit does. */
    if (refusal)
        widest = KAFKA_IN_ONE_VALUE;
    else if (found || kafka_statistic_needs(KAFKA_NEEDS_ONLY_WIDE_MISTAKES))
        widest = KAFKA_THROUGHOUT;
    kafka_find_encoder_mistakes(&s, widest);
    keep_likely_fits(&s);
    if (s.fit_count > 0)
        found = list_fits(&s);
    else if (!found && refusal)
        found = kafka_new_mistake(&s, KAFKA_ODD_REFUSAL, start.offset + (uint32_t)sizeof(int16_t),
                                  "%s has the error %s, and the rest fits neither v%d nor v%d", body->name, refusal,
                                  body->fallback, s.version);
    if (found)
        found->has_failed = r->failure != KAFKA_FINE;
    return found;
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
