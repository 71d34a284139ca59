/* sampling.c
 * Which records are checked for protocol violations
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "sampling.h"

#include "state/table.h"
#include "wireshark/needs.h"

#define CLIENT_BUDGET  (UINT64_C(1) << 20) /* bytes: the largest batch that a broker accepts by default */
#define CAPTURE_BUDGET (UINT64_C(8) << 20)

kafka_pref_bool kafka_checks_all_records;

/* Kept bytes have their own account, because they take memory long before they are checked. */
typedef struct {
    uint64_t kept, checked;
} spending;

static struct {
    spending spent;
    spending reserve;    /* has a budget of its own, for the client whose budget was renewed last */
    const char *suspect; /* the ID of that client, which may be NULL */
    bool has_suspect;
    uint64_t messages, unchecked;
} capture;

static kafka_table clients = KAFKA_TABLE_OF(spending, "clients whose records are checked");

static spending *
spending_of(const kafka_conversation *conversation)
{
    return kafka_table_get(&clients, (kafka_key){ .first = conversation->client_id });
}

/* The account of the capture that pays for a client. */
static spending *
account_of(const kafka_conversation *conversation)
{
    bool uses_reserve = capture.has_suspect && conversation->client_id == capture.suspect &&
                        MAX(capture.reserve.kept, capture.reserve.checked) < CAPTURE_BUDGET;

    return uses_reserve ? &capture.reserve : &capture.spent;
}

bool
kafka_keeps_records_for_check(const kafka_conversation *conversation, uint32_t size)
{
    if (kafka_checks_all_records)
        return true;
    if (!kafka_statistic_needs(KAFKA_NEEDS_FINDINGS) || account_of(conversation)->kept + size > CAPTURE_BUDGET)
        return false;
    if (conversation->requests > 0) { /* before that, the client ID is not known */
        spending *client = spending_of(conversation);
        if (MAX(client->kept, client->checked) >= CLIENT_BUDGET)
            return false;
        client->kept += size;
    }
    account_of(conversation)->kept += size;
    return true;
}

bool
kafka_may_check_records(const kafka_conversation *conversation)
{
    return kafka_checks_all_records ||
           (account_of(conversation)->checked < CAPTURE_BUDGET && spending_of(conversation)->checked < CLIENT_BUDGET);
}

void
kafka_charge_check(const kafka_conversation *conversation, uint64_t bytes)
{
    if (account_of(conversation)->checked < CAPTURE_BUDGET)
        spending_of(conversation)->checked += bytes;
    account_of(conversation)->checked += bytes;
}

void
kafka_renew_check_budget(const kafka_conversation *conversation)
{
    *spending_of(conversation) = (spending){ 0 };
    capture.suspect = conversation->client_id;
    capture.has_suspect = true;
}

void
kafka_count_check(bool is_checked)
{
    capture.messages++;
    capture.unchecked += !is_checked;
}

char *
kafka_describe_unchecked(void)
{
    if (capture.unchecked == 0)
        return NULL;
    return g_strdup_printf("The CRCs and records of %" PRIu64 " of %" PRIu64
                           " messages with batches were not checked%s.",
                           capture.unchecked, capture.messages,
                           kafka_checks_all_records ? " in full" : "; diagnose --cause protocol_violation checks all");
}

void
kafka_reset_sampling(void)
{
    memset(&capture, 0, sizeof capture);
}
