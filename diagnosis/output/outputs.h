/* outputs.h
 * The statistics and the window of the diagnosis
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_OUTPUT_OUTPUTS_H
#define KAFKA_DIAGNOSIS_OUTPUT_OUTPUTS_H

/*
 * Each of these is called once.
 */

/** -z kafka,causes */
void kafka_register_cause_list(void);

/** -z kafka,diagnosis, kafka,findings, kafka,outcomes, kafka,clients, kafka,brokers and kafka,fetches */
void kafka_register_diagnosis_statistics(void);

/** -z kafka,follow */
void kafka_register_follow(void);

/** -z kafka,select */
void kafka_register_selection(void);

/** To be called before the analysis is registered: at the end of a pass, the routine registered first runs last. */
void kafka_register_window(void);

/**
 * After a changed preference, Decode As or profile, Wireshark repeats the first pass, but not all versions call the
 * "postseq" routines after that. This judges the capture after the last frame of such a pass, then calls `on_judged`.
 */
void kafka_register_redissection(void (*on_judged)(void));

#endif
