/* analyzers.h
 * The table of analyzers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_CAUSES_ANALYZERS_H
#define KAFKA_DIAGNOSIS_CAUSES_ANALYZERS_H

#include "diagnosis/core/analyzer.h"

/*
 * Findings of equal severity are listed in this order. X(FOLDER, name) refers to kafka_NAME_analyzer, in FOLDER/NAME.c.
 * The first ones, in harm/, have measured the harm of an event before the others see it.
 */
#define KAFKA_ANALYZERS(X)            \
    X(HARM, responses)                \
    X(HARM, pending)                  \
    X(HARM, faulty_requests)          \
    X(HARM, waits)                    \
    X(HARM, connecting)               \
    X(HARM, refetching)               \
    X(HARM, idleness)                 \
    X(HARM, share_readers)            \
    X(HARM, view)                     \
    X(HARM, readers)                  \
    X(HARM, acknowledgments)          \
    X(HARM, record_age)               \
    X(HARM, aborts)                   \
    X(HARM, greetings)                \
    X(HARM, missed_leaders)           \
    X(HARM, lookups)                  \
    X(HARM, clients)                  \
    X(HARM, work_history)             \
    X(PRODUCING, acknowledged_loss)   \
    X(CONNECTING, not_a_broker)       \
    X(CONNECTING, tls)                \
    X(CONNECTING, certificates)       \
    X(CONNECTING, tls_failure)        \
    X(CONNECTING, sasl_session)       \
    X(CONNECTING, sasl)               \
    X(CONNECTING, sasl_refused)       \
    X(CONNECTING, removed_version)    \
    X(BROKERS, violations)            \
    X(CONNECTING, same_address)       \
    X(NETWORK, wrong_broker)          \
    X(CONNECTING, advertised)         \
    X(NETWORK, connection_limit)      \
    X(NETWORK, mtu_black_hole)        \
    X(NODES, broker_down)             \
    X(NODES, missing_broker)          \
    X(NODES, broker_pause)            \
    X(NODES, broker_fenced)           \
    X(NODES, elections)               \
    X(NODES, slow_follower)           \
    X(NODES, unavailable)             \
    X(NODES, no_coordinator)          \
    X(NODES, topic_recreated)         \
    X(CONNECTING, idle)               \
    X(PRODUCING, request_too_large)   \
    X(PRODUCING, acks0_loss)          \
    X(PRODUCING, timestamps)          \
    X(PRODUCING, duplicates)          \
    X(PRODUCING, message_too_large)   \
    X(PRODUCING, stale_leader)        \
    X(CONSUMING, offset_reset)        \
    X(CONSUMING, stuck_offset)        \
    X(CONSUMING, failing_leader)      \
    X(CONSUMING, delivery_limit)      \
    X(CONSUMING, assignors)           \
    X(CONSUMING, poll_timeout)        \
    X(CONSUMING, session_timeout)     \
    X(CONSUMING, rebalance_storm)     \
    X(CONSUMING, slow_rebalance)      \
    X(CONSUMING, unrevoked_tasks)     \
    X(CONSUMING, resumption)          \
    X(CONSUMING, streams_status)      \
    X(PRODUCING, transaction_timeout) \
    X(PRODUCING, transactions)        \
    X(NODES, leader_change)           \
    X(BROKERS, truncation)            \
    X(BROKERS, missing_topic)         \
    X(PRODUCING, producer_backlog)    \
    X(PRODUCING, sequences)           \
    X(BROKERS, error_codes)           \
    X(HARM, no_progress)              \
    X(WAITING, throttling)            \
    X(NETWORK, packet_loss)           \
    X(WAITING, slow_reader)           \
    X(NETWORK, small_window)          \
    X(WAITING, nagle)                 \
    X(PRODUCING, connection_churn)    \
    X(PRODUCING, hot_partition)       \
    X(PRODUCING, metadata_storm)      \
    X(CONSUMING, commit_per_record)   \
    X(CONSUMING, fetch_busy_loop)     \
    X(CONSUMING, fetch_min_bytes)     \
    X(WAITING, long_poll)             \
    X(CONSUMING, growing_lag)         \
    X(CONSUMING, idle_consumers)      \
    X(PRODUCING, no_batching)         \
    X(WAITING, response_time)         \
    X(CAPTURE, incomplete_recording)  \
    X(CAPTURE, capture_faults)        \
    X(CAPTURE, encrypted)             \
    X(NODES, leader_imbalance)        \
    X(BROKERS, replicas)              \
    X(CONSUMING, rebalance)           \
    X(CAPTURE, topic_names)           \
    X(HARM, peers)                    \
    X(HARM, leader_moves)             \
    X(CAPTURE, coverage)

#define KAFKA_DECLARE_ANALYZER(folder, name) extern const kafka_analyzer kafka_##name##_analyzer;
KAFKA_ANALYZERS(KAFKA_DECLARE_ANALYZER)

#endif
