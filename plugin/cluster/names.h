/* names.h
 * Topics, clients and other names that outlive a message
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CLUSTER_NAMES_H
#define KAFKA_CLUSTER_NAMES_H

#include "summary/message_summary.h"

/* Everything here is in file scope and exists once, so that addresses can be compared. Strings are escaped. */

/** A topic, whether messages refer to it by name or by ID. */
typedef struct kafka_topic {
    const char *name; /* its ID as long as the name is unknown */
    bool has_name;
    /* Without `has_name`: messages had used both its ID and its name before one tied them together. Later ones refer to
     * this other topic, and `name` is the same in both. */
    const struct kafka_topic *successor;
    const struct kafka_topic *predecessor; /* the reverse; NULL: none */
    /* The successor is inferred, and may be taken back. Messages with the ID still refer to this topic. */
    bool is_inferred;
    const struct kafka_topic *suggested; /* see kafka_suggest_name(); the topic itself if suggestions differ */
    const char *id_text;                 /* if it was first seen by its ID; else NULL */
    uint8_t id[GUID_LEN];
} kafka_topic;

/** Is `name` the name of the topic, rather than its ID? */
static inline bool
kafka_topic_is_named(const kafka_topic *topic)
{
    return topic->has_name || topic->successor;
}

/** Ties a topic without a stated name to the one that it is inferred to be. NULL takes that back. */
void kafka_set_inferred_name(const kafka_topic *nameless, const kafka_topic *named);

/** The commits of a group suggest that a topic ID is the topic `named`. The ID itself withdraws that. */
void kafka_suggest_name(const kafka_topic *nameless, const kafka_topic *named);

/** The name that all suggestions agree on, if the topic has no other; else NULL. `topic` may be NULL. */
const char *kafka_probable_name(const kafka_topic *topic);

/** Can a topic that was first seen by its ID be the one with this name? `named` may be NULL. */
static inline bool
kafka_may_be_topic(const kafka_topic *nameless, const kafka_topic *named)
{
    return named && !nameless->has_name &&
           (nameless->successor == named || (!nameless->successor && !named->predecessor));
}

/** A client ID on a host. Several processes may share one. 127.0.0.1 and ::1 are one host. */
typedef struct kafka_client {
    const char *host;  /* IP address */
    const char *id;    /* NULL: none, or no request yet */
    const char *label; /* both, for sentences: "billing (10.0.0.1)" */
    const char *group; /* the group that it last acted in as a member, or committed for; NULL: none */
    bool has_several_groups;
    bool is_member;      /* of a group: commits without a member ID then no longer count */
    uint32_t last_gap;   /* the latest of its connections that have ended: see kafka_connection */
    kafka_losses losses; /* likewise: see kafka_losses_of() */

    const char *other_host;                /* its loopback address in the other IP version; NULL: it has used none */
    const struct kafka_client **namesakes; /* the first clients with its ID over IPv4 and IPv6; NULL: it has no ID */
} kafka_client;

/** `host` is an IP address. */
static inline bool
kafka_is_ipv6(const char *host)
{
    return strchr(host, ':') != NULL;
}

/**
 * The first client with the same ID in the other IP version; NULL if there is none. The two may be one process on a
 * dual-stack host, so whatever one of them is not seen to do, the other one may have done.
 */
static inline const kafka_client *
kafka_dual_stack_namesake(const kafka_client *client)
{
    return client->namesakes ? client->namesakes[!kafka_is_ipv6(client->host)] : NULL;
}

/** The group that a client's fetches belong to; NULL if there is none, or if processes of several share its ID. */
static inline const char *
kafka_only_group(const kafka_client *client)
{
    return client->has_several_groups ? NULL : client->group;
}

/** A name from the wire, cut to a length that no real one has; NULL if it is empty. */
const char *kafka_keep_name(kafka_span name);

/** Does a name that kafka_keep_name() has returned contain this text, such as "frame 2"? */
bool kafka_is_frame_in_name(const char *citation);

/** The same for a string, which may be NULL. */
static inline const char *
kafka_keep_string(const char *text)
{
    return text ? kafka_keep_name(kafka_span_from(text)) : NULL;
}

/** A name from the wire becomes part of a command only if neither a shell nor the tool can misread it. */
static inline bool
kafka_is_plain_argument(const char *name)
{
    return *name != '-' && name[strspn(name, G_CSET_a_2_z G_CSET_A_2_Z G_CSET_DIGITS "._-")] == '\0';
}

/** The IP address of the sender, from kafka_keep_text(). */
const char *kafka_host_of(const kafka_direction *direction);

/** To be called before each capture. */
void kafka_forget_names(void);

/** The topic of a row; NULL if it has neither name nor ID. */
const kafka_topic *kafka_topic_of(const kafka_topic_row *row);

/** `host` and `client_id`, which may be NULL, are from kafka_keep_text(). */
kafka_client *kafka_client_of(const char *host, const char *client_id);

/** The first client of the capture; kafka_table_next() finds the others. */
const kafka_client *kafka_first_client(void);

#endif
