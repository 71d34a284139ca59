/* group_protocols.h
 * Metadata and assignments of group members: consumers, Connect, Streams
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_EMBEDDED_GROUP_PROTOCOLS_H
#define KAFKA_EMBEDDED_GROUP_PROTOCOLS_H

#include "conversation/conversation.h"
#include "types/text.h"

/*
 * Brokers pass on the metadata and assignments of group members as bytes. Their format depends on the group's protocol
 * type (consumer, connect), and that of a consumer's user data on the chosen protocol (assignor). If a message does not
 * contain these (SyncGroup before version 5, JoinGroup responses before version 7, KIP-559), they are known from
 * earlier messages of the group, or else the format that decodes exactly is used.
 */

/** Protocol type and name of a group: see group_protocols.c. */
typedef struct kafka_group kafka_group;

/** Fields of a message that determine the format: initially zero, except for the exchange. */
typedef struct {
    kafka_exchange *exchange;           /* NULL: in a record, or in a message of an unknown API */
    bool is_request;
    bool has_group;                     /* is `group` valid? */
    kafka_group *group;                 /* NULL: unknown */
    kafka_name group_id;
    kafka_name type;                    /* protocol type in this message */
    kafka_name name;
    /* Called for the topics and partitions in these structures; may be NULL. Assignments need no tree for that. */
    void (*on_topic)(void *context, const kafka_reader *r, kafka_role role, const kafka_value *value, bool is_assigned);
    /* Asked before the group takes a new type or name from the message; may be NULL. */
    bool (*is_credible)(void *context);
    void *context;
    bool reads_subscriptions;           /* also without a tree */
    bool reads_first_topics;            /* else: of the next subscription, without its user data */
    kafka_json_writer *json;            /* takes the fields of the next structure; may be NULL */
} kafka_group_protocol;

/**
 * Handles a field with one of the roles for groups and their protocols, and dissects metadata, assignments and
 * principals. To be called by the role callback for each of these. What does not decode stays bytes.
 */
void kafka_group_protocol_field(kafka_group_protocol *e, kafka_reader *r, proto_tree *tree, kafka_role role,
                                const kafka_value *value);

/** As kafka_embedded_missing_fields(), for the metadata of a member in a message that is about a single group. */
const char *kafka_missing_member_fields(kafka_group_protocol *e, const kafka_reader *r, const kafka_value *metadata);

/** Initializes the table of groups. Called once, after the fields are registered. */
void kafka_register_group_protocols(void);

/** Makes an export keep the frames that name the protocol of the exchange's group together with that of `pinfo`. */
void kafka_depend_on_group(packet_info *pinfo, const kafka_exchange *exchange);

#endif
