/* credentials.h
 * The data of Wireshark's tap "credentials"
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_CREDENTIALS_H
#define KAFKA_WIRESHARK_CREDENTIALS_H

#include "internals.h"

#if KAFKA_WIRESHARK >= 500

#include <epan/credentials.h>

#define KAFKA_HAS_CREDENTIALS true

#else

#define KAFKA_HAS_CREDENTIALS KAFKA_USES_INTERNALS

/* This repeats the struct in ui/tap-credentials.h, which is not installed with the other headers. */
typedef struct {
    unsigned num; /* the frame of the password */
    unsigned username_num;
    unsigned password_hf_id;
    char *username;
    const char *proto;
    char *info;
} tap_credential_t;

#endif

#endif
