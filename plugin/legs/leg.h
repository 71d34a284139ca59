/* leg.h
 * What a connection keeps once one of its requests has a twin
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_LEGS_LEG_H
#define KAFKA_LEGS_LEG_H

#include "conversation/connection.h"

constexpr unsigned KAFKA_KEPT_PARTNERS = 4;

/** The IDs of the last connections with some property, the newest first. */
typedef struct {
    uint64_t ids[KAFKA_KEPT_PARTNERS];
} kafka_partners;

/** Private to this folder. Connections are given by their IDs, and 0 means none. */
typedef struct kafka_leg {
    /* As the connection with the later requests */
    uint64_t partner;         /* has the twin of the last request that had one */
    uint64_t addresses;       /* between the two: see kafka_addresses_between() */
    uint64_t first;           /* has most of the twins */
    unsigned lead;            /* of that connection over all others, as in Boyer and Moore's majority vote */
    kafka_partners strangers; /* Their responses had another origin. */
    kafka_partners refuted;   /* They were answered first. */
    unsigned refutations;     /* by twins that count as work */
    unsigned twins;
    unsigned working;      /* twins that are not among the requests with which every client starts */
    unsigned nested;       /* twins in a row that were answered after their copies */
    unsigned last_twinned; /* the number of the last request with a twin */
    unsigned last_twin;    /* the number of that twin */
    bool is_renumbered;    /* That twin had another correlation ID. */
    bool is_adjacent;      /* It begins on the host where its partner ends. */
    bool is_relayed;       /* by a host that is evidently a proxy */
    bool is_proven;        /* by a request */

    /* As the connection with the earlier requests */
    uint64_t repeater; /* has last repeated one of them */
    unsigned repeated; /* the highest number of a request that a second leg has repeated */
    uint64_t copier;   /* has last repeated a SASL token */
} kafka_leg;

static inline bool
kafka_has_partner(const kafka_partners *partners, uint64_t id)
{
    for (unsigned i = 0; i < KAFKA_KEPT_PARTNERS; i++)
        if (partners->ids[i] == id)
            return true;
    return false;
}

#endif
