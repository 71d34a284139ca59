/* findings.c
 * What kafkashark-log has found to be wrong with a log
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "findings.h"

#include <inttypes.h>

#include "packet.h"
#include "types/numbers.h"
#include "wireshark/builtin.h"
#include "wireshark/registrar.h"

#define FINDING_LENGTH 21

static int hf_count = -1;
static int hf_finding = -1;

static const value_string names[] = {
    { KAFKA_LOG_TORN, "torn batch" },
    { KAFKA_LOG_GOES_BACK, "offsets go back" },
    { KAFKA_LOG_GAP, "gap" },
    { KAFKA_LOG_OLDER_EPOCH, "older epoch" },
    { KAFKA_LOG_OTHER_EPOCH, "other epoch" },
    { KAFKA_LOG_OPEN_TRANSACTION, "open transaction" },
    { KAFKA_LOG_WRONG_ENTRY, "wrong entry" },
    { KAFKA_LOG_OMITTED, "findings omitted" },
    { 0, NULL },
};

static hf_register_info fields[] = {
    { &hf_count,
      { "Findings", "kafka.log.findings", FT_INT16, BASE_DEC, NULL, 0,
        "How much is wrong with the log here, as far as kafkashark-log has seen", HFILL } },
    { &hf_finding,
      { "Finding", "kafka.log.finding", FT_UINT8, BASE_DEC, VALS(names), 0, "What is wrong with the log here",
        HFILL } },
};

/* `first` and `second` are the numbers of the finding: see packet.h. */
static void
explain(packet_info *pinfo, proto_item *item, uint8_t what, int32_t entry, int64_t first, int64_t second)
{
    switch (what) {
    case KAFKA_LOG_TORN:
        kafka_mark_item(item, pinfo, KAFKA_TORN_BATCH,
                        "Torn batch: the broker ended after %" PRId64 " of %" PRId64 " bytes were written", first,
                        second);
        break;
    case KAFKA_LOG_GOES_BACK:
        kafka_mark_item(item, pinfo, KAFKA_OFFSETS_GO_BACK,
                        "The batch begins at offset %" PRId64 ", but the one before it ends at %" PRId64, first,
                        second);
        break;
    case KAFKA_LOG_GAP:
        kafka_mark_item(item, pinfo, KAFKA_LOG_HAS_GAP,
                        "Offsets %" PRId64 " to %" PRId64 " are missing: lost, or compacted by another broker",
                        first, second);
        break;
    case KAFKA_LOG_OLDER_EPOCH:
        kafka_mark_item(item, pinfo, KAFKA_UNCLEAN_EPOCH,
                        "Written in leader epoch %" PRId64 ", but the batch before it in epoch %" PRId64, first,
                        second);
        break;
    case KAFKA_LOG_OTHER_EPOCH:
        kafka_mark_item(item, pinfo, KAFKA_UNCLEAN_EPOCH,
                        "Written in leader epoch %" PRId64 ", but leader-epoch-checkpoint says %" PRId64
                        " for this offset", first, second);
        break;
    case KAFKA_LOG_OPEN_TRANSACTION:
        kafka_mark_item(item, pinfo, KAFKA_OPEN_TRANSACTION,
                        "The transaction of producer %" PRId64 " from offset %" PRId64
                        " on is open at the end of the log: read_committed consumers get nothing from there on",
                        first, second);
        break;
    case KAFKA_LOG_WRONG_ENTRY:
        if (first < 0)
            kafka_mark_item(item, pinfo, KAFKA_BAD_INDEX_ENTRY, "Entry %d: no batch begins at its position", entry);
        else
            kafka_mark_item(item, pinfo, KAFKA_BAD_INDEX_ENTRY,
                            "Entry %d: the batch at its position has offsets %" PRId64 " to %" PRId64, entry, first,
                            second);
        break;
    case KAFKA_LOG_OMITTED:
        kafka_mark_item(item, pinfo, KAFKA_TOO_MANY_ITEMS, "%" PRId64 " of %" PRId64 " findings are omitted", first,
                        second);
        break;
    default:
        break;
    }
}

void
kafka_read_findings(kafka_reader *r, proto_tree *tree, wmem_strbuf_t *text)
{
    uint16_t count = left(r) >= sizeof count ? tvb_get_ntohs(r->tvb, (int)r->offset) : 0;
    unsigned seen = 0;

    kafka_int16(r, tree, hf_count, KAFKA_NO_ROLE);
    for (unsigned i = 0; i < count && has_bytes(r, tree, hf_finding, FINDING_LENGTH); i++) {
        int start = (int)r->offset;
        uint8_t what = tvb_get_uint8(r->tvb, start);
        proto_item *item = proto_tree_add_uint(tree, hf_finding, r->tvb, start, FINDING_LENGTH, what);
        explain(r->pinfo, item, what, tvb_get_ntohil(r->tvb, start + 1), tvb_get_ntohi64(r->tvb, start + 5),
                tvb_get_ntohi64(r->tvb, start + 13));
        if (what < KAFKA_LOG_FINDINGS && !(seen & 1u << what))
            wmem_strbuf_append_printf(text, "%s %s", seen ? "," : "", names[what].strptr);
        seen |= what < KAFKA_LOG_FINDINGS ? 1u << what : 0;
        r->offset += FINDING_LENGTH;
    }
}

void
kafka_register_findings(void)
{
    kafka_adopt_fields(proto_kafka, fields, array_length(fields));
}
