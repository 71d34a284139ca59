#!/usr/bin/env python3
"""Writes the first inputs for libFuzzer of a part by itself to files in FOLDER.

    parts.py PART FOLDER        schemas, jar, headers, gzip, snappy, lz4, zstd or zlib

SPDX-License-Identifier: GPL-2.0-or-later
"""
import glob
import io
import os
import sys
import zipfile
import zlib

sys.dont_write_bytecode = True
HERE = os.path.dirname(os.path.realpath(__file__))
sys.path[:0] = [os.path.join(HERE, '..', 'lib'), os.path.join(HERE, '..', '..', 'bench')]
import captures
import kafkarecords as k
import kafkatest

NAMES = 'names.json', 'aliases.json', 'glossary.json'
PLAIN = [b'', b'a', bytes(300), b''.join(k.record(n, b'key %d' % n, b'value' * n) for n in range(20))]
COMPRESSORS = {
    'gzip': [lambda octets: k.gzipped(octets) * 2],
    'snappy': [k.snappy, k.xerial, lambda octets: k.xerial(octets, '<', '<'), lambda octets: k.xerial(octets) * 2],
    'lz4': [k.lz4, lambda octets: k.lz4(octets, 0x1a), lambda octets: k.lz4(octets) * 2],
    'zstd': [k.zstd, lambda octets: k.zstd(octets) * 2],
    'zlib': [],
}


def compressed(codec):
    """As the libraries do it, and in ways that no library does."""
    library = captures.COMPRESSORS.get(codec, zlib.compress)
    return [compress(plain) for compress in [library] + COMPRESSORS[codec] for plain in PLAIN]


def read(path):
    if not os.path.exists(path):
        return b''
    with open(path, 'rb') as file:
        return file.read()


def schemas():
    """The folders of schemas with which the generator is tested."""
    for folder in sorted(glob.glob(os.path.join(HERE, '..', 'generator', '*', '*', 'schemas'))):
        files = [os.path.join(folder, name) for name in NAMES] + sorted(glob.glob(os.path.join(folder, '*', '*.json')))
        yield b'\0'.join(map(read, files))


def jars():
    schema = (b'{ "apiKey": 18, "type": "request", "name": "ARequest", "validVersions": "0", "flexibleVersions": "none",'
              b' "fields": [{ "name": "A", "type": "int8", "versions": "0+" }] }')
    for method in zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED:
        for name, text in (('kafka/kafka-version.properties', b'version=4.0.0\n'),
                           ('META-INF/MANIFEST.MF', b'Implementation-Version: 4.0.0\n')):
            made = io.BytesIO()
            with zipfile.ZipFile(made, 'w', method) as jar:
                jar.writestr(name, text)
                jar.writestr('common/message/ARequest.json', schema)
            yield made.getvalue()


def headers():
    """A segment in Ethernet and IPv4, after the prefix that headers.c expects."""
    capture = kafkatest.Capture()
    capture.add(True, (50000, 9092), 1, 1, capture.ACK, b'payload')
    return [bytes(3) + frame for frame in capture.frames]


def main():
    part, folder = sys.argv[1:]
    os.makedirs(folder, exist_ok=True)
    inputs = compressed(part) if part in COMPRESSORS else {'schemas': schemas, 'jar': jars, 'headers': headers}[part]()
    for number, octets in enumerate(inputs):
        with open(os.path.join(folder, 'first-%03d' % number), 'wb') as file:
            file.write(octets)


if __name__ == '__main__':
    main()
