/* share_outcomes.h
 * What became of the records of share groups: accepted, released, rejected or given up
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_SHARE_OUTCOMES_H
#define KAFKA_DIAGNOSIS_HARM_SHARE_OUTCOMES_H

#include "ledger.h"
#include "summary/acknowledgements.h"

/** The acknowledgements in one partition of a request. */
typedef struct {
    uint64_t records[KAFKA_ACKNOWLEDGE_TYPES];
    const kafka_topic *topic; /* as it was known when they were sent */
    int32_t partition;
    int64_t first_rejected; /* an offset, if any record is rejected */
    kafka_sighting sent;
} kafka_acknowledgements;

/** Records of a topic that a group will not process. */
typedef struct {
    kafka_run run; /* It has one event for each range of records. */
    uint64_t records;
    bool has_several_clients;

    /* The first of these records */
    kafka_sighting seen;
    int32_t partition;
    int64_t offset;
    int16_t deliveries;
    bool was_released; /* Otherwise its lock has expired, or it was rejected. */
} kafka_failed_records;

/** What a share group has done with a topic. A table entry that lasts. */
typedef struct {
    const char *group;
    const kafka_topic *topic;
    kafka_failed_records given_up; /* They did not return, and no member outside the capture has got them. */
    kafka_failed_records missing; /* They did not return after `max_deliveries`, but such a member may have got them. */
    kafka_failed_records rejected;
    uint64_t accepted;
    uint64_t rejected_in_row, max_rejected_in_row; /* without an accepted record between them */
    int16_t max_deliveries;                        /* of any record; the group's limit is not on the wire */
} kafka_share_outcomes;

/** The first one of the capture; kafka_table_next() finds the others. */
const kafka_share_outcomes *kafka_first_share_outcomes(void);

/** Notes the delivery count of a range. */
void kafka_count_deliveries(const kafka_account *account, const kafka_topic *topic, int16_t deliveries);

/** What shows that free records have not returned. */
typedef struct {
    bool is_observed;          /* Since their last delivery, the capture lacks no message and no other delivery. */
    bool shows_all_members;    /* It is at the partition's leader. */
    bool has_no_other_members; /* The deliveries leave nothing to a member outside the capture. */
    bool is_long;              /* Even a slow share coordinator would have freed them. */
} kafka_absence;

/** Counts free records that the broker has passed over. `first` describes the first of them. */
void kafka_count_passed_over(const kafka_account *account, const kafka_topic *topic, kafka_failed_records first,
                             uint64_t records, kafka_absence absence);

/** Counts acknowledgements that the broker has confirmed. */
void kafka_count_acknowledgements(const kafka_account *account, const kafka_topic *topic,
                                  const kafka_acknowledgements *confirmed);

/** The capture may lack acknowledgements of this client, or their responses. */
void kafka_miss_acknowledgements(const kafka_client *client);

/** The confirmed acknowledgements of a client. They require KAFKA_NEEDS_CLIENT_COUNTS. */
typedef struct {
    uint64_t records[KAFKA_ACKNOWLEDGE_TYPES];
    bool is_partial;
} kafka_ack_counts;

/** Adds those for a topic and a group to `sum`. */
void kafka_add_ack_counts(kafka_ack_counts *sum, const kafka_client *client, const kafka_topic *topic,
                          const char *group);

#endif
