/* hellos.c
 * The values in the hellos of TLS by which a key log names a session
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "hellos.h"

#include <epan/wmem_scopes.h>
#include <string.h>

#include "client_hello.h"

#define LENGTH_AND_VERSION 5 /* RFC 8446, 4 and 4.1 */

/* Returns a cursor at the random of a hello. It does not match if the first record has another message. */
static kafka_cursor
find_random(const uint8_t *bytes, uint32_t length, kafka_hello_type type)
{
    kafka_cursor hello = kafka_find_hello(bytes, length, type);

    kafka_take_bytes(&hello, LENGTH_AND_VERSION);
    return hello;
}

kafka_hellos *
kafka_new_hellos(const uint8_t *bytes, uint32_t length, uint32_t frame)
{
    kafka_cursor hello = find_random(bytes, length, KAFKA_CLIENT_HELLO);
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

    kafka_cursor hello = find_random(bytes, length, KAFKA_SERVER_HELLO);
    const uint8_t *random = kafka_take_bytes(&hello, KAFKA_TLS_RANDOM_LENGTH);
    kafka_cursor session_id = kafka_take_vector(&hello, 1);

    if (!random)
        return;
    hellos->has_server_hello = true;
    hellos->suite = (uint16_t)kafka_take_number(&hello, 2);
    memcpy(hellos->server_random, random, KAFKA_TLS_RANDOM_LENGTH);
    hellos->has_session_id = session_id.length == KAFKA_TLS_RANDOM_LENGTH;
    if (hellos->has_session_id)
        memcpy(hellos->session_id, session_id.bytes, KAFKA_TLS_RANDOM_LENGTH);
}
