/* events.h
 * What happens at a TCP socket, as the recording stores it
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_RECORDER_EVENTS_H
#define KAFKA_RECORDER_EVENTS_H

#include <stdint.h>
#include <sys/socket.h>

typedef enum {
    KAFKA_CONNECTS,
    KAFKA_SENDS,
    KAFKA_RECEIVES, /* without bytes: the end of the stream */
    KAFKA_FAILS,
    KAFKA_SHUTS_DOWN,
    KAFKA_CLOSES, /* one of its descriptors; the bytes are those that the program has not read */
    KAFKA_ACCEPTS
} kafka_event_kind;

/**
 * The file has this struct, `size` bytes, and `time` again, by which a reader notices a write that was cut short.
 * python/kafkashark/commands/run/events.py reads it. Times are nanoseconds of CLOCK_MONOTONIC. The counters are the
 * kernel's, from before the call. They include the SYN of this side and both FINs, and may be too low or 0.
 */
typedef struct {
    char magic[8];
    uint64_t cookie; /* identifies the socket in all processes */
    uint64_t time;
    uint64_t arrival;  /* by then, all bytes in `received` had arrived */
    uint64_t last_ack; /* by then, the peer's last segment had arrived, which may be its FIN */
    uint64_t received; /* by the kernel */
    uint64_t consumed; /* by the program; not for KAFKA_SENDS */
    uint64_t written;  /* by the program; 0 before the connection is established */
    uint64_t tester;   /* see kafka_tester() */
    uint32_t size;
    uint32_t round_trip; /* in microseconds */
    uint32_t process;    /* 0 for KAFKA_SENDS and KAFKA_RECEIVES */
    uint16_t error;      /* errno */
    uint8_t kind;
    uint8_t state; /* of TCP */
} kafka_event;

/** The time of an event that happens now. The pytest fixture calls this, because tests may replace Python's clocks. */
__attribute__((visibility("default"))) uint64_t kafkashark_now(void);

/* These functions keep errno. */

/** Fills in the state of a socket before a call. False unless `fd` is a TCP socket that is to be recorded. */
bool kafka_begin_event(int fd, kafka_event_kind kind, kafka_event *event);

/** Stores the event with the first `size` bytes of `data`. A read gets the current time. */
void kafka_store_event(kafka_event *event, const struct iovec *data, size_t size);

/** Stores the two addresses, unless the socket was already connecting or connected. */
void kafka_store_connect(int fd, kafka_event *event, const struct sockaddr *peer, socklen_t length);

/** Stores the two addresses of a socket that accept() has returned. The client's comes first, as for connect(). */
void kafka_store_accept(int fd);

/** Stores the error if it shows that the peer has reset the connection. */
void kafka_store_failure(kafka_event *event, int error);

/** To be called before a descriptor of any kind is closed. */
void kafka_store_close(int fd);

/** To be called before the descriptors from `first` to `last` are closed. */
void kafka_store_closes(unsigned first, unsigned last);

#endif
