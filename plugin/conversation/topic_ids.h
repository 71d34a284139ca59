/* topic_ids.h
 * Topic names by topic ID
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CONVERSATION_TOPIC_IDS_H
#define KAFKA_CONVERSATION_TOPIC_IDS_H

#include <epan/prefs.h>

#include "types/reader.h"

/*
 * Wherever a topic name and a topic ID are next to each other in a message of any connection, the pair is remembered
 * until the file is closed. A name may therefore be known on the second pass, but not on the first. An ID for which
 * neither the capture nor kafka.topic_names states a name may have an inferred one: see cluster/topic_proofs.h.
 */

#define KAFKA_METADATA_TOPIC "__cluster_metadata" /* KRaft's metadata log */

/** The last topic name and ID in a message: initially zero. */
typedef struct {
    const uint8_t *id;                  /* 16 bytes; NULL: none yet */
    uint32_t id_end;                    /* offset after the ID */
    uint32_t name;                      /* offset of the name */
    uint32_t name_end;                  /* 0: none yet */
} kafka_topic_pair;

/**
 * Handles a field with the role of a topic name or ID; must be called for each one, in the order of the message. True
 * if the field completes a pair, so that it refers to the same topic as the field before it.
 */
bool kafka_topic_seen(kafka_topic_pair *pair, kafka_reader *r, kafka_role role, const kafka_value *value);

/** Does the pair that kafka_topic_seen() has just completed give an ID a name that it has not had yet? */
bool kafka_is_new_topic(const kafka_reader *r, const kafka_topic_pair *pair);

/** Remembers such a pair. */
void kafka_learn_topic(const kafka_reader *r, const kafka_topic_pair *pair);

/** Is it the ID (16 bytes) of a topic? Zeros mean that there is none. */
bool kafka_is_topic_id(const uint8_t *id);

/** The name of the topic with this ID (16 bytes), in file scope; NULL if it is unknown. */
const char *kafka_topic_name(const uint8_t *id);

/**
 * An ID keeps its first name. A gateway that renames topics gives it further ones, which selectors match too. This
 * returns the others for one of these names, which may be NULL. The list ends with NULL.
 */
const char *const *kafka_other_topic_names(const char *name);

/** Calls `visit` with each ID that has a name, and with that name. An ID may be visited more than once. */
typedef void (*kafka_topic_visitor)(const uint8_t *id, const char *name);
void kafka_visit_named_topics(kafka_topic_visitor visit);

/** These two return only one kind of name. A stated name takes precedence. */
const char *kafka_stated_topic_name(const uint8_t *id);
const char *kafka_inferred_topic_name(const uint8_t *id);

/**
 * Gives an ID a name in file scope, whose proof is complete in `frame`. The frame `named_in` has the name. Returns
 * false if the ID already has a name, or is ambiguous.
 */
bool kafka_infer_topic(const uint8_t *id, const char *name, uint32_t frame, uint32_t named_in);

/** Marks an ID as ambiguous, and takes back its inferred name. */
void kafka_refuse_inference(const uint8_t *id);

/** Can the tree show an inferred name, or can a filter use it? `tree` may be NULL. */
bool kafka_is_inference_referenced(const proto_tree *tree);

/** Makes an export keep the frame that names the ID together with that of `pinfo`. */
void kafka_depend_on_topic_name(packet_info *pinfo, const uint8_t *id);

/**
 * Adds the name of the topic whose ID is at `offset` as a generated item; outside of records also as kafka.topic_name.
 * An inferred name gets a link to its proof.
 */
void kafka_show_topic_name(const kafka_reader *r, proto_tree *tree, uint32_t offset, const char *name);

/** Adds a hidden kafka.topic_id if the topic has no stated name, so that a filter can still find the message. */
void kafka_show_id_if_unnamed(proto_tree *tree, tvbuff_t *tvb, const uint8_t *id);

/** Registers the fields. */
void kafka_register_topics(void);

/** Registers kafka.topic_names, a file with the names that the capture lacks. */
void kafka_register_topic_names_preference(module_t *module);

#endif
