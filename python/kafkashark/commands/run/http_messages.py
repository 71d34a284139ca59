"""Cuts the bytes of one side of a connection into the messages of HTTP/1 (RFC 9112).

The standard library parses the headers. It cannot read the body of a request, so the framing is done here.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import http.client
import io
import re
import zlib
from collections.abc import Iterator
from email.message import Message
from http import HTTPStatus
from typing import NamedTuple

from .byte_streams import ByteStream

REQUEST_START = re.compile(rb'[A-Z]+ (/|\* |http://)')
REQUEST_LINE = re.compile(r'([A-Z]+) ([!-~]+) HTTP/1\.[01]')
STATUS_LINE = re.compile(r'HTTP/1\.[01] ([0-9]{3})( .*)?')
CHUNK_LINE = re.compile(r'([0-9A-Fa-f]{1,16})[ \t]*(;.*)?')
EMPTY_LINE = re.compile('')
MAX_LINE = 1 << 16
MAX_BODY = 16 << 20  # KAFKA_MAX_REGISTRY_BODY of the plugin
PIECE_SIZE = 1 << 16
GZIP_OR_ZLIB = 32 + zlib.MAX_WBITS
# A Reader raises these for bytes that are invalid, incomplete or of another protocol. It cannot continue afterwards.
ERRORS = ValueError, http.client.HTTPException


class Content(NamedTuple):
    """What follows the first line of a message."""

    headers: Message
    body: bytes | None  # decompressed; None if it was not wanted, is too long, or cannot be decompressed
    time: int  # of its last byte


def decompressed(body: bytes, encoding: str) -> bytes | None:
    if not body or encoding == 'identity':
        return body
    if encoding not in ('gzip', 'x-gzip', 'deflate'):
        return None
    decompressor = zlib.decompressobj(GZIP_OR_ZLIB)
    try:
        plain = decompressor.decompress(body, MAX_BODY)
    except zlib.error:
        return None
    return plain if decompressor.eof else None


class Reader:
    def __init__(self, stream: ByteStream) -> None:
        self._stream = stream
        self._file = io.BufferedReader(stream)

    def has_more(self) -> bool:
        """Skip the empty lines that may precede a message, and return whether anything follows."""
        while self._file.peek(1).startswith((b'\r', b'\n')):
            self._file.read(1)
        return bool(self._file.peek(1))

    def request_line(self) -> tuple[str, str]:
        """Return the method and the target."""
        line = self._line(REQUEST_LINE)
        return line[1], line[2]

    def request_content(self, wants_body: bool) -> Content:
        headers = self._headers()
        return self._content(headers, self._body(headers, is_response=False), wants_body)

    def response(self, method: str, wants_body: bool) -> tuple[int, Content]:
        """Return the status and the content of the final response to a request with this method."""
        status = 0
        while status < HTTPStatus.OK:
            status = int(self._line(STATUS_LINE)[1])
            headers = self._headers()
            if status == HTTPStatus.SWITCHING_PROTOCOLS:
                raise ValueError('another protocol follows')
        if method == 'HEAD' or status in (HTTPStatus.NO_CONTENT, HTTPStatus.NOT_MODIFIED):
            return status, self._content(headers, iter([]), wants_body)
        return status, self._content(headers, self._body(headers, is_response=True), wants_body)

    def _line(self, pattern: re.Pattern[str]) -> re.Match[str]:
        line = self._file.readline(MAX_LINE).decode('latin-1')
        match = pattern.fullmatch(line.rstrip('\r\n'))
        if not match or not line.endswith('\n'):
            raise ValueError('invalid line')
        return match

    def _headers(self) -> Message:
        headers = http.client.parse_headers(self._file)
        if headers.get_content_maintype() != 'multipart' and headers.defects:  # A multipart body seems to be missing.
            raise ValueError('invalid header')
        return headers

    def _pieces(self, size: int) -> Iterator[bytes]:
        while size > 0:
            piece = self._file.read(min(size, PIECE_SIZE))
            if not piece:
                raise ValueError('incomplete body')
            size -= len(piece)
            yield piece

    def _body(self, headers: Message, is_response: bool) -> Iterator[bytes]:
        if 'Transfer-Encoding' in headers:
            if headers['Transfer-Encoding'].strip().lower() != 'chunked':
                raise ValueError('unknown transfer coding')
            while size := int(self._line(CHUNK_LINE)[1], 16):
                yield from self._pieces(size)
                self._line(EMPTY_LINE)
            self._headers()  # the trailers
        elif 'Content-Length' in headers:
            length, *others = {int(value) for value in headers.get_all('Content-Length', [])}
            if length < 0 or others:
                raise ValueError('invalid length')
            yield from self._pieces(length)
        elif is_response:  # The body ends with the connection.
            while piece := self._file.read(PIECE_SIZE):
                yield piece

    def _content(self, headers: Message, pieces: Iterator[bytes], wants_body: bool) -> Content:
        collected = bytearray()
        for piece in pieces:
            if wants_body and len(collected) <= MAX_BODY:
                collected += piece
        body = None
        if wants_body and len(collected) <= MAX_BODY:
            encoding = headers.get('Content-Encoding', 'identity').strip().lower()
            body = decompressed(bytes(collected), encoding)
        return Content(headers, body, self._stream.time_of(self._file.tell() - 1))
