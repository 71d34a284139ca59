"""The fields of Apache's schemas that hold secrets, by their names in JSON and by their filter names.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re

from . import connect_records, secret_apis

# The fields that are secret whatever their values. Each has its name in JSON, in lower case, and a pattern for the
# filter names of its secret parts.
CREDENTIALS = {
    'authbytes': r'sasl\.(password|scram\.(proof|signature)|oauthbearer\.token)',
    'hmac': r'token_hmac',
    'saltedpassword': r'.*scram_credential\w*\.salted_password',
    'storedkey': r'.*scram_credential\w*\.stored_key',
    'serverkey': r'.*scram_credential\w*\.server_key',
}
CREDENTIAL_FILTER = re.compile(rf'kafka\.({"|".join(CREDENTIALS.values())})')
# A SASL token is secret as a whole unless it is decoded. The extensions of SCRAM may be the rest of another token.
SASL_TOKEN_FILTER = re.compile(r'kafka\.(sasl\.token|sasl_authentication)')
SCRAM_EXTENSION_FILTER = 'kafka.sasl.scram.extension'
HARMLESS_SCRAM_EXTENSION = 'tokenauth=true'
# JSON has the content of an Envelope only as bytes, which may be any request or response.
FORWARDED = {'requestdata', 'responsedata'}

# Bytes that were not decoded are concealed in every message that can hold a secret, unless they are an address.
RAW_BYTES = {'data', 'unalignedrecords'}
RAW_BYTES_FILTERS = {'kafka.undecoded', 'kafka.tagged_field_data'}
# These have the bytes of records, in which only the secrets of Kafka Connect count.
RAW_RECORDS_FILTERS = {'kafka.records.data', 'kafka.record_batch.compressed', 'kafka.message.compressed'}
HARMLESS_BYTES_FILTER = re.compile(r'.*address')

# The name and the value of a setting
SETTING_NAMES = 'name', 'Name', 'key', 'Key'
SETTING_NAME_FILTER = re.compile(r'kafka\.(config_key|config_record\.name|streams_.*\.(key_value|\w+_config)\.key)')
SETTING_VALUE = 'value'
SETTING_VALUE_FILTER = re.compile(
    r'kafka\.(config_value|config_record\.value|streams_.*\.(key_value|\w+_config)\.value)'
)
# The fields and values with which a broker marks a setting as secret. The type 9 is PASSWORD.
SECRET_MARKS: dict[str, tuple[object, ...]] = {'isSensitive': (True,), 'configType': (9, 'PASSWORD')}
SECRET_MARK_FILTERS = {'kafka.config_sensitive': ('1', 'True'), 'kafka.config_data_type': ('9',)}

SENSITIVE = {*CREDENTIALS, *FORWARDED, *RAW_BYTES, SETTING_VALUE}  # all that are judged by their names, in any API

# Kafka's own schemas are named like OffsetCommitValue, and those of a registry have a namespace.
INTERNAL_SCHEMA = re.compile(r'([A-Za-z]*Group[A-Za-z]*|OffsetCommit|TransactionLog|MirrorCheckpoint)(Key|Value)')
# How the value of a ConfigRecord (type 4) or a UserScramCredentialRecord (type 11) begins, in hexadecimal
SECRET_METADATA = re.compile('01(04|0b)0[0-4]')
# How it begins within a batch, where a null key and the varint of the value's length precede it
SECRET_METADATA_RECORD = re.compile(rb'\x01[\x80-\xff]{0,2}[\x00-\x7f]\x01[\x04\x0b][\x00-\x04]')
# The fields of those two records in version 0, by the bytes before them: the sizes of numbers, and None for the
# strings and bytes, which have a compact length
SECRET_METADATA_LAYOUTS = {b'\1\4\0': [1, None, None, None], b'\1\x0b\0': [None, 1, None, None, None, 4]}
METADATA_FRAME_SIZE = 3
COMPACT_LENGTH = re.compile(rb'[\x80-\xff]{0,2}[\x00-\x7f]')


def fits_secret_metadata(value: bytes) -> bool:
    """Return whether the value of a record is a ConfigRecord or a UserScramCredentialRecord, up to its last byte."""
    layout = SECRET_METADATA_LAYOUTS.get(value[:METADATA_FRAME_SIZE])
    if not layout:
        return False
    position = METADATA_FRAME_SIZE
    for size in layout:
        if size:
            position += size
            continue
        varint = COMPACT_LENGTH.match(value, position)
        if not varint:
            return False
        length = sum((byte & 0x7F) << 7 * index for index, byte in enumerate(varint[0]))
        position = varint.end() + max(length - 1, 0)
    return value[position:] == b'\0'  # There are no tagged fields.


def has_swallowed_fields(text: str) -> bool:
    """Return whether a string of a malformed message has control characters, as the fields after it would bring."""
    return bool(re.search(r'[\x00-\x08\x0e-\x1f]', text))


def has_secret_bytes(data: bytes) -> bool:
    """Return whether bytes that were not decoded have a secret in a name, in a metadata record, or of Connect."""
    if SECRET_METADATA_RECORD.search(data):
        return True
    return secret_apis.has_secret_name(data.decode('latin-1')) or any(connect_records.spans_in_batch(data))
