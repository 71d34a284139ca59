/* explanations.c
 * The words for each reason why TLS stays encrypted, for the diagnosis and for the warnings of the commands
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "explanations.h"

#define UNREAD         "could not be decrypted, because"
#define PARTLY_READ    "could not be decrypted, or only in part, because"
#define NAME_PORT      "If that is Kafka, add --port PORT."
#define PORT_ELSEWHERE "In tshark, that is -d tcp.port==PORT,kafka, and in Wireshark it is Decode As."

const kafka_tls_explanation kafka_tls_explanations[KAFKA_TLS_OBSTACLES] = {
    [KAFKA_TLS_NO_KEYS] = {
        .name = "no_keys",
        .outcome = UNREAD,
        .reason = "there are no keys",
        .remedy = KAFKA_NAME_KEY_LOG,
        .elsewhere = KAFKA_KEY_LOG_ELSEWHERE,
        .needs_earlier_start = true,
    },
    [KAFKA_TLS_NOT_LOGGED] = {
        .name = "not_logged",
        .outcome = UNREAD,
        .reason = "the keys are those of other sessions",
        .remedy = KAFKA_NAME_KEY_LOG,
        .elsewhere = KAFKA_KEY_LOG_ELSEWHERE,
        .needs_earlier_start = true,
    },
    [KAFKA_TLS_UNNAMED_SESSION] = {
        .name = "unnamed_session",
        .outcome = UNREAD,
        .reason = "the key log does not name the session, and its secrets cannot be tried with a cipher suite such as CBC",
        .remedy = "Java logs a session under another name if the server issues tickets. Use the key log of the other "
                  "end, or a cipher suite with AES-GCM or ChaCha20. The key log may also lack the session.",
    },
    [KAFKA_TLS_WRONG_KEYS] = {
        .name = "wrong_keys",
        .outcome = PARTLY_READ,
        .reason = "the logged keys do not fit both directions",
        .remedy = "Check that the key log has all lines of each session, and that none is cut or changed.",
    },
    [KAFKA_TLS_LATE_KEYS] = {
        .name = "late_keys",
        .outcome = PARTLY_READ,
        .reason = "the keys came too long after the first records",
        .remedy = "Save the capture to a file, and give that to kafkashark when the key log is complete.",
    },
    [KAFKA_TLS_NO_KEY_FITS] = {
        .name = "no_key_fits",
        .outcome = UNREAD,
        .reason = "the handshake is not captured and no key fits",
        .remedy = "The connection may be older than the key log, and can then be read only after the client has "
                  "reconnected. It may also use TLS 1.2 or ChaCha20. If it has changed its key many times, raise the "
                  "preference kafka.tls_key_trials.",
        .needs_earlier_start = true,
    },
    [KAFKA_TLS_NEEDS_HELLOS] = {
        .name = "needs_hellos",
        .outcome = UNREAD,
        .reason = "the handshake is not captured, which TLS 1.2 needs",
        .remedy = "If an earlier file has the handshake, give kafkashark all files, or join them with mergecap. "
                  "Otherwise capture while the client connects, or use TLS 1.3 with AES-GCM.",
    },
    [KAFKA_TLS_SEARCH_LIMIT] = {
        .name = "search_limit",
        .outcome = UNREAD,
        .reason = "the search for keys has reached its limit",
        .remedy = "Use a shorter key log, such as only its recent lines or the client's log. Or raise the limit with: "
                  "-- -o kafka.tls_key_trials:N. The default is 15000000, and one trial is one session tried on one "
                  "connection.",
        .elsewhere = KAFKA_PREFERENCE_ELSEWHERE,
    },
    [KAFKA_TLS_NEEDS_ORDER] = {
        .name = "lost_segments",
        .outcome = PARTLY_READ,
        .reason = "bytes are missing, and a cipher suite such as CBC needs all of them",
        .remedy = "Capture whole packets without drops (docs/capturing.md), or use AES-GCM or ChaCha20.",
    },
    [KAFKA_TLS_LATE_SEGMENTS] = {
        .name = "late_segments",
        .outcome = PARTLY_READ,
        .reason = "segments are late or repeated, and a cipher suite such as CBC needs them in order",
        .remedy = KAFKA_REORDER_SEGMENTS,
        .elsewhere = KAFKA_PREFERENCE_ELSEWHERE,
    },
    [KAFKA_TLS_BROKEN_RECORDS] = {
        .name = "broken_records",
        .outcome = PARTLY_READ,
        .reason = "TLS records are cut off or damaged, or were captured too late",
        .remedy = "Capture whole packets without drops, at one interface (docs/capturing.md).",
    },
    [KAFKA_TLS_LOST_KEY] = {
        .name = "lost_key",
        .outcome = PARTLY_READ,
        .reason = "no key was found for the records after a gap in the capture",
        .remedy = "The gap may hide more changes of the key, or with ChaCha20 more records, than are tried. Capture "
                  "without gaps (docs/capturing.md), or use TLS 1.3 with AES-GCM.",
    },
    [KAFKA_TLS_NO_REQUEST] = {
        .name = "no_request",
        .outcome = "could be decrypted, but",
        .reason = "no Kafka request was found in the plaintext",
        .remedy = NAME_PORT,
        .elsewhere = PORT_ELSEWHERE,
    },
    [KAFKA_TLS_OTHER_PORT] = {
        .name = "other_port",
        .outcome = UNREAD,
        .reason = "the handshake is not captured, and without it all keys are tried only on brokers' ports",
        .remedy = NAME_PORT,
        .elsewhere = PORT_ELSEWHERE,
    },
};
