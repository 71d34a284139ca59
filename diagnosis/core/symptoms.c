/* symptoms.c
 * The graph of symptoms: which causes and error codes each cause explains
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "findings.h"

/* While partitions and coordinators move to other brokers. */
#define FAILOVER_ERRORS                                                                                          \
    "NOT_LEADER_OR_FOLLOWER FENCED_LEADER_EPOCH UNKNOWN_LEADER_EPOCH NOT_COORDINATOR COORDINATOR_NOT_AVAILABLE " \
    "COORDINATOR_LOAD_IN_PROGRESS"

/* Requests arrive at another broker than the client meant. */
#define MISROUTING                                                                                                \
    "stale_leader producer_retry metadata_storm connection_churn advertised_unresolvable NOT_LEADER_OR_FOLLOWER " \
    "NOT_COORDINATOR UNKNOWN_TOPIC_OR_PARTITION REBOOTSTRAP_REQUIRED"

/* The names that end in _violation are forms of protocol_violation: see rule_causes.c. */
static const string_string graph[] = {
    { "acknowledged_loss", "producer_gap truncation OUT_OF_ORDER_SEQUENCE_NUMBER" },
    { "acks0_loss", "unanswered connection_churn" },
    { "advertised_unreachable", "metadata_storm connection_failed plaintext_on_tls tls_on_plaintext sasl_missing" },
    { "advertised_unresolvable", "metadata_storm" },
    { "broker_down", "connection_failed advertised_unreachable unanswered slow producer_retry metadata_storm "
                     "under_replicated leader_change idle_reset idle_dropped broker_fenced " FAILOVER_ERRORS },
    { "broker_fenced",
      "producer_retry connection_failed unanswered slow under_replicated leader_change stale_leader " FAILOVER_ERRORS },
    { "broker_pause", "slow unanswered producer_retry slow_follower broker_fenced" },
    { "broker_restart", "connection_failed unanswered under_replicated producer_retry " FAILOVER_ERRORS },
    { "certificate_name_mismatch", "untrusted_certificate" },
    { "client_certificate_missing", "tls_handshake_failed unanswered" },
    { "closing_violation", "unanswered malformed" },
    { "commit_per_record", "slow_reader growing_lag" },
    { "connection_churn", "no_batching metadata_storm" },
    { "connection_failed", "unanswered metadata_storm" },
    { "connection_limit", "unanswered connection_churn metadata_storm tls_on_plaintext tls_handshake_failed" },
    { "controller_elections", "slow unanswered connection_failed truncation controller_change NOT_CONTROLLER "
                              "NOT_LEADER_OR_FOLLOWER" },
    { "duplicate_records", "no_progress REQUEST_TIMED_OUT NOT_ENOUGH_REPLICAS_AFTER_APPEND" },
    { "expired_certificate", "untrusted_certificate tls_handshake_failed unanswered" },
    { "fenced", "stuck_offset reprocessing" },
    { "fetched_violation", "stuck_offset growing_lag" },
    { "hanging_transaction", "growing_lag CONCURRENT_TRANSACTIONS" },
    { "idle_consumers", "growing_lag" },
    { "idle_dropped", "unanswered producer_retry" },
    { "idle_reset", "unanswered producer_retry request_too_large" },
    { "inconsistent_assignors", "INCONSISTENT_GROUP_PROTOCOL" },
    { "leader_imbalance", "hot_partition" },
    { "malformed", "unanswered protocol_violation" },
    { "message_too_large", "producer_retry MESSAGE_TOO_LARGE OUT_OF_ORDER_SEQUENCE_NUMBER" },
    { "misread_violation", "retriable_error error_code fenced data_loss" },
    { "missing_topic", "metadata_storm UNKNOWN_TOPIC_OR_PARTITION" },
    { "mtu_black_hole", "unanswered slow producer_retry packet_loss growing_lag session_timeout" },
    { "no_coordinator", "metadata_storm COORDINATOR_NOT_AVAILABLE" },
    { "not_a_broker", "unanswered malformed connection_churn protocol_violation" },
    { "not_enough_replicas",
      "producer_retry metadata_storm under_replicated NOT_ENOUGH_REPLICAS NOT_ENOUGH_REPLICAS_AFTER_APPEND" },
    { "offline_partition",
      "metadata_storm under_replicated KAFKA_STORAGE_ERROR LEADER_NOT_AVAILABLE NOT_LEADER_OR_FOLLOWER" },
    { "offset_reset", "OFFSET_OUT_OF_RANGE" },
    { "packet_loss", "slow unanswered producer_retry growing_lag" },
    { "plaintext_on_tls", "unanswered" },
    { "poll_timeout", "rebalance rebalance_storm slow_reader stuck_offset growing_lag slow_rebalance reprocessing "
                      "UNKNOWN_MEMBER_ID ILLEGAL_GENERATION" },
    { "producer_backlog", "slow unanswered connection_churn producer_retry producer_gap OUT_OF_ORDER_SEQUENCE_NUMBER" },
    { "producer_gap", "OUT_OF_ORDER_SEQUENCE_NUMBER" },
    { "rebalance_storm", "rebalance rolling_deploy growing_lag reprocessing UNKNOWN_MEMBER_ID ILLEGAL_GENERATION "
                         "REBALANCE_IN_PROGRESS MEMBER_ID_REQUIRED FENCED_MEMBER_EPOCH" },
    { "rejected_violation", "acks0_loss producer_retry" },
    { "removed_version", "unanswered request_too_large metadata_storm protocol_violation" },
    { "request_too_large", "unanswered producer_retry malformed" },
    { "rolling_deploy", "rebalance" },
    { "same_advertised_address", "wrong_broker " MISROUTING },
    { "sasl_missing", "unanswered protocol_violation" },
    { "sasl_on_plaintext", "unanswered ILLEGAL_SASL_STATE" },
    { "sasl_refused", "unanswered connection_churn connection_failed ILLEGAL_SASL_STATE" },
    { "sasl_session_expired", "unanswered producer_retry connection_churn" },
    { "sasl_wrong_mechanism", "unanswered UNSUPPORTED_SASL_MECHANISM" },
    { "session_timeout", "stuck_offset rebalance_storm slow_reader growing_lag slow_rebalance reprocessing "
                         "UNKNOWN_MEMBER_ID ILLEGAL_GENERATION FENCED_MEMBER_EPOCH" },
    { "slow", "session_timeout COORDINATOR_NOT_AVAILABLE" },
    { "slow_follower", "slow producer_backlog producer_retry REQUEST_TIMED_OUT" },
    { "slow_reader", "slow growing_lag" },
    { "slow_rebalance", "rebalance growing_lag REBALANCE_IN_PROGRESS" },
    { "small_window", "slow producer_backlog growing_lag" },
    { "stale_address", "broker_down metadata_storm" },
    { "stale_leader", "producer_retry metadata_storm NOT_LEADER_OR_FOLLOWER" },
    { "streams_not_ready", "missing_topic metadata_storm UNKNOWN_TOPIC_OR_PARTITION" },
    { "stuck_offset", "growing_lag rebalance_storm rebalance reprocessing" },
    { "subscription_violation",
      "rebalance rebalance_storm slow_rebalance growing_lag idle_consumers REBALANCE_IN_PROGRESS" },
    { "throttled", "slow producer_backlog growing_lag" },
    { "tls_handshake_failed", "unanswered" },
    { "topic_recreated", "missing_topic offset_reset metadata_storm fetch_busy_loop UNKNOWN_TOPIC_ID "
                         "INCONSISTENT_TOPIC_ID UNKNOWN_TOPIC_OR_PARTITION" },
    { "transaction_timeout", "hanging_transaction reprocessing stuck_offset growing_lag PRODUCER_FENCED "
                             "INVALID_PRODUCER_EPOCH INVALID_TXN_STATE" },
    { "unanswered", "producer_retry metadata_storm" },
    { "wrong_broker", MISROUTING },
    { "wrong_timestamps", "INVALID_TIMESTAMP" },
    { NULL, NULL },
};

const char *
kafka_symptoms_of(const char *name)
{
    for (const string_string *entry = graph; entry->value; entry++)
        if (entry->value[0] == name[0] && strcmp(entry->value, name) == 0) /* this runs for each cause at each start */
            return entry->strptr;
    return NULL;
}

bool
kafka_has_symptom(const kafka_cause *cause, const char *name)
{
    size_t length = strlen(name);

    if (!cause->symptoms)
        return false;
    for (const char *at = strstr(cause->symptoms, name); at; at = strstr(at + length, name)) {
        bool begins_word = at == cause->symptoms || at[-1] == ' ';
        bool ends_word = at[length] == ' ' || at[length] == '\0';
        if (begins_word && ends_word)
            return true;
    }
    return false;
}
