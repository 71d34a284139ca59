/* conversation_filters.c
 * Wireshark's menu Conversation Filter → Kafka
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "statistics.h"

#include <epan/packet.h>
#include <epan/conversation_filter.h>
#include <wsutil/str_util.h>

#include "conversation/connection_table.h"
#include "wireshark/compat.h"

/* kafka.exchange.FIELD == "TEXT", to be freed; NULL if the message has no such text. */
static char *
filter_for(const char *field, const char *text)
{
    if (!text)
        return NULL;
    char *quoted = ws_escape_string(NULL, text, true);
    char *filter = g_strdup_printf("kafka.exchange.%s == %s", field, quoted);
    wmem_free(NULL, quoted);
    return filter;
}

static char *
by_connection(packet_info *pinfo, const kafka_exchange *message _U_)
{
    uint32_t stream = kafka_tcp_conversation_of(pinfo).stream, other = kafka_paired_stream(stream);

    return other == stream ? g_strdup_printf("kafka && tcp.stream == %u", stream)
                           : g_strdup_printf("kafka && tcp.stream in {%u, %u}", stream, other);
}

static char *
by_client(packet_info *pinfo _U_, const kafka_exchange *message)
{
    return filter_for("client_id", kafka_parties_of(message)->client_id);
}

static char *
by_group(packet_info *pinfo _U_, const kafka_exchange *message)
{
    return filter_for("group_id", kafka_parties_of(message)->group_id);
}

static char *
by_transaction(packet_info *pinfo _U_, const kafka_exchange *message)
{
    return filter_for("transactional_id", kafka_parties_of(message)->transactional_id);
}

static char *
by_producer(packet_info *pinfo _U_, const kafka_exchange *message)
{
    const kafka_parties *parties = kafka_parties_of(message);

    return parties->has_producer ? g_strdup_printf("kafka.exchange.producer_id == %" PRId64, parties->producer_id)
                                 : NULL;
}

/* The filter for the first message of the packet that has what it is about. */
static char *
build(packet_info *pinfo, char *(*by)(packet_info *pinfo, const kafka_exchange *message))
{
    const kafka_exchange *message;
    char *filter = NULL;

    for (unsigned i = 0; !filter && (message = kafka_any_exchange_of(pinfo, i)); i++)
        filter = by(pinfo, message);
    return filter;
}

/* Wireshark asks first whether there is a filter, then for it; before 4.4 without a context. */
#define DEFINE_FILTER(name)                                        \
    static kafka_filter_result has_##name(KAFKA_FILTER_PARAMETERS) \
    {                                                              \
        char *filter = build(pinfo, by_##name);                    \
        g_free(filter);                                            \
        return filter != NULL;                                     \
    }                                                              \
    static char *filter_##name(KAFKA_FILTER_PARAMETERS)            \
    {                                                              \
        return build(pinfo, by_##name);                            \
    }

DEFINE_FILTER(connection)
DEFINE_FILTER(client)
DEFINE_FILTER(group)
DEFINE_FILTER(transaction)
DEFINE_FILTER(producer)

void
kafka_register_conversation_filters(void)
{
    kafka_register_filter("kafka", "Kafka connection", has_connection, filter_connection);
    kafka_register_filter("kafka", "Kafka client ID", has_client, filter_client);
    kafka_register_filter("kafka", "Kafka group", has_group, filter_group);
    kafka_register_filter("kafka", "Kafka transactional ID", has_transaction, filter_transaction);
    kafka_register_filter("kafka", "Kafka producer ID", has_producer, filter_producer);
}
