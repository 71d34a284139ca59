/* auto_commit.h
 * The warning that belongs to any advice about enable.auto.commit
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_CAUSES_CONSUMING_AUTO_COMMIT_H
#define KAFKA_DIAGNOSIS_CAUSES_CONSUMING_AUTO_COMMIT_H

/* Java commits what the previous poll returned. By default, librdkafka commits what it has handed over. */
#define KAFKA_AUTO_COMMIT_ADVICE                                                                                   \
    "enable.auto.commit can lose records in a crash, unless the application finishes its records before it polls " \
    "(librdkafka: stores their offsets, with enable.auto.offset.store=false)."

#endif
