/* dns_answers.h
 * Reads the question and the addresses of a DNS message, without a tree
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_DNS_ANSWERS_H
#define KAFKA_WIRESHARK_DNS_ANSWERS_H

#include <epan/packet.h>
#include <stdint.h>

/* Query types and response codes: RFC 1035, 3.2.2 and 4.1.1 */
#define KAFKA_DNS_A 1
enum {
    KAFKA_DNS_NOERROR = 0,
    KAFKA_DNS_SERVFAIL = 2,
    KAFKA_DNS_NXDOMAIN = 3,
    KAFKA_DNS_REFUSED = 5
};

/** A response to a standard query. The strings and the array are in pinfo->pool. */
typedef struct {
    const char *name;       /* of the question: in lower case, escaped and bounded, without a final dot */
    uint16_t type;          /* of the question */
    uint16_t id;            /* the transaction ID, which pairs it with its query */
    uint8_t code;           /* RCODE */
    unsigned count;         /* of `addresses` */
    const char **addresses; /* the A and AAAA records of the answer section, as address_to_str() writes them */
} kafka_dns_answer;

/**
 * For a postdissector: reads the response in a frame that Wireshark has dissected as DNS directly over UDP or TCP. Of
 * several in one TCP segment, it reads the first. False if there is none, or if ICMP only quotes it.
 *
 * A response that the server or the capture has truncated may lack addresses. It is rejected if it has neither an
 * address nor an error code, so NOERROR with a count of 0 does mean that the server gave no address.
 */
bool kafka_read_dns_answer(packet_info *pinfo, kafka_dns_answer *answer);

/** The same for a standard query, which has only a name, a type and an ID. */
bool kafka_read_dns_query(packet_info *pinfo, kafka_dns_answer *query);

#endif
