/* tls_dissector.c
 * What Wireshark's TLS dissector knows about a connection, and what it has decrypted in a packet
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "tls_dissector.h"

#include <epan/conversation.h>
#include <epan/dissectors/packet-tls-utils.h>

#include "compat.h"
#include "internals.h"
#include "tls_record.h"

#define DECRYPTED_SOURCE "Decrypted TLS" /* the name of a data source in packet-tls.c */

static const SslDecryptSession *
session_of(packet_info *pinfo)
{
    const conversation_t *conversation = KAFKA_USES_INTERNALS ? kafka_find_tcp_conversation(pinfo) : NULL;
    void *data = conversation ? conversation_get_proto_data(conversation, proto_get_id_by_filter_name("tls")) : NULL;

    /* From 5.0 on, TLS within TLS has a session for each depth. The outermost one has the depth 0. */
    if (data && KAFKA_WIRESHARK >= 500)
        return wmem_map_lookup(data, GUINT_TO_POINTER(0));
    return data;
}

bool
kafka_tls_has_client_hello(packet_info *pinfo)
{
    if (!KAFKA_USES_INTERNALS)
        return proto_is_frame_protocol(pinfo->layers, "tls");

    const SslDecryptSession *session = session_of(pinfo);
    return session && session->state & SSL_CLIENT_RANDOM;
}

bool
kafka_lacks_tls_keys(packet_info *pinfo, bool of_client)
{
    const SslDecryptSession *session = session_of(pinfo);

    if (!session)
        return false;
    return of_client ? !session->client : !session->server;
}

bool
kafka_find_master_secret(packet_info *pinfo, const uint8_t **master, const uint8_t **server_random)
{
    const SslDecryptSession *session = session_of(pinfo);

    if (!session || !(session->state & SSL_HAVE_SESSION_KEY) ||
        session->master_secret.data_len != SSL_MASTER_SECRET_LENGTH)
        return false;
    *master = session->master_secret.data;
    *server_random = session->_server_random;
    return true;
}

bool
kafka_has_decrypted_record(packet_info *pinfo)
{
    return kafka_find_data_source(pinfo, DECRYPTED_SOURCE) != NULL;
}

static bool
is_tls13(packet_info *pinfo, unsigned suite)
{
    const SslDecryptSession *session = session_of(pinfo);

    if (session && session->cipher_suite)
        suite = (unsigned)session->cipher_suite->number;
    return kafka_is_tls13_suite((uint16_t)suite);
}

static bool
ends_with_content_type(const struct data_source *source _U_)
{
#if KAFKA_WIRESHARK < 500
    return false;
#else
    return g_str_equal(get_data_source_name(source), DECRYPTED_SOURCE);
#endif
}

tvbuff_t *
kafka_content_of_source(const struct data_source *source, packet_info *pinfo, unsigned suite)
{
    tvbuff_t *tvb = get_data_source_tvb(source);
    unsigned length = tvb_captured_length(tvb);

    if (length == 0 || !ends_with_content_type(source) || !is_tls13(pinfo, suite))
        return tvb;

    const uint8_t *bytes = tvb_get_ptr(tvb, 0, (int)length);
    while (length > 1 && bytes[length - 1] == 0)
        length--;
    return tvb_new_subset_length(tvb, 0, (int)length - 1);
}
