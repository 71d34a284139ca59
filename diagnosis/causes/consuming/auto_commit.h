/* auto_commit.h
 * The warning that belongs to any advice about enable.auto.commit
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_CAUSES_CONSUMING_AUTO_COMMIT_H
#define KAFKA_DIAGNOSIS_CAUSES_CONSUMING_AUTO_COMMIT_H

/* Java commits what the previous poll returned. By default, librdkafka commits what it has handed over. */
#define KAFKA_AUTO_COMMIT_RISK       "enable.auto.commit can lose records in a crash, "
#define KAFKA_UNLESS_STORED          "unless enable.auto.offset.store=false, and offsets are stored after processing"
#define KAFKA_AUTO_COMMIT_JAVA       KAFKA_AUTO_COMMIT_RISK "unless each poll's records are processed before the next poll"
#define KAFKA_AUTO_COMMIT_LIBRDKAFKA KAFKA_AUTO_COMMIT_RISK KAFKA_UNLESS_STORED
#define KAFKA_AUTO_COMMIT_ADVICE     KAFKA_AUTO_COMMIT_JAVA " (librdkafka: " KAFKA_UNLESS_STORED ")."

#endif
