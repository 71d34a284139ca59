"""Recognizes the batches of KRaft's metadata log. Without their topic, the plugin cannot decode their records.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re

VARINT = rb'[\x80-\xff]{0,9}[\0-\x7f]'
# A batch up to the key of its first record. The %s is replaced with the pattern of the low byte of its attributes.
BEFORE_KEY = rb'(?s).{16}\x02.{4}\0%s.{38}' + VARINT + rb'\0' + 2 * VARINT
# A control record whose key has the version 0, and a type from LEADER_CHANGE (2) to KRAFT_VOTERS (6). Other logs have
# only the types 0 and 1, which end transactions. log/metadata_log.c has the same rule.
QUORUM_RECORD = re.compile(BEFORE_KEY % rb'\x20' + rb'\x08\0\0\0[\2-\6]')
# A record without a key, whose value begins with the frame version 1, a record type and a version (KIP-631)
FRAMED_RECORD = re.compile(BEFORE_KEY % rb'\0' + rb'\x01' + VARINT + rb'\x01[\0-\x3f][\0-\x0f]')


def is_proof(batch: bytes) -> bool:
    """Return whether a batch has a control record that no other log has."""
    return bool(QUORUM_RECORD.match(batch))


def resembles(batch: bytes) -> bool:
    """Return whether a batch begins like one of the metadata log. That of an application may do so too."""
    return bool(FRAMED_RECORD.match(batch))
