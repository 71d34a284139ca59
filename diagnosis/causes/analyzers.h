/* analyzers.h
 * The table of analyzers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_CAUSES_ANALYZERS_H
#define KAFKA_DIAGNOSIS_CAUSES_ANALYZERS_H

#include "diagnosis/core/analyzer.h"

/*
 * Findings of equal severity are listed in this order. X(name) refers to kafka_NAME_analyzer, in NAME.c. The first
 * ones, in harm/, have measured the harm of an event before the others see it.
 */
#define KAFKA_ANALYZERS(X) \
    X(responses)           \
    X(waits)               \
    X(connecting)          \
    X(refetching)          \
    X(idleness)            \
    X(redelivery)          \
    X(capture_point)       \
    X(readers)             \
    X(acknowledgments)     \
    X(record_age)          \
    X(aborts)              \
    X(greetings)           \
    X(missed_leaders)      \
    X(lookups)             \
    X(clients)             \
    X(continuity)          \
    X(acknowledged_loss)   \
    X(not_a_broker)        \
    X(tls)                 \
    X(certificates)        \
    X(tls_failure)         \
    X(sasl_session)        \
    X(sasl)                \
    X(removed_version)     \
    X(violations)          \
    X(same_address)        \
    X(wrong_broker)        \
    X(advertised)          \
    X(connection_limit)    \
    X(mtu_black_hole)      \
    X(broker_down)         \
    X(broker_pause)        \
    X(broker_fenced)       \
    X(elections)           \
    X(slow_follower)       \
    X(unavailable)         \
    X(no_coordinator)      \
    X(topic_recreated)     \
    X(idle)                \
    X(request_too_large)   \
    X(acks0_loss)          \
    X(timestamps)          \
    X(duplicates)          \
    X(message_too_large)   \
    X(stale_leader)        \
    X(offset_reset)        \
    X(stuck_offset)        \
    X(delivery_limit)      \
    X(assignors)           \
    X(poll_timeout)        \
    X(session_timeout)     \
    X(rebalance_storm)     \
    X(slow_rebalance)      \
    X(resumption)          \
    X(streams_status)      \
    X(transaction_timeout) \
    X(transactions)        \
    X(leader_change)       \
    X(truncation)          \
    X(missing_topic)       \
    X(producer_backlog)    \
    X(sequences)           \
    X(error_codes)         \
    X(no_progress)         \
    X(throttling)          \
    X(packet_loss)         \
    X(slow_reader)         \
    X(small_window)        \
    X(nagle)               \
    X(connection_churn)    \
    X(hot_partition)       \
    X(metadata_storm)      \
    X(commit_per_record)   \
    X(fetch_busy_loop)     \
    X(fetch_min_bytes)     \
    X(long_poll)           \
    X(growing_lag)         \
    X(idle_consumers)      \
    X(no_batching)         \
    X(response_time)       \
    X(capture_faults)      \
    X(leader_imbalance)    \
    X(replicas)            \
    X(rebalance)           \
    X(topic_names)         \
    X(peers)               \
    X(leader_moves)        \
    X(coverage)

#define KAFKA_DECLARE_ANALYZER(name) extern const kafka_analyzer kafka_##name##_analyzer;
KAFKA_ANALYZERS(KAFKA_DECLARE_ANALYZER)

#endif
