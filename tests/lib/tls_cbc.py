"""Adds to tlstraffic a connection with a CBC suite, which only Wireshark decrypts.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import ctypes
import hmac
import struct

import tlsrecords
from tlstraffic import TlsClient, TlsTraffic

SUITE = tlsrecords.Suite(0xC013, False, 'aes-128-cbc', 16, 'sha256')  # TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA
MAC_SIZE = 20
BLOCK_SIZE = 16


def encrypt(key: bytes, iv: bytes, blocks: bytes) -> bytes:
    library = tlsrecords.libcrypto()
    context = library.EVP_CIPHER_CTX_new()
    ciphertext = ctypes.create_string_buffer(len(blocks) + BLOCK_SIZE)
    size = ctypes.c_int()
    library.EVP_EncryptInit_ex(context, library.EVP_get_cipherbyname(SUITE.cipher.encode()), None, key, iv)
    library.EVP_EncryptUpdate(context, ciphertext, ctypes.byref(size), blocks, len(blocks))
    library.EVP_CIPHER_CTX_free(context)
    assert size.value == len(blocks)
    return ciphertext.raw[: size.value]


class Writer(tlsrecords.Writer):
    """RFC 5246, section 6.2.3.2."""

    def __init__(self, key: bytes, mac_key: bytes) -> None:
        super().__init__(SUITE, key, iv=b'')
        self.mac_key = mac_key

    def record(self, content: bytes, kind: int = tlsrecords.APPLICATION_DATA) -> bytes:
        header = struct.pack('>Q', self.number) + tlsrecords.record_header(kind, len(content))
        self.number += 1
        mac = hmac.digest(self.mac_key, header + content, 'sha1')
        padding = BLOCK_SIZE - 1 - (len(content) + MAC_SIZE) % BLOCK_SIZE
        iv = hmac.digest(self.key, header, 'sha1')[:BLOCK_SIZE]
        return tlsrecords.plain_record(
            kind, iv + encrypt(self.key, iv, content + mac + bytes([padding] * (padding + 1)))
        )


def connect_cbc(net: TlsTraffic) -> TlsClient:
    """Open a connection, and make its handshake."""
    client = net.connect_tls(SUITE, handshake=False)
    session = client.session
    seed = b'key expansion' + session.server_random + session.secrets.client_random
    size = SUITE.key_size
    block = tlsrecords.prf(SUITE.digest, session.secrets.by_label['CLIENT_RANDOM'], seed, 2 * (MAC_SIZE + size))
    mac_keys, keys = block[: 2 * MAC_SIZE], block[2 * MAC_SIZE :]
    session.writers = {True: Writer(keys[:size], mac_keys[:MAC_SIZE]), False: Writer(keys[size:], mac_keys[MAC_SIZE:])}
    return client.shake_hands()
