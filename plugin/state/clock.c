/* clock.c
 * The capture's clock, and the frames of the first pass
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "clock.h"

#define MAX_JITTER KAFKA_SECOND /* frames of several queues or interfaces are written out of order by less */
#define MAX_TIME   (INT64_C(1) << 62)

/* From this frame on, the clock is ahead of the timestamps by `offset`. */
typedef struct {
    uint32_t frame;
    int64_t offset;
    kafka_moment before; /* the previous frame */
} step;

kafka_moment kafka_now;
int64_t kafka_clock_start;

static bool is_in_frame;
static GArray *steps;       /* NULL: none */
static GArray *joints;      /* the steps that are not known to be corrections of one clock; NULL: none */
static bool is_joint_new;   /* no older connection has had payload since the last one */
static GHashTable *repeats; /* frame number -> how many frames with it were removed; NULL: none */
static uint64_t removed;
static int64_t offset, last_timestamp, highest_timestamp;

/* The index of the first step after a frame. */
static unsigned
first_after(const GArray *all, uint32_t frame)
{
    unsigned low = 0, high = all ? all->len : 0;

    while (low < high) {
        unsigned middle = low + (high - low) / 2;
        if (g_array_index(all, step, middle).frame <= frame)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static int64_t
offset_at(uint32_t frame)
{
    unsigned next = first_after(steps, frame);

    return next > 0 ? g_array_index(steps, step, next - 1).offset : 0;
}

/* A jump forward that returns to where timestamps were before they stepped back is no idle time either. */
static void
follow_timestamp(uint32_t frame, int64_t timestamp, kafka_moment previous)
{
    int64_t elapsed = timestamp + offset - kafka_now.ns;
    bool returns = elapsed > MAX_JITTER && last_timestamp < highest_timestamp - MAX_JITTER &&
                   timestamp >= highest_timestamp - MAX_JITTER;

    if (elapsed < -MAX_JITTER || returns) {
        offset = MIN(kafka_now.ns + MAX(timestamp - highest_timestamp, 0), MAX_TIME) - timestamp;
        if (!steps) {
            steps = g_array_new(false, false, sizeof(step));
            joints = g_array_new(false, false, sizeof(step));
        }
        g_array_append_vals(steps, &(step){ frame, offset, previous }, 1);
        g_array_append_vals(joints, &(step){ frame, offset, previous }, 1);
        is_joint_new = true;
    }
    last_timestamp = timestamp;
    highest_timestamp = MAX(highest_timestamp, timestamp);
    kafka_clock_start = frame == 1 ? timestamp + offset : MIN(kafka_clock_start, timestamp + offset);
    kafka_now.ns = MAX(kafka_now.ns, timestamp + offset);
}

bool
kafka_enter_frame(const packet_info *pinfo)
{
    if ((is_in_frame && pinfo->num == kafka_now.frame) || PINFO_FD_VISITED(pinfo))
        return false;

    kafka_moment previous = kafka_now;
    is_in_frame = true;
    kafka_now.repeat = pinfo->num == kafka_now.frame ? kafka_now.repeat + 1 : 0;
    kafka_now.frame = pinfo->num;
    if (kafka_now.repeat > 0) {
        if (!repeats)
            repeats = g_hash_table_new(NULL, NULL);
        g_hash_table_insert(repeats, GUINT_TO_POINTER(pinfo->num), GUINT_TO_POINTER(kafka_now.repeat));
        removed++;
    }
    if (pinfo->presence_flags & PINFO_HAS_TS)
        follow_timestamp(pinfo->num, kafka_nanoseconds(&pinfo->abs_ts), previous);
    return true;
}

void
kafka_leave_frame(void)
{
    is_in_frame = false;
}

int64_t
kafka_clock_time(uint32_t frame, const nstime_t *timestamp)
{
    return kafka_nanoseconds(timestamp) + offset_at(frame);
}

int64_t
kafka_timestamp_of(kafka_moment moment)
{
    return moment.ns - offset_at(moment.frame);
}

uint32_t
kafka_next_clock_step(uint32_t frame)
{
    unsigned next = first_after(steps, frame);

    return steps && next < steps->len ? g_array_index(steps, step, next).frame : 0;
}

void
kafka_note_payload_since(uint32_t previous, bool continues)
{
    if (!is_joint_new || previous == 0)
        return;

    unsigned part = first_after(joints, previous);
    if (part == joints->len) /* The connection has begun in the new part. */
        return;
    is_joint_new = false;
    if (continues && part == joints->len - 1)
        g_array_set_size(joints, part);
}

int64_t
kafka_start_of_part(uint32_t frame)
{
    unsigned next = first_after(joints, frame);

    return next > 0 ? g_array_index(joints, step, next - 1).before.ns : kafka_clock_start;
}

kafka_moment
kafka_end_of_part(uint32_t frame)
{
    unsigned next = first_after(joints, frame);

    return joints && next < joints->len ? g_array_index(joints, step, next).before : kafka_now;
}

bool
kafka_is_removed_frame(uint32_t frame, uint32_t repeat)
{
    return repeats && repeat < GPOINTER_TO_UINT(g_hash_table_lookup(repeats, GUINT_TO_POINTER(frame)));
}

uint64_t
kafka_removed_frames(void)
{
    return removed;
}

void
kafka_reset_clock(void)
{
    g_clear_pointer(&steps, g_array_unref);
    g_clear_pointer(&joints, g_array_unref);
    is_joint_new = false;
    g_clear_pointer(&repeats, g_hash_table_unref);
    kafka_now = (kafka_moment){ 0 };
    offset = last_timestamp = highest_timestamp = 0;
    removed = 0;
    is_in_frame = false;
}
