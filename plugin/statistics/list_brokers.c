/* list_brokers.c
 * The line of -z kafka,list,table that says which brokers the first exchanges of a capture have
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "list_brokers.h"

#include <epan/to_str.h>

#include "cluster/brokers.h"
#include "types/json_line.h"
#include "wireshark/output.h"

#define FIRST_EXCHANGES 2000 /* `kafkashark list` holds their lines back, so more would delay its output. */

static GHashTable *labels; /* the set of "host:port"; NULL unless brokers are being collected */
static unsigned exchanges;

void
kafka_start_list_brokers(void)
{
    labels = g_hash_table_new_full(wmem_str_hash, g_str_equal, g_free, NULL);
}

void
kafka_note_list_broker(const kafka_connection *connection)
{
    if (!labels)
        return;
    g_hash_table_add(labels, kafka_label_broker_of(NULL, connection));
    exchanges++;
    if (exchanges == FIRST_EXCHANGES)
        kafka_print_list_brokers();
}

static void
add_label(void *label, void *value _U_, void *line)
{
    kafka_add_json_text(line, NULL, label);
}

void
kafka_print_list_brokers(void)
{
    if (!labels)
        return;

    wmem_strbuf_t *line = kafka_new_typed_line("first_brokers");
    kafka_add_json(line, "brokers", "[");
    g_hash_table_foreach(labels, add_label, line);
    wmem_strbuf_append_c(line, ']');
    kafka_print_json_line(line);
    kafka_flush_lines();
    g_hash_table_destroy(labels);
    labels = NULL;
}
