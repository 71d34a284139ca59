"""Tells from its first bytes what a file is, and words the error message for one that is not a capture.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import codecs
import enum
import itertools
import re
import struct
import tarfile
from collections.abc import Iterator
from typing import NamedTuple

from .compression import decompressed
from .streams import CaptureError, Stream


class PcapFormat(NamedTuple):
    byte_order: str  # as the module struct writes it
    time_unit: int  # in nanoseconds


MAGIC_SIZE = 4
HEAD_SIZE = 512  # enough to recognize any kind of file; a header of tar has this size
MAX_TEXT_HEAD = 8 * HEAD_SIZE
NO_CAPTURE = "the file isn't a capture file"

PCAP_MAGICS = {
    b'\xd4\xc3\xb2\xa1': PcapFormat('<', 1000),
    b'\xa1\xb2\xc3\xd4': PcapFormat('>', 1000),
    b'\x4d\x3c\xb2\xa1': PcapFormat('<', 1),
    b'\xa1\xb2\x3c\x4d': PcapFormat('>', 1),
}
PCAPNG_MAGIC = b'\x0a\x0d\x0d\x0a'
# An archive begins with a file, is empty, or has one of the two markers for splitting, even if it has only one part.
ZIP_MAGICS = (b'PK\x03\x04', b'PK\x05\x06', b'PK00PK', b'PK\x07\x08')
K12_TEXT = b'+---------+---------------+'
NEEDS_SEEKING = (b'GMBU', b'RTSS', K12_TEXT)  # the first two are NetMon 2 and 1
USTAR_MAGIC_OFFSET = 257

PCAP_FILE_HEADER_SIZE = 24
PCAP_PACKET_HEADER_SIZE = 16
OLD_HEADER_SIZES = (20, 24)  # of a packet in the pcap files of Nokia and Red Hat 6.1
MAX_CHECKED_PACKETS = 8
MAX_PLAUSIBLE_LENGTH = 1 << 20
MAX_PLAUSIBLE_SECONDS = 86400  # between the first packet and another checked one

HOW_TO_CAPTURE = 'Capture with tcpdump -B 262144 -w FILE'
UNPACK = 'Unpack it first'
EXPLAIN = 'kafkashark explain reads the bytes of a single message'
BY_TERMINAL = (
    'a capture that a terminal or a transfer as text has damaged by changing LF to CRLF. '
    f'{HOW_TO_CAPTURE} and copy that file, or run ssh, docker exec or kubectl exec without -t'
)
# A record batch has its base offset, length and leader epoch, and then the magic 2.
SEGMENT = rb'\0{8}.{8}\x02|\0{4}.{4}\0.{7}\x02'
# This maps a pattern of a file's first bytes to the words that follow "it is" in refusal(). The first match counts.
BINARY_KINDS = {
    rb'7z\xbc\xaf': f'a 7-Zip archive. {UNPACK}',
    rb'Rar!\x1a': f'a RAR archive. {UNPACK}',
    rb'\x1f\x9d': f'compressed with compress. {UNPACK}',
    rb'LZIP': f'compressed with lzip. {UNPACK}',
    rb'\x89LZO': f'compressed with lzop. {UNPACK}',
    rb'\x5d\0\0': f'compressed with lzma. {UNPACK}',
    rb'\xff\x06\0\0sNaPpY': f'compressed with Snappy. {UNPACK}',
    rb'Salted__|age-encryption|-----BEGIN PGP MESSAGE': 'encrypted. Decrypt it first',
    rb'PAR1': 'a Parquet file. kafkashark report reads the folder that kafkashark scan has written',
    rb'%PDF': 'a PDF document',
    rb'\x89PNG|\xff\xd8\xff|GIF8': 'an image',
    rb'\x7fELF': 'a program or a core dump',
    SEGMENT: 'probably a Kafka log segment. kafkashark log turns it into a capture',
    # A request's header with a client ID, perhaps after its size; or a response's size and a small correlation ID.
    rb'(\0...)?\0.\0[\0-\x1f].{4}\0[^\0][ -~]|(?!\0{4})\0[\0-\x0f]..\0\0': f'probably a Kafka message. {EXPLAIN}',
    # pcapng's magic has two line feeds. A terminal also puts the capturing program's messages before either format.
    rb'\r\n\r{2,3}\n.{4,5}(M<\+\x1a|\x1a\+<M)': BY_TERMINAL,
    rb'[ -~\r\n]{1,400}\r\n(\xd4\xc3\xb2\xa1|M<\xb2\xa1|\r\n\r\r\r\n.{4,5}M<\+\x1a)': BY_TERMINAL,
    # PowerShell's > decodes a program's output as text, and writes it as UTF-16.
    rb'\xff\xfe(.{8}\x02\0\0\0\x04\0|\r\0\n\0\r\0\n\0.{0,20}M\0<\0\+\0)': (
        f'a capture that a redirection has damaged by writing it as UTF-16 text. {HOW_TO_CAPTURE}, not with >'
    ),
}


class TextKind(enum.Enum):
    """A kind of text file. Its value has the words that follow "it is" in refusal()."""

    KEY_LOG = 'a TLS key log. Pass it with --keys'
    TCPDUMP = f'the text output of tcpdump, which lacks the packets. {HOW_TO_CAPTURE}'
    K12 = 'K12 text, which is only read if it has Ethernet frames'
    LFS_POINTER = 'a Git LFS pointer. Fetch the file with git lfs pull'
    WEB_PAGE = 'a web page'
    PLAIN = f'text. {HOW_TO_CAPTURE}'


TEXT_KINDS = {  # The first match counts.
    r'^[ \t]*(CLIENT_RANDOM|\w+_TRAFFIC_SECRET\w*) [0-9a-fA-F]{64} ': TextKind.KEY_LOG,
    r'^tcpdump: |\d\d:\d\d:\d\d\.\d+ .*(IP6? \S+ > |IP6? \(|ethertype )': TextKind.TCPDUMP,
    r'\A\+-{9}\+-{15}\+': TextKind.K12,
    r'\Aversion https://git-lfs': TextKind.LFS_POINTER,
    r'(?i)\A\s*<(!doctype html|html)': TextKind.WEB_PAGE,
}


def is_native(head: bytes) -> bool:
    """Return whether a file begins like pcap or pcapng."""
    return head[:MAGIC_SIZE] in PCAP_MAGICS or head[:MAGIC_SIZE] == PCAPNG_MAGIC


def is_segment(head: bytes) -> bool:
    """Return whether a file begins like a log segment of a broker."""
    return bool(re.match(SEGMENT, head, re.DOTALL))


def is_zip(head: bytes) -> bool:
    return head.startswith(ZIP_MAGICS)


def is_tar(head: bytes) -> bool:
    if head.startswith(b'ustar', USTAR_MAGIC_OFFSET):
        return True
    # The format of Unix V7 and the volume label of GNU tar have no magic. Parsing their header verifies its checksum.
    try:
        tarfile.TarInfo.frombuf(head[:HEAD_SIZE], 'ascii', 'replace')
    except tarfile.HeaderError:
        return False
    return True


def is_archive(head: bytes) -> bool:
    return not is_native(head) and (is_zip(head) or is_tar(head))


def content(source: Stream) -> tuple[Stream, bytes]:
    """Return the decompressed stream, and enough of its beginning to recognize it."""
    stream = decompressed(source)
    head = stream.head(MAGIC_SIZE)
    if is_native(head):  # A live capture in a pipe may take long to deliver more bytes.
        return stream, head
    return stream, stream.head(HEAD_SIZE)


def packet_headers(head: bytes, header_size: int) -> Iterator[tuple[int, int, bool]]:
    """Yield the seconds and nanoseconds of each packet of a pcap file, and whether its lengths are plausible."""
    order, unit = PCAP_MAGICS[head[:MAGIC_SIZE]]
    position = PCAP_FILE_HEADER_SIZE
    while position + header_size <= len(head):
        seconds, fraction, captured, length = struct.unpack_from(order + 'IIII', head, position)
        yield seconds, fraction * unit, 0 < captured <= length < MAX_PLAUSIBLE_LENGTH
        position += header_size + captured


def plausible_packets(head: bytes, header_size: int) -> int:
    """Count the first packets of a pcap file, assuming headers of this size. Return 0 if a header makes no sense."""
    times = []
    for seconds, _, has_plausible_lengths in itertools.islice(packet_headers(head, header_size), MAX_CHECKED_PACKETS):
        times.append(seconds)
        if not has_plausible_lengths or abs(seconds - times[0]) > MAX_PLAUSIBLE_SECONDS:
            return 0
    return len(times)


def packets_before_damage(head: bytes) -> int | None:
    """Count the packets of a pcap file before the first header that makes no sense. Return None if all make sense."""
    for count, (_, nanoseconds, has_plausible_lengths) in enumerate(packet_headers(head, PCAP_PACKET_HEADER_SIZE)):
        if not has_plausible_lengths or nanoseconds >= 10**9:
            return count
    return None


def check_line_feeds(head: bytes) -> None:
    """Raise CaptureError for a pcap file whose packets make more sense without the CR that precedes each LF."""
    if head[:MAGIC_SIZE] not in PCAP_MAGICS or not 0 < head.count(b'\r\n') == head.count(b'\n'):
        return
    as_given = packets_before_damage(head)
    if as_given is None:
        return
    as_restored = packets_before_damage(head.replace(b'\r\n', b'\n'))
    if as_restored is None or as_restored > as_given:
        raise CaptureError(f'the file is {BY_TERMINAL}')


def needs_seeking(head: bytes) -> bool:
    """Return whether Wireshark reads this format only from a file, and not from a pipe."""
    if head[:MAGIC_SIZE] not in PCAP_MAGICS:
        return head.startswith(NEEDS_SEEKING)
    if plausible_packets(head, PCAP_PACKET_HEADER_SIZE):
        return False
    # Two obsolete kinds of pcap have the usual magic, and differ only in the size of their packet headers.
    return any(plausible_packets(head, size) > 1 for size in OLD_HEADER_SIZES)


def decode(data: bytes | bytearray) -> str:
    """Decode text as UTF-8, or as UTF-16 if its byte order mark says so."""
    is_utf16 = data.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    return data.decode('utf-16' if is_utf16 else 'utf-8-sig', errors='replace')


def as_text(head: bytes) -> str | None:
    """Return the beginning of a file as text, or None if the file is binary."""
    text = decode(head[:MAX_TEXT_HEAD])
    if re.search(r'[\0-\x06\x0e-\x1a]', text):  # control characters that even a terminal's log does not have
        return None
    max_invalid = len(text) // 10 + 1  # The text may have another encoding, and its last character may be cut.
    if text.count('\ufffd') > max_invalid:
        return None
    return text


def describe_binary(head: bytes) -> str | None:
    """Return what a binary file that is no capture is, often with advice. Return None for an unknown kind."""
    if is_archive(head):
        return f'an archive in a pipe beside other inputs, or with an unusual name. {UNPACK}'
    for magic, kind in BINARY_KINDS.items():
        if re.match(magic, head, re.DOTALL):
            return kind
    return None


def text_kind(head: bytes) -> TextKind | None:
    """Return the kind of a text file. Return None for a binary file, even if it begins with text, as a PDF does."""
    text = as_text(head)
    if not text or describe_binary(head):
        return None
    for pattern, kind in TEXT_KINDS.items():
        if re.search(pattern, text, re.MULTILINE):
            return kind
    return TextKind.PLAIN


def refusal(head: bytes) -> str | None:
    """Return the error message for a file of a known kind that is no capture."""
    if kind := text_kind(head):
        return f'{NO_CAPTURE}: it is {kind.value}'
    if description := describe_binary(head):
        return f'{NO_CAPTURE}: it is {description}'
    return None
