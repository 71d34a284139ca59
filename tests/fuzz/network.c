/* network.c
 * What a network and a capture do to TCP segments
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "network.h"

#include <epan/packet.h>
#include <string.h>

#include <epan/dissectors/packet-tcp.h>

#include "mutate.h"

#define FIRST_SEQUENCE (UINT32_MAX - 200) /* so that the numbers wrap */
#define MAX_SPLITS     16
#define MAX_FAULTS     6

enum {
    DROP,
    REPEAT,
    MOVE,
    TRUNCATE,
    SHIFT,
    WRONG_ACK,
    END,
    FAULT_KINDS
};

static uint32_t
below(fuzz_input *input, uint32_t limit)
{
    return limit > 0 ? (uint32_t)(fuzz_random(&input->random) % limit) : 0;
}

void
fuzz_number_segments(fuzz_input *input)
{
    uint32_t next[2] = { FIRST_SEQUENCE, FIRST_SEQUENCE };

    for (fuzz_segment *segment = input->segments; segment < input->segments + input->count; segment++) {
        segment->sequence = next[segment->to_server];
        segment->acknowledgment = next[!segment->to_server];
        segment->flags = TH_PUSH | TH_ACK;
        next[segment->to_server] += segment->length;
    }
}

static void
insert(fuzz_input *input, unsigned index, fuzz_segment segment)
{
    if (input->count == FUZZ_MOST_SEGMENTS)
        return;
    memmove(input->segments + index + 1, input->segments + index, (input->count++ - index) * sizeof segment);
    input->segments[index] = segment;
}

static void
split(fuzz_input *input, unsigned index)
{
    fuzz_segment tail = input->segments[index];
    uint32_t head = below(input, tail.length - tail.cut);

    input->segments[index].length = head;
    input->segments[index].cut = 0;
    tail.payload += head;
    tail.sequence += head;
    tail.length -= head;
    insert(input, index + 1, tail);
}

static void
add_fault(fuzz_input *input, unsigned index, unsigned kind)
{
    fuzz_segment *segment = &input->segments[index], copy = *segment;
    uint32_t distance = below(input, UINT32_MAX);

    distance >>= below(input, 32);
    if (kind == DROP || kind == MOVE)
        memmove(segment, segment + 1, (--input->count - index) * sizeof copy);
    if (kind == REPEAT || kind == MOVE)
        insert(input, below(input, input->count + 1), copy);
    else if (kind == TRUNCATE)
        segment->cut = below(input, segment->length + 1);
    else if (kind == SHIFT)
        segment->sequence += below(input, 2) ? distance : -distance;
    else if (kind == WRONG_ACK)
        segment->acknowledgment += distance;
    else if (kind == END)
        segment->flags |= below(input, 2) ? TH_FIN : TH_RST;
}

void
fuzz_disturb_segments(fuzz_input *input)
{
    for (unsigned i = below(input, MAX_SPLITS); i > 0; i--)
        split(input, below(input, input->count));
    for (unsigned i = below(input, MAX_FAULTS); i > 0 && input->count > 1; i--) {
        unsigned index = below(input, input->count);
        add_fault(input, index, below(input, FAULT_KINDS));
    }

    fuzz_segment empty = { .payload = input->bytes[0]->data, .to_server = true, .sequence = FIRST_SEQUENCE - 1 };
    empty.flags = TH_SYN;
    if (below(input, 2))
        insert(input, 0, empty);
    empty.flags = TH_RST;
    if (below(input, 2))
        insert(input, input->count, empty);
}
