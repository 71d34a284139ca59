/* clock.h
 * The capture's clock, and the frames of the first pass
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATE_CLOCK_H
#define KAFKA_STATE_CLOCK_H

#include <stdint.h>

#include <epan/packet.h>

/*
 * The capture's clock is the time of its frames, except that it goes on where their timestamps step back: when a host
 * corrects its clock, or captures are concatenated. Times and durations are nanoseconds in an int64_t.
 *
 * With a read filter, a frame that is removed passes its number on to the next one. `repeat` tells them apart.
 */

#define KAFKA_MILLISECOND INT64_C(1000000)
#define KAFKA_SECOND      INT64_C(1000000000)
#define KAFKA_MINUTE      (60 * KAFKA_SECOND)
#define KAFKA_HOUR        (60 * KAFKA_MINUTE)

/** A frame and its timestamp. */
typedef struct {
    uint32_t frame;
    uint32_t repeat; /* how many earlier frames had this number */
    nstime_t timestamp;
} kafka_arrival;

/** A frame and its time on the capture's clock. */
typedef struct {
    uint32_t frame; /* 0: none */
    uint32_t repeat;
    int64_t ns;
} kafka_moment;

/** The newest frame of the first pass. Read only. */
extern kafka_moment kafka_now;

/** The earliest time of a frame. Read only. */
extern int64_t kafka_clock_start;

/** First pass: advances the clock, once for each frame. Returns true if this is the first call for the frame. */
bool kafka_enter_frame(const packet_info *pinfo);

/** The frame has been dissected. */
void kafka_leave_frame(void);

/** The frame that is being dissected. */
static inline kafka_arrival
kafka_arrival_of(const packet_info *pinfo)
{
    return (kafka_arrival){ pinfo->num, pinfo->num == kafka_now.frame ? kafka_now.repeat : 0, pinfo->abs_ts };
}

/** The time of a frame on the capture's clock. */
int64_t kafka_clock_time(uint32_t frame, const nstime_t *timestamp);

static inline kafka_moment
kafka_moment_of(kafka_arrival arrival)
{
    return (kafka_moment){ arrival.frame, arrival.repeat, kafka_clock_time(arrival.frame, &arrival.timestamp) };
}

/** The timestamp of a moment, in nanoseconds since 1970. */
int64_t kafka_timestamp_of(kafka_moment moment);

/** The first frame after `frame` at which timestamps step; 0 if there is none. */
uint32_t kafka_next_clock_step(uint32_t frame);

/** Do timestamps step between two frames, so that the time between them is unknown? */
static inline bool
kafka_clock_steps_between(uint32_t earlier, uint32_t later)
{
    uint32_t step = kafka_next_clock_step(earlier);

    return step != 0 && step <= later;
}

/*
 * The steps divide a capture into parts. These may be files from different hosts, so nothing is known about a
 * connection beyond the part in which it was seen. But if the first older connection with payload after a step goes
 * on where it had left off, a host has only corrected its clock, and the part goes on.
 */

/** Applies a segment with payload. `previous` is the last frame with new bytes in its direction, or 0. */
void kafka_note_payload_since(uint32_t previous, bool continues);

/** The time at which the part with this frame begins. */
int64_t kafka_start_of_part(uint32_t frame);

/** The last frame of that part so far. */
kafka_moment kafka_end_of_part(uint32_t frame);

static inline bool
kafka_part_ends_between(uint32_t earlier, uint32_t later)
{
    return kafka_end_of_part(earlier).frame < MIN(later, kafka_now.frame);
}

/** Has a read filter removed the frame? That is known only once the next frame has been read. */
bool kafka_is_removed_frame(uint32_t frame, uint32_t repeat);

/** The number of frames that a read filter is known to have removed. */
uint64_t kafka_removed_frames(void);

/** Forgets all frames when a capture is closed. */
void kafka_reset_clock(void);

/** A timestamp in nanoseconds, clamped so that differences and sums with timeouts cannot overflow. */
static inline int64_t
kafka_nanoseconds(const nstime_t *timestamp)
{
    return CLAMP((int64_t)timestamp->secs, 0, (int64_t)UINT32_MAX) * KAFKA_SECOND + timestamp->nsecs;
}

/** The duration that two periods have in common. */
static inline int64_t
kafka_overlap(int64_t from, int64_t until, int64_t start, int64_t end)
{
    return MAX(MIN(until, end) - MAX(from, start), 0);
}

/** A duration in seconds. */
static inline double
kafka_seconds(int64_t duration)
{
    return (double)duration / (double)KAFKA_SECOND;
}

/** A duration as the value of a field. */
static inline nstime_t
kafka_nstime(int64_t duration)
{
    return (nstime_t){ (time_t)(duration / KAFKA_SECOND), (int)(duration % KAFKA_SECOND) };
}

#endif
