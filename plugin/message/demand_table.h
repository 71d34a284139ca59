/* demand_table.h
 * The consumers of a message: when each one wants it, and which of its fields
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_DEMAND_TABLE_H
#define KAFKA_MESSAGE_DEMAND_TABLE_H

/*
 * A row is X(NAME, PLACE, CONDITION, ROLE...). The place says where the consumer gets the fields with those roles: in
 * handle_role() of roles.c while they are read, in the summary afterwards, or in both. demands.c evaluates the
 * conditions from the top, so WANTS() may name earlier rows. All other code asks kafka_wants().
 */

/* clang-format off */
#define KAFKA_RECORD_ROLES \
    KAFKA_PARTITION_ROLES, KAFKA_RECORDS, KAFKA_HIGH_WATERMARK, KAFKA_LAST_STABLE_OFFSET, KAFKA_PREFERRED_REPLICA_ID, \
    KAFKA_ACQUIRED_FIRST_OFFSET, KAFKA_ACQUIRED_LAST_OFFSET
#define KAFKA_FORGOTTEN_ROLES KAFKA_FORGOTTEN_TOPIC_NAME, KAFKA_FORGOTTEN_TOPIC_ID, KAFKA_FORGOTTEN_PARTITION

/* These are decided before the header is read. */
#define KAFKA_MESSAGE_DEMANDS(X) \
    /* Later messages need these fields, and those under "decisions" in schemas/names.json. */ \
    X(KAFKA_FOR_LATER_MESSAGES, HANDLER, true, \
      KAFKA_SNAPSHOT_PARTITION, KAFKA_SNAPSHOT_END_OFFSET, KAFKA_SNAPSHOT_EPOCH, KAFKA_SNAPSHOT_SIZE, \
      KAFKA_SNAPSHOT_POSITION, KAFKA_SNAPSHOT_RECORDS, KAFKA_GROUP_ID, KAFKA_SHARE_PARTITION_KEY, KAFKA_PROTOCOL_TYPE, \
      KAFKA_PROTOCOL_NAME, KAFKA_EMBEDDED_REQUEST, KAFKA_EMBEDDED_RESPONSE, KAFKA_ACKS, KAFKA_SASL_MECHANISM, \
      KAFKA_SASL_AUTH_BYTES, KAFKA_API_VERSIONS, KAFKA_FETCHING_REPLICA_ID, KAFKA_ISOLATION_LEVEL, \
      KAFKA_VALIDATE_ONLY) \
    /* Exports and later passes need to know on which frames this one depends. */ \
    X(KAFKA_FOR_LATER_PASSES, NOWHERE, is_first_pass && !kafka_is_only_pass, KAFKA_NO_ROLE) \
    X(KAFKA_FOR_LIST, SUMMARY, kafka_list_message && is_first_pass, KAFKA_CONFIG_VALUE) \
    /* The Info column and the message's own line. */ \
    X(KAFKA_FOR_INFO_LINE, NOWHERE, is_visible(m->tree) || col_get_writable(r->pinfo->cinfo, COL_INFO), KAFKA_NO_ROLE) \
    /* Their text also needs the roles under "info" in schemas/names.json. */ \
    X(KAFKA_FOR_INFO, SUMMARY, WANTS(KAFKA_FOR_INFO_LINE | KAFKA_FOR_LIST), \
      KAFKA_PARTITION_ROLES, KAFKA_FORGOTTEN_ROLES, KAFKA_ERROR_CODE, KAFKA_OFFSET, KAFKA_RECORDS, \
      KAFKA_ACQUIRED_FIRST_OFFSET, KAFKA_ACQUIRED_LAST_OFFSET, KAFKA_QUOTA_ENTITY_NAME, KAFKA_QUOTA_MATCH_TYPE, \
      KAFKA_REPLICA_ID, KAFKA_ISR_ID, KAFKA_OFFLINE_REPLICA_ID, KAFKA_PORT, KAFKA_FIRST_OFFSET, \
      KAFKA_ACKNOWLEDGED_LAST_OFFSET, KAFKA_SNAPSHOT_PARTITION, KAFKA_TASK_SUBTOPOLOGY, KAFKA_LEADER_EPOCH) \
    X(KAFKA_FOR_TAP, SUMMARY, kafka_is_tapped(), \
      KAFKA_RECORD_ROLES, KAFKA_FORGOTTEN_ROLES, KAFKA_ERROR_CODE, KAFKA_OFFSET, KAFKA_GROUP_ID, \
      KAFKA_SNAPSHOT_PARTITION, KAFKA_FETCH_SESSION_EPOCH, KAFKA_THROTTLE_TIME, KAFKA_MEMBER_EPOCH, \
      KAFKA_CLIENT_SOFTWARE_NAME, KAFKA_CLIENT_SOFTWARE_VERSION, KAFKA_ACKS) \
    X(KAFKA_FOR_EXPERT_INFOS, BOTH, m->tree || kafka_is_marked(NULL, r->pinfo), KAFKA_ERROR_CODE) \
    /* Every description of a message has the names of topic IDs, and the structures within byte fields. */ \
    X(KAFKA_FOR_DESCRIPTION, HANDLER, m->tree || r->json || WANTS(KAFKA_FOR_INFO | KAFKA_FOR_TAP), \
      KAFKA_TOPIC_NAME, KAFKA_TOPIC_ID, KAFKA_FORGOTTEN_TOPIC_NAME, KAFKA_FORGOTTEN_TOPIC_ID, \
      KAFKA_PROTOCOL_METADATA, KAFKA_MEMBER_METADATA, KAFKA_MEMBER_ASSIGNMENT, KAFKA_EMBEDDED_PRINCIPAL, \
      KAFKA_TELEMETRY_COMPRESSION, KAFKA_TELEMETRY_METRICS, KAFKA_RECORDS) \
    X(KAFKA_FOR_TOPIC_COLUMN, SUMMARY, kafka_wants_topic_column(m->tree), \
      KAFKA_TOPIC_NAME, KAFKA_TOPIC_ID, KAFKA_FORGOTTEN_TOPIC_NAME, KAFKA_FORGOTTEN_TOPIC_ID) \
    X(KAFKA_FOR_PARTIES, SUMMARY, is_first_pass || r->json, \
      KAFKA_CLIENT_ID, KAFKA_GROUP_ID, KAFKA_TRANSACTIONAL_ID, KAFKA_PRODUCER_ID) \
    /* The cluster model leaves out second legs, and their recognition needs its clusters. */ \
    X(KAFKA_FOR_OBSERVER, NOWHERE, is_first_pass && (WANTS(KAFKA_FOR_TAP) || kafka_analysis_is_active() || \
      r->json || (m->tree && kafka_leg_fields_are_referenced(m->tree))), KAFKA_NO_ROLE) \
    /* The cluster model and the analyzers list their own roles for each API: see kafka_mark_observed_roles(). */ \
    X(KAFKA_FOR_ANALYSIS, SUMMARY, WANTS(KAFKA_FOR_OBSERVER) || \
      (m->tree && kafka_observing.will_show && kafka_observing.will_show(r->pinfo->num, m->ordinal)), KAFKA_NO_ROLE) \
    X(KAFKA_FOR_ASSIGNMENTS, HANDLER, WANTS(KAFKA_FOR_ANALYSIS), KAFKA_MEMBER_ASSIGNMENT) \
    /* The diagnosis compares the fetch sizes of a consumer only once that has returned to an offset. */ \
    X(KAFKA_FOR_FETCH_SIZES, SUMMARY, WANTS(KAFKA_FOR_OBSERVER) && m->conversation->has_refetched, KAFKA_MAX_BYTES) \
    /* Unlike the observer, this also gets SASL tokens. */ \
    X(KAFKA_FOR_SECOND_LEGS, NOWHERE, WANTS(KAFKA_FOR_OBSERVER), KAFKA_NO_ROLE)

