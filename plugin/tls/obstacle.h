/* obstacle.h
 * Why TLS stays encrypted
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TLS_OBSTACLE_H
#define KAFKA_TLS_OBSTACLE_H

/** Each of these has another remedy. "The secrets" are those of the key log and of the capture file together. */
typedef enum {
    KAFKA_TLS_NO_KEYS,         /* There are no secrets at all. */
    KAFKA_TLS_NOT_LOGGED,      /* The handshake is captured, and the secrets lack its session. */
    KAFKA_TLS_UNNAMED_SESSION, /* They may have it under a session ID that Java has made up, but the cipher is CBC. */
    KAFKA_TLS_WRONG_KEYS,      /* The secrets name the session, but they do not decrypt both directions. */
    KAFKA_TLS_LATE_KEYS,       /* The keys fit, but became known too long after the first records. */
    KAFKA_TLS_NO_KEY_FITS,     /* The handshake is missing, and no secret fits. The connection may be older than the key
                                  log. It may also use ChaCha20 or TLS 1.2, which its records do not always show. */
    KAFKA_TLS_NEEDS_HELLOS,    /* The handshake is missing, and the records or all of the secrets are of TLS 1.2. */
    KAFKA_TLS_SEARCH_LIMIT,    /* The search for the session has ended at kafka.tls_key_trials. */
    KAFKA_TLS_NEEDS_ORDER,     /* Only Wireshark decrypts this, as with CBC. It stops at a lost or late segment. */
    KAFKA_TLS_LATE_SEGMENTS,   /* That is the case, and no segment is lost. */
    KAFKA_TLS_BROKEN_RECORDS, /* Records are cut off or damaged, or their segments came after they were acknowledged. */
    KAFKA_TLS_LOST_KEY,       /* After a hole, the search for the next key and record number has reached its limit. */
    KAFKA_TLS_NO_REQUEST,     /* It is decrypted, but no request shows that it is Kafka, and its port is not named. */
    KAFKA_TLS_OTHER_PORT,     /* The handshake is missing, no broker has the port, and no key of another leg fits. */
    KAFKA_TLS_OBSTACLES
} kafka_tls_obstacle;

#endif
