/* hellos.c
 * The values in the hellos of TLS by which a key log names a session
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "hellos.h"

#include <epan/wmem_scopes.h>
#include <string.h>

#include "cursor.h"
#include "wireshark/tls_record.h"

/* RFC 8446, 4 and 4.1 */
#define CLIENT_HELLO       1
#define SERVER_HELLO       2
#define LENGTH_AND_VERSION 5

/* Returns a cursor at the random of a hello. It does not match if the first record has another message. */
static kafka_cursor
find_random(const uint8_t *bytes, uint32_t length, uint32_t type)
{
    kafka_tls_record record = kafka_tls_record_at(bytes, length);
    kafka_cursor hello = { bytes, MIN(length, record.length), 0, KAFKA_MATCH };

    kafka_expect(&hello, record.type == KAFKA_TLS_HANDSHAKE);
    kafka_take_bytes(&hello, KAFKA_TLS_HEADER_LENGTH);
    kafka_expect(&hello, kafka_take_number(&hello, 1) == type);
    kafka_take_bytes(&hello, LENGTH_AND_VERSION);
    return hello;
}

kafka_hellos *
kafka_new_hellos(const uint8_t *bytes, uint32_t length, uint32_t frame)
{
    kafka_cursor hello = find_random(bytes, length, CLIENT_HELLO);
    const uint8_t *random = kafka_take_bytes(&hello, KAFKA_TLS_RANDOM_LENGTH);

    if (!random)
        return NULL;

    kafka_hellos *hellos = wmem_new0(wmem_file_scope(), kafka_hellos);
    memcpy(hellos->client_random, random, KAFKA_TLS_RANDOM_LENGTH);
    hellos->frame = frame;
    return hellos;
}

void
kafka_add_server_hello(kafka_hellos *hellos, const uint8_t *bytes, uint32_t length)
{
    if (hellos->has_server_hello)
        return;

    kafka_cursor hello = find_random(bytes, length, SERVER_HELLO);
    const uint8_t *random = kafka_take_bytes(&hello, KAFKA_TLS_RANDOM_LENGTH);
    kafka_cursor session_id = kafka_take_vector(&hello, 1);

    if (!random)
        return;
    hellos->has_server_hello = true;
    hellos->suite = (uint16_t)kafka_take_number(&hello, 2);
    memcpy(hellos->server_random, random, KAFKA_TLS_RANDOM_LENGTH);
    if (session_id.length == KAFKA_TLS_RANDOM_LENGTH)
        memcpy(hellos->session_id, session_id.bytes, KAFKA_TLS_RANDOM_LENGTH);
}