/* These are decided before the body is read, when its API and its schema are known. */
#define KAFKA_BODY_DEMANDS(X) \
    X(KAFKA_FOR_LATER_TOPICS, HANDLER, body->tells_topics || WANTS(KAFKA_FOR_LATER_PASSES) || \
      (!is_first_pass && kafka_is_late_need_expected(r->pinfo)), \
      KAFKA_TOPIC_NAME, KAFKA_TOPIC_ID, KAFKA_FORGOTTEN_TOPIC_ID) \
    /* After an error, the versions in such a response are not those of the broker. */ \
    X(KAFKA_FOR_REFUSAL, BOTH, body->fallback >= 0, KAFKA_ERROR_CODE) \
    /* The records in a request show the offsets that its response has assigned. */ \
    X(KAFKA_FOR_OFFSETS, SUMMARY, m->is_request ? kafka_has_assigned_offsets(m->exchange) \
      : api->request->has_records && is_first_pass, KAFKA_PARTITION_ROLES, KAFKA_OFFSET, KAFKA_ERROR_CODE) \
    X(KAFKA_FOR_PRODUCED, HANDLER, m->is_request && WANTS(KAFKA_FOR_OFFSETS), KAFKA_PARTITION) \
    /* A single pass infers no names of topic IDs for the packet list alone. */ \
    X(KAFKA_FOR_TOPIC_PROOFS, NOWHERE, is_about_batches && is_first_pass && kafka_infers_topic_names && \
      (WANTS(KAFKA_FOR_LATER_PASSES | KAFKA_FOR_OBSERVER | KAFKA_FOR_TOPIC_COLUMN) || r->json || \
       (m->tree && (kafka_is_inference_referenced(m->tree) || kafka_records_are_wanted(m->tree)))), KAFKA_NO_ROLE) \
    /* The headers of the batches give the producer, the lag and the number of records. */ \
    X(KAFKA_FOR_RECORDS, SUMMARY, body->has_records && (m->is_request \
      ? is_first_pass || (m->tree && kafka_is_named(hf_kafka_records_total)) \
      : m->tree || WANTS(KAFKA_FOR_TOPIC_PROOFS)), KAFKA_RECORD_ROLES) \
    /* In a list of records, the batches of topics that are not selected stay compressed. */ \
    X(KAFKA_FOR_SELECTED_TOPICS, HANDLER, kafka_statistic_needs(KAFKA_NEEDS_RECORDS) && !r->is_unselected, \
      KAFKA_TOPIC_NAME, KAFKA_TOPIC_ID) \
    /* That list and kafka,effects also say what became of the records that a share group has received. */ \
    X(KAFKA_FOR_DELIVERIES, SUMMARY, \
      kafka_statistic_needs(KAFKA_NEEDS_RECORDS) && kafka_is_of_share_session(m->exchange), \
      KAFKA_MEMBER_ID, KAFKA_ACQUIRED_DELIVERY_COUNT, KAFKA_ACKNOWLEDGEMENT_ROLES) \
    /* The index learns where a batch is produced and fetched, and how its transaction ends. The links show that. */ \
    X(KAFKA_FOR_BATCH_LINKS, NOWHERE, has_batch_events && \
      (kafka_statistic_needs(KAFKA_NEEDS_BATCH_LINKS) || kafka_batch_links_are_referenced(m->tree)), KAFKA_NO_ROLE) \
    X(KAFKA_FOR_BATCH_INDEX, SUMMARY, has_batch_events && is_first_pass && \
      (kafka_statistic_needs(KAFKA_NEEDS_BATCH_INDEX) || WANTS(KAFKA_FOR_BATCH_LINKS | KAFKA_FOR_LATER_PASSES)), \
      KAFKA_PARTITION_ROLES, KAFKA_OFFSET, KAFKA_ERROR_CODE, KAFKA_ABORTED_PRODUCER_ID, KAFKA_FIRST_OFFSET, \
      KAFKA_TRANSACTIONAL_ID, KAFKA_PRODUCER_ID, KAFKA_PRODUCER_EPOCH, KAFKA_TRANSACTION_RESULT) \
    /* An error code may apply to all that the request names, which is kept unless each code has its partition. */ \
    X(KAFKA_FOR_ERROR_SUBJECTS, SUMMARY, m->is_request \
      ? is_first_pass && !body->has_records && \
        (WANTS(KAFKA_FOR_LATER_PASSES | KAFKA_FOR_LIST) || kafka_wants_error_subjects(m->tree)) \
      : WANTS(KAFKA_FOR_LIST) || (m->tree && kafka_wants_error_subjects(m->tree)), \
      KAFKA_PARTITION_ROLES, KAFKA_SNAPSHOT_PARTITION, KAFKA_GROUP_ID, KAFKA_ERROR_CODE) \
    /* It is freed when a response has no error. */ \
    X(KAFKA_FOR_KEPT_SUBJECTS, SUMMARY, !m->is_request && is_first_pass && m->exchange->requested, KAFKA_ERROR_CODE) \
    /* An incremental Fetch gets the topics of its session as hidden items, and in the Info column. */ \
    X(KAFKA_FOR_SESSION, SUMMARY, m->exchange->api_key == KAFKA_API_FETCH && m->exchange->request_frame != 0 && \
      ((m->is_request && WANTS(KAFKA_FOR_LATER_PASSES | KAFKA_FOR_INFO | KAFKA_FOR_TOPIC_COLUMN)) || \
       kafka_wants_hidden_field(m->tree, kafka_fields_of_role(KAFKA_TOPIC_ID)[0]) || \
       kafka_wants_hidden_field(m->tree, kafka_fields_of_role(KAFKA_TOPIC_NAME)[0])), \
      KAFKA_PARTITION_ROLES, KAFKA_FORGOTTEN_ROLES, KAFKA_FETCH_SESSION_EPOCH, KAFKA_FETCH_SESSION_ID)

