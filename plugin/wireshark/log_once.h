/* log_once.h
 * Warnings that would otherwise be repeated for many frames
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_LOG_ONCE_H
#define KAFKA_WIRESHARK_LOG_ONCE_H

#include <wsutil/wslog.h>

#include "item_limit.h"

/** Logs a warning the first time that the program reaches this call. The arguments are those of printf(). */
#define KAFKA_LOG_ONCE(...)                                           \
    do {                                                              \
        static bool has_warned;                                       \
        if (!has_warned)                                              \
            ws_log(KAFKA_LOG_DOMAIN, LOG_LEVEL_WARNING, __VA_ARGS__); \
        has_warned = true;                                            \
    } while (0)

#endif
