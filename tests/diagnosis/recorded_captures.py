"""The recorded captures on which the diagnosis is tested.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import csv
import lzma
import pathlib

import kafkatest

FOLDER = pathlib.Path(kafkatest.ROOT, 'pcaps', 'incidents')
INCIDENTS = list(csv.DictReader((FOLDER / 'truth.tsv').read_text(encoding='utf-8').splitlines(), delimiter='\t'))
CAPTURES = {name: (path, kafkatest.options(name)) for name, path in kafkatest.captures().items()} | {
    incident['file']: (FOLDER / incident['file'], incident['options'].split()) for incident in INCIDENTS
}


def unpacked(path, folder):
    """Wireshark does not read xz, so such a capture is unpacked into the folder."""
    if path.suffix != '.xz':
        return path
    (folder / path.stem).write_bytes(lzma.decompress(path.read_bytes()))
    return folder / path.stem


def joined(options):
    """The replaying program takes each option as one word. It finds Kafka in TLS by itself, given the port."""
    words = [option + value for option, value in zip(options[::2], options[1::2], strict=True)]
    return [word.replace(',tls', ',kafka') for word in words if not word.startswith('-dtls.')]