#define KAFKA_DEMANDS(X) KAFKA_MESSAGE_DEMANDS(X) KAFKA_BODY_DEMANDS(X)
#define KAFKA_DEMAND_ROW(name, ...) name##_ROW,
#define KAFKA_DEMAND_BIT(name, ...) name = 1 << name##_ROW,
#define KAFKA_IF_HANDLED(name, place, ...) | (KAFKA_PLACE_##place & KAFKA_PLACE_HANDLER ? (name) : 0)
#define KAFKA_IF_SUMMARIZED(name, place, ...) | (KAFKA_PLACE_##place & KAFKA_PLACE_SUMMARY ? (name) : 0)

enum { KAFKA_PLACE_NOWHERE, KAFKA_PLACE_HANDLER, KAFKA_PLACE_SUMMARY, KAFKA_PLACE_BOTH };
enum { KAFKA_DEMANDS(KAFKA_DEMAND_ROW) KAFKA_DEMAND_COUNT };

/** Each name is a bit of kafka_reader.listening. */
enum {
    KAFKA_DEMANDS(KAFKA_DEMAND_BIT)
    KAFKA_ROLE_HANDLERS = 0 KAFKA_DEMANDS(KAFKA_IF_HANDLED),
    KAFKA_SUMMARY_READERS = 0 KAFKA_DEMANDS(KAFKA_IF_SUMMARIZED)
};
/* clang-format on */

#endif
