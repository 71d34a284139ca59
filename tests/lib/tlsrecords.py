"""Builds the records of a TLS session from a seed. tlstraffic.py puts them into a capture.

The ciphers are OpenSSL's, which Python itself needs, and the keys are derived here. The plugin uses Libgcrypt, so
the two share no code.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import ctypes
import ctypes.util
import functools
import hashlib
import hmac
import random
import struct
from ctypes import byref, c_char_p, c_int, c_void_p
from typing import NamedTuple

CHANGE_CIPHER_SPEC, ALERT, HANDSHAKE, APPLICATION_DATA = 20, 21, 22, 23
CLIENT_HELLO, SERVER_HELLO, NEW_SESSION_TICKET, ENCRYPTED_EXTENSIONS = 1, 2, 4, 8
SERVER_HELLO_DONE, CLIENT_KEY_EXCHANGE, FINISHED, KEY_UPDATE = 14, 16, 20, 24
SERVER_NAME, ALPN, SUPPORTED_VERSIONS, KEY_SHARE = 0, 16, 43, 51
X25519 = b'\0\x1d'
MAX_CONTENT = 16384
TAG_SIZE = 16
EVP_CTRL_AEAD_GET_TAG = 0x10


class Suite(NamedTuple):
    code: int
    is_tls13: bool
    cipher: str  # OpenSSL's name
    key_size: int
    digest: str

    @property
    def secret_size(self) -> int:
        return hashlib.new(self.digest).digest_size if self.is_tls13 else 48

    @property
    def has_explicit_nonce(self) -> bool:
        return not self.is_tls13 and self.cipher.endswith('gcm')


TLS13_AES128 = Suite(0x1301, True, 'aes-128-gcm', 16, 'sha256')
TLS13_AES256 = Suite(0x1302, True, 'aes-256-gcm', 32, 'sha384')
TLS13_CHACHA20 = Suite(0x1303, True, 'chacha20-poly1305', 32, 'sha256')
TLS12_AES128 = Suite(0xC02F, False, 'aes-128-gcm', 16, 'sha256')
TLS12_AES256 = Suite(0xC030, False, 'aes-256-gcm', 32, 'sha384')
TLS12_CHACHA20 = Suite(0xCCA8, False, 'chacha20-poly1305', 32, 'sha256')
SUITES = {
    'tls13-aes128': TLS13_AES128,
    'tls13-aes256': TLS13_AES256,
    'tls13-chacha20': TLS13_CHACHA20,
    'tls12-aes128': TLS12_AES128,
    'tls12-aes256': TLS12_AES256,
    'tls12-chacha20': TLS12_CHACHA20,
}


@functools.cache
def libcrypto() -> ctypes.CDLL:
    library = ctypes.CDLL(ctypes.util.find_library('crypto') or 'libcrypto.so.3')
    library.EVP_CIPHER_CTX_new.restype = c_void_p
    library.EVP_CIPHER_CTX_free.argtypes = [c_void_p]
    library.EVP_get_cipherbyname.restype = c_void_p
    library.EVP_EncryptInit_ex.argtypes = [c_void_p, c_void_p, c_void_p, c_char_p, c_char_p]
    library.EVP_EncryptUpdate.argtypes = [c_void_p, c_void_p, c_void_p, c_char_p, c_int]
    library.EVP_EncryptFinal_ex.argtypes = [c_void_p, c_void_p, c_void_p]
    library.EVP_CIPHER_CTX_ctrl.argtypes = [c_void_p, c_int, c_int, c_void_p]
    return library


def encrypt(cipher: str, key: bytes, nonce: bytes, associated: bytes, plaintext: bytes) -> bytes:
    """Return the ciphertext and its tag."""
    library = libcrypto()
    context = library.EVP_CIPHER_CTX_new()
    ciphertext = ctypes.create_string_buffer(len(plaintext))
    tag = ctypes.create_string_buffer(TAG_SIZE)
    size = c_int()
    results = [
        library.EVP_EncryptInit_ex(context, library.EVP_get_cipherbyname(cipher.encode()), None, key, nonce),
        library.EVP_EncryptUpdate(context, None, byref(size), associated, len(associated)),
        library.EVP_EncryptUpdate(context, ciphertext, byref(size), plaintext, len(plaintext)),
        library.EVP_EncryptFinal_ex(context, tag, byref(size)),
        library.EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_AEAD_GET_TAG, TAG_SIZE, tag),
    ]
    library.EVP_CIPHER_CTX_free(context)
    if set(results) != {1}:
        raise RuntimeError(f'OpenSSL cannot encrypt with {cipher}')
    return ciphertext.raw + tag.raw


def vector(length_size: int, content: bytes) -> bytes:
    return len(content).to_bytes(length_size, 'big') + content


def record_header(kind: int, size: int) -> bytes:
    return struct.pack('>BHH', kind, 0x0303, size)


def plain_record(kind: int, content: bytes) -> bytes:
    return record_header(kind, len(content)) + content


def handshake_message(kind: int, body: bytes) -> bytes:
    return bytes([kind]) + vector(3, body)


def extension(kind: int, body: bytes) -> bytes:
    return struct.pack('>H', kind) + vector(2, body)


def expand_label(digest: str, secret: bytes, label: bytes, size: int) -> bytes:
    """HKDF-Expand-Label of RFC 8446, section 7.1, for at most one block and without a context."""
    info = struct.pack('>H', size) + vector(1, b'tls13 ' + label) + vector(1, b'')
    return hmac.digest(secret, info + b'\1', digest)[:size]


def prf(digest: str, secret: bytes, seed: bytes, size: int) -> bytes:
    """The pseudorandom function of RFC 5246, section 5. `seed` begins with the label."""
    result = b''
    link = seed
    while len(result) < size:
        link = hmac.digest(secret, link, digest)
        result += hmac.digest(secret, link + seed, digest)
    return result[:size]


class Writer:
    """Encrypts the records of one direction. `number` is that of the next record, and may be set."""

    def __init__(self, suite: Suite, key: bytes, iv: bytes) -> None:
        self.suite = suite
        self.key = key
        self.iv = iv
        self.number = 0

    def nonce(self) -> bytes:
        return (int.from_bytes(self.iv.ljust(12, b'\0'), 'big') ^ self.number).to_bytes(12, 'big')

    def record(self, content: bytes, kind: int = APPLICATION_DATA) -> bytes:
        nonce = self.nonce()
        associated = struct.pack('>Q', self.number) + record_header(kind, len(content))
        body = encrypt(self.suite.cipher, self.key, nonce, associated, content)
        self.number += 1
        if self.suite.has_explicit_nonce:
            body = nonce[4:] + body
        return plain_record(kind, body)


class Tls13Writer(Writer):
    def __init__(self, suite: Suite, secret: bytes, padding: int) -> None:
        self.suite = suite
        self.padding = padding
        self.use_secret(secret)

    def use_secret(self, secret: bytes) -> None:
        self.secret = secret
        self.key = expand_label(self.suite.digest, secret, b'key', self.suite.key_size)
        self.iv = expand_label(self.suite.digest, secret, b'iv', 12)
        self.number = 0

    def next_generation(self) -> None:
        self.use_secret(expand_label(self.suite.digest, self.secret, b'traffic upd', len(self.secret)))

    def record(self, content: bytes, kind: int = APPLICATION_DATA) -> bytes:
        padding = min(self.padding, MAX_CONTENT - len(content))
        plaintext = content + bytes([kind]) + bytes(padding)
        header = record_header(APPLICATION_DATA, len(plaintext) + TAG_SIZE)
        body = encrypt(self.suite.cipher, self.key, self.nonce(), header, plaintext)
        self.number += 1
        return header + body


class Secrets:
    """What a key log has about a session."""

    def __init__(self, suite: Suite, numbers: random.Random) -> None:
        self.client_random = numbers.randbytes(32)
        labels = ['CLIENT_RANDOM']
        if suite.is_tls13:
            labels = ['CLIENT_HANDSHAKE_TRAFFIC_SECRET', 'SERVER_HANDSHAKE_TRAFFIC_SECRET']
            labels += ['CLIENT_TRAFFIC_SECRET_0', 'SERVER_TRAFFIC_SECRET_0']
        self.by_label = {label: numbers.randbytes(suite.secret_size) for label in labels}

    def key_log(self) -> str:
        name = self.client_random.hex()
        return ''.join(f'{label} {name} {secret.hex()}\n' for label, secret in self.by_label.items())


class Session:
    """Both ends of a session. `writers` is indexed by whether the client sends.

    `padding` is the number of zeros in each record of TLS 1.3; Java sends 16. The handshake has what is needed for
    decryption. It lacks a certificate, and its key shares and Finished messages are random bytes.
    """

    def __init__(self, suite: Suite, numbers: random.Random, padding: int = 0) -> None:
        self.suite = suite
        self.numbers = numbers
        self.padding = padding
        self.secrets = Secrets(suite, numbers)
        self.server_random = numbers.randbytes(32)
        self.session_id = numbers.randbytes(32)
        self.writers = self.tls13_writers('TRAFFIC_SECRET_0') if suite.is_tls13 else self.tls12_writers()

    def tls13_writers(self, label: str) -> dict[bool, Writer]:
        return {
            True: Tls13Writer(self.suite, self.secrets.by_label[f'CLIENT_{label}'], self.padding),
            False: Tls13Writer(self.suite, self.secrets.by_label[f'SERVER_{label}'], self.padding),
        }

    def tls12_writers(self) -> dict[bool, Writer]:
        key_size = self.suite.key_size
        iv_size = 4 if self.suite.has_explicit_nonce else 12
        seed = b'key expansion' + self.server_random + self.secrets.client_random
        block = prf(self.suite.digest, self.secrets.by_label['CLIENT_RANDOM'], seed, 2 * (key_size + iv_size))
        keys, ivs = block[: 2 * key_size], block[2 * key_size :]
        return {
            True: Writer(self.suite, keys[:key_size], ivs[:iv_size]),
            False: Writer(self.suite, keys[key_size:], ivs[iv_size:]),
        }

    def client_hello(self, server_name: str, alpn: tuple[str, ...]) -> bytes:
        extensions = extension(SERVER_NAME, vector(2, b'\0' + vector(2, server_name.encode())))
        if alpn:
            extensions += extension(ALPN, vector(2, b''.join(vector(1, name.encode()) for name in alpn)))
        if self.suite.is_tls13:
            extensions += extension(SUPPORTED_VERSIONS, vector(1, b'\3\4'))
            extensions += extension(KEY_SHARE, vector(2, X25519 + vector(2, self.numbers.randbytes(32))))
        body = b'\3\3' + self.secrets.client_random + vector(1, self.session_id if self.suite.is_tls13 else b'')
        body += vector(2, struct.pack('>H', self.suite.code)) + vector(1, b'\0') + vector(2, extensions)
        return plain_record(HANDSHAKE, handshake_message(CLIENT_HELLO, body))

    def server_hello(self) -> bytes:
        body = b'\3\3' + self.server_random + vector(1, self.session_id) + struct.pack('>HB', self.suite.code, 0)
        if self.suite.is_tls13:
            share = extension(KEY_SHARE, X25519 + vector(2, self.numbers.randbytes(32)))
            body += vector(2, extension(SUPPORTED_VERSIONS, b'\3\4') + share)
        return plain_record(HANDSHAKE, handshake_message(SERVER_HELLO, body))

    def finished(self, writer: Writer) -> bytes:
        size = self.suite.secret_size if self.suite.is_tls13 else 12
        return writer.record(handshake_message(FINISHED, self.numbers.randbytes(size)), HANDSHAKE)

    def handshake(self, server_name: str = 'broker.example', alpn: tuple[str, ...] = ()) -> list[tuple[bool, bytes]]:
        """Return the flights, each after whether the client sends it. `alpn` is offered, and never accepted."""
        hello = self.client_hello(server_name, alpn)
        change = plain_record(CHANGE_CIPHER_SPEC, b'\1')
        if self.suite.is_tls13:
            writers = self.tls13_writers('HANDSHAKE_TRAFFIC_SECRET')
            extensions = writers[False].record(handshake_message(ENCRYPTED_EXTENSIONS, vector(2, b'')), HANDSHAKE)
            return [
                (True, hello),
                (False, self.server_hello() + change + extensions + self.finished(writers[False])),
                (True, change + self.finished(writers[True])),
            ]
        done = plain_record(HANDSHAKE, handshake_message(SERVER_HELLO_DONE, b''))
        share = plain_record(HANDSHAKE, handshake_message(CLIENT_KEY_EXCHANGE, vector(1, self.numbers.randbytes(32))))
        return [
            (True, hello),
            (False, self.server_hello() + done),
            (True, share + change + self.finished(self.writers[True])),
            (False, change + self.finished(self.writers[False])),
        ]

    def records(self, from_client: bool, octets: bytes, size: int = MAX_CONTENT) -> list[bytes]:
        """Return application data in records that have up to `size` bytes of it."""
        writer = self.writers[from_client]
        return [writer.record(octets[at : at + size]) for at in range(0, len(octets), size)]

    def next_generation(self, from_client: bool) -> None:
        writer = self.writers[from_client]
        if not isinstance(writer, Tls13Writer):
            raise ValueError('only TLS 1.3 updates its keys')
        writer.next_generation()

    def key_update(self, from_client: bool, asks_peer: bool = False) -> bytes:
        record = self.writers[from_client].record(handshake_message(KEY_UPDATE, bytes([asks_peer])), HANDSHAKE)
        self.next_generation(from_client)
        return record

    def ticket(self) -> bytes:
        """Return the server's record with a session ticket of TLS 1.3."""
        body = struct.pack('>I', 86400) + self.numbers.randbytes(4) + vector(1, b'\1')
        body += vector(2, self.numbers.randbytes(96)) + vector(2, b'')
        return self.writers[False].record(handshake_message(NEW_SESSION_TICKET, body), HANDSHAKE)

    def close_notify(self, from_client: bool) -> bytes:
        return self.writers[from_client].record(b'\1\0', ALERT)
