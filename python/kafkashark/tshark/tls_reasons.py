"""Why TLS connections stay encrypted, and what the user can do about each reason.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import enum
from typing import NamedTuple


class Reason(enum.Enum):
    """The values are those in the plugin's lines. See plugin/statistics/missed_traffic.c and plugin/tls/obstacle.h."""

    NO_KEYS = 'no_keys'
    NOT_LOGGED = 'not_logged'
    WRONG_KEYS = 'wrong_keys'
    LATE_KEYS = 'late_keys'
    NO_KEY_FITS = 'no_key_fits'
    NEEDS_HELLOS = 'needs_hellos'
    SEARCH_LIMIT = 'search_limit'
    LATE_SEGMENTS = 'late_segments'
    LOST_SEGMENTS = 'lost_segments'
    BROKEN_RECORDS = 'broken_records'
    NO_REQUEST = 'no_request'
    OTHER_PORT = 'other_port'


# Keys that the capture file has after the packets can look like any of these.
LACK_OF_KEYS = frozenset({Reason.NO_KEYS, Reason.NOT_LOGGED, Reason.LATE_KEYS, Reason.NO_KEY_FITS})


class Explanation(NamedTuple):
    fact: str  # follows a subject such as "3 TLS connections to port 9093"
    remedy: str  # with {ports} in the place of a value for --port


UNREAD = 'could not be decrypted'
PARTLY_READ = 'could not be decrypted, or only in part'
LOG_BEFOREHAND = (
    'Turn key logging on beforehand, and capture whenever you like. Only TLS 1.2 and ChaCha20 need their handshake in '
    'the capture'
)

EXPLANATIONS = {
    Reason.NO_KEYS: Explanation(
        f'{UNREAD}, because there are no keys',
        f'If that is Kafka, --keys must name a key log with its sessions, and --port an unusual port. {LOG_BEFOREHAND}',
    ),
    Reason.NOT_LOGGED: Explanation(
        f'{UNREAD}, because the keys are those of other sessions',
        f'If that is Kafka, name the key log of its client or broker with --keys. {LOG_BEFOREHAND}',
    ),
    Reason.WRONG_KEYS: Explanation(
        f'{PARTLY_READ}, because the logged keys do not fit both directions',
        'Check that the key log has all lines of each session, and that none is cut or changed',
    ),
    Reason.LATE_KEYS: Explanation(
        f'{PARTLY_READ}, because the keys came too long after the first records',
        'Save the capture to a file, and read that when the key log is complete',
    ),
    Reason.NO_KEY_FITS: Explanation(
        f'{UNREAD}, because the handshake is not captured and no key fits',
        'The connection may be older than the key log, and can then be read only after the client has reconnected. '
        'It may also use TLS 1.2 or ChaCha20, which need their handshake. If it has changed its key many times, raise '
        'the preference kafka.tls_key_trials',
    ),
    Reason.NEEDS_HELLOS: Explanation(
        f'{UNREAD}, because the handshake is not captured, which TLS 1.2 needs',
        'If an earlier file has the handshake, name that too. Otherwise capture while the client connects, or use '
        'TLS 1.3 with AES-GCM',
    ),
    Reason.SEARCH_LIMIT: Explanation(
        f'{UNREAD}, because the search for keys has reached its limit',
        "Use a shorter key log, such as only its recent lines or the client's log. Or raise the limit with: "
        '-- -o kafka.tls_key_trials:N. The default is 15000000, and one trial is one session tried on one connection',
    ),
    Reason.LATE_SEGMENTS: Explanation(
        f'{PARTLY_READ}, because segments are late or repeated, and a cipher suite such as CBC needs them in order',
        'If they are only repeated, add: -- -o tcp.analyze_sequence_numbers:TRUE. '
        'Otherwise, add: -- -o tcp.reassemble_out_of_order:TRUE',
    ),
    Reason.LOST_SEGMENTS: Explanation(
        f'{PARTLY_READ}, because bytes are missing, and a cipher suite such as CBC needs all of them',
        'Capture whole packets without drops, or use AES-GCM or ChaCha20',
    ),
    Reason.BROKEN_RECORDS: Explanation(
        f'{PARTLY_READ}, because TLS records are cut off or damaged, or were captured too late',
        'Capture whole packets without drops, at one interface',
    ),
    Reason.NO_REQUEST: Explanation(
        'could be decrypted, but no Kafka request was found in the plaintext', 'If that is Kafka, add --port {ports}'
    ),
    Reason.OTHER_PORT: Explanation(
        f"{UNREAD}, because without a handshake, keys are tried only on brokers' ports",
        'If that is Kafka, add --port {ports}',
    ),
}
