/* hellos.h
 * The values in the hellos of TLS by which a key log names a session
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_OPENING_HELLOS_H
#define KAFKA_OPENING_HELLOS_H

#include <stdint.h>

#define KAFKA_TLS_RANDOM_LENGTH 32

/** In file scope. */
typedef struct kafka_hellos {
    uint8_t client_random[KAFKA_TLS_RANDOM_LENGTH];
    uint8_t server_random[KAFKA_TLS_RANDOM_LENGTH];
    uint8_t session_id[KAFKA_TLS_RANDOM_LENGTH]; /* of the ServerHello */
    uint16_t suite;                              /* that the server has chosen; 0: unknown */
    bool has_server_hello;
    bool has_session_id;    /* of that length */
    uint8_t tried_segments; /* see stream/tls_recognition.h */
    uint32_t frame;         /* of the ClientHello */

    /* See tls/master_search.h */
    struct kafka_tls_session *found_session; /* NULL: none */
    unsigned tried_sessions[2];              /* on a record of the server, and on one of the client */
    bool has_hit_limit;
} kafka_hellos;

/** Reads the records of a ClientHello, which may be incomplete. Returns NULL if they end before its random. */
kafka_hellos *kafka_new_hellos(const uint8_t *bytes, uint32_t length, uint32_t frame);

/** Adds the values of the ServerHello if the bytes begin with its record, and none has been read yet. */
void kafka_add_server_hello(kafka_hellos *hellos, const uint8_t *bytes, uint32_t length);

#endif
