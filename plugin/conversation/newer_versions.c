/* newer_versions.c
 * Messages and records whose versions are newer than the schemas
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "newer_versions.h"

#include <epan/exceptions.h>

typedef enum {
    UNTRIED,
    FITS,
    FITS_SO_FAR,
    DIFFERS
} outcome;

static GHashTable *outcomes; /* of the whole messages of each API, version and direction; NULL: there were none */
static char *first_assumed;

static void
read_parts(kafka_reader *trial, const kafka_layout *layout)
{
    kafka_read_message(trial, nullptr, layout->header, layout->header_version);
    if (layout->version >= 0)
        kafka_read_message(trial, nullptr, layout->body, layout->version);
    else
        trial->offset = trial->end;
}

/* Without a version, this tries only the header. A flaw that Kafka tolerates is a sign of other fields here. */
static outcome
try_layout(const kafka_reader *r, const kafka_layout *layout)
{
    kafka_reader trial = kafka_trial_reader(r, nullptr, nullptr);
    volatile bool is_cut = false;

    trial.end = r->end;
    if (r->captured >= r->end) {
        read_parts(&trial, layout);
    } else {
        TRY
        {
            read_parts(&trial, layout);
        }
        CATCH_BOUNDS_ERRORS
        {
            is_cut = true;
        }
        ENDTRY;
    }
    if (trial.failure != KAFKA_FINE || trial.checks.flaw.kind != KAFKA_NO_FLAW)
        return DIFFERS;
    if (is_cut)
        return FITS_SO_FAR;
    return trial.offset == trial.end ? FITS : DIFFERS;
}

static bool
fits(const kafka_reader *r, const kafka_layout *layout, const kafka_exchange *exchange, bool is_request)
{
    outcome own = try_layout(r, layout);

    if (PINFO_FD_VISITED(r->pinfo))
        return own == FITS;
    if (!outcomes)
        outcomes = g_hash_table_new(nullptr, nullptr);

    void *key = GUINT_TO_POINTER((unsigned)(uint16_t)exchange->api_key << 16 | (unsigned)exchange->api_version << 1 |
                                 (unsigned)is_request);
    outcome earlier = GPOINTER_TO_UINT(g_hash_table_lookup(outcomes, key));
    if (own == FITS_SO_FAR)
        return earlier == FITS;
    if (earlier != DIFFERS)
        g_hash_table_insert(outcomes, key, GUINT_TO_POINTER(own));
    return own == FITS;
}

kafka_layout
kafka_try_newer_layout(const kafka_reader *r, kafka_layout layout, kafka_exchange *exchange, bool is_request)
{
    bool has_fitted_before = PINFO_FD_VISITED(r->pinfo) && kafka_is_assumed(exchange, is_request);

    if (layout.version >= 0 && (has_fitted_before || fits(r, &layout, exchange, is_request))) {
        if (is_request)
            exchange->is_request_assumed = true;
        else
            exchange->is_response_assumed = true;
        return layout;
    }

    int16_t oldest_header = is_request ? KAFKA_COMMON_HEADER : 0;
    layout.version = -1;
    while (layout.header_version > oldest_header && try_layout(r, &layout) == DIFFERS)
        layout.header_version--;
    return layout;
}

void
kafka_show_assumed_version(const kafka_reader *r, proto_tree *tree, const char *name, int16_t version, int16_t assumed)
{
    if (!first_assumed)
        first_assumed = g_strdup_printf("%s v%d", name, version);
    kafka_add_expert_info(tree, r->pinfo, r->tvb, r->offset, 0, KAFKA_ASSUMED_VERSION,
                          "%s v%d is newer than the schemas, and is assumed to have the fields of v%d", name, version,
                          assumed);
}

const char *
kafka_first_assumed_version(void)
{
    return first_assumed;
}

void
kafka_forget_newer_versions(void)
{
    g_clear_pointer(&outcomes, g_hash_table_unref);
    g_clear_pointer(&first_assumed, g_free);
}
