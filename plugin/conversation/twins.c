/* twins.c
 * An exchange that the capture has twice, on two legs of a connection
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "twins.h"

kafka_twins *
kafka_new_twins(const kafka_exchange *first, kafka_exchange *second)
{
    kafka_twins *twins = wmem_new0(wmem_file_scope(), kafka_twins);

    twins->holders = 1;
    twins->first.request_frame = first->request_frame;
    twins->first_correlation_id = first->correlation_id;
    twins->first_number = first->number;
    twins->second.request_frame = second->request_frame;
    second->twins = twins;
    second->has_earlier_twin = true;
    return twins;
}

void
kafka_set_later_twins(kafka_exchange *first, kafka_twins *twins)
{
    kafka_twins **link = first->has_earlier_twin ? &first->twins->onward : &first->twins;

    twins->holders++;
    kafka_release_twins(*link);
    *link = twins;
}

void
kafka_release_twins(kafka_twins *twins)
{
    while (twins && --twins->holders == 0) {
        kafka_twins *onward = twins->onward;
        wmem_free(wmem_file_scope(), twins);
        twins = onward;
    }
}
