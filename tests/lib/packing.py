"""Builds archives, and seeded folders of captures that are packed, copied and damaged in many ways.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import bz2
import gzip
import io
import lzma
import random
import tarfile
import warnings
import zipfile
from pathlib import Path
from typing import NamedTuple

from kafkarecords import lz4, zstd
from kafkatraffic import Traffic

Files = list[tuple[str, bytes]]

COMPRESSIONS = {'': bytes, '.gz': gzip.compress, '.bz2': bz2.compress, '.xz': lzma.compress, '.zst': zstd, '.lz4': lz4}
ZIP_METHODS = [zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED, zipfile.ZIP_BZIP2, zipfile.ZIP_LZMA]
LONG_PATH = 'var/lib/kubelet/pods/' + 'volumes/kubernetes.io~empty-dir/' * 6


def capture(folder: Path, clients: list[str], start: int = 0) -> bytes:
    """Return a capture with one exchange for each client. It begins like that of the first clients alone."""
    traffic = Traffic()
    traffic.pause(1000 * start)
    traffic.CLIENT = bytes((10, 1, start // 256, start % 256))
    for client in clients:
        # Each has its own broker, so that two captures that differ here do not look like retransmissions.
        traffic.connect(client, broker=f'10.0.0.{ord(client[-1])}').heartbeat()
    traffic.write(path := folder / 'built')
    content = path.read_bytes()
    path.unlink()
    return content


def zipped(files: Files, method: int = zipfile.ZIP_DEFLATED) -> bytes:
    with warnings.catch_warnings(action='ignore'), zipfile.ZipFile(output := io.BytesIO(), 'w') as archive:
        for name, content in files:  # a name may be repeated
            archive.writestr(zipfile.ZipInfo(name), content, method)
    return output.getvalue()


def tarred(files: Files, kind: int = tarfile.PAX_FORMAT) -> bytes:
    with tarfile.open(fileobj=(output := io.BytesIO()), mode='w', format=kind) as archive:
        for name, content in files:
            entry = tarfile.TarInfo(name)
            entry.size = len(content)
            archive.addfile(entry, io.BytesIO(content))
    return output.getvalue()


class File(NamedTuple):
    name: str
    content: bytes
    clients: frozenset[str]  # whose packets it holds
    excused: frozenset[str] = frozenset()  # those of them who may be missing, because a file is damaged


class Generator:
    """Only packed files are damaged, because a plain capture cannot show that it has lost packets."""

    def __init__(self, seed: int, folder: Path) -> None:
        self._random = random.Random(seed)
        self._folder = folder
        self._count = 0

    def _damaged(self, file: File) -> File:
        """Cut a file short, or change a byte if a checksum covers it."""
        if self._random.random() > 0.2:
            return file
        position = self._random.randrange(8, len(file.content.rstrip(b'\0')))
        content = file.content[:position]
        if file.name.endswith(('.gz', '.bz2', '.xz')) and self._random.random() < 0.5:
            content += bytes([file.content[position] ^ 0x55]) + file.content[position + 1 :]
        return file._replace(content=content, excused=file.clients)

    def _compressed(self, file: File) -> File:
        suffix = self._random.choice(['', *COMPRESSIONS])
        content = COMPRESSIONS[suffix](file.content)
        if suffix == '.gz':
            content = content[:4] + bytes(4) + content[8:]  # the time of day
        file = file._replace(name=file.name + suffix, content=content)
        return self._damaged(file) if suffix else file

    def _captures(self) -> list[File]:
        """Return a capture, and perhaps a copy, a fragment, and a file that begins like it and then differs."""
        self._count += 1
        first, second, other = (f'client-{self._count}-{letter}' for letter in 'abc')
        name = self._random.choice(['kafka.pcap', f'k.pcap{self._count}', f'host{self._count}.pcap'])
        whole, fragment, branch = (
            File(name, capture(self._folder, clients, self._count), frozenset(clients))
            for clients in ([first, second], [first], [first, other])
        )
        torn = fragment._replace(content=whole.content[: len(fragment.content) + self._random.randrange(60)])
        files = [whole, *self._random.sample([whole, fragment, torn, branch], self._random.randrange(3))]
        return list(map(self._compressed, files))

    def _archive(self, files: list[File]) -> File:
        self._count += 1
        folders = ['', 'ring/', *(f'host-{letter}/{LONG_PATH}' for letter in 'abc')]
        members = [(self._random.choice(folders) + file.name, file.content) for file in files]
        members += [('server.log', b'INFO started\n'), ('heap.bin', self._random.randbytes(1024))]
        self._random.shuffle(members)
        clients = frozenset().union(*(file.clients for file in files))
        excused = frozenset().union(*(file.excused for file in files))
        stem = self._random.choice([f'bundle{self._count}', f'old{self._count}.pcap'])
        if self._random.random() < 0.5:
            content = zipped(members, self._random.choice(ZIP_METHODS))
            return self._damaged(File(f'{stem}.zip', content, clients, excused))
        content = tarred(members, self._random.choice([tarfile.GNU_FORMAT, tarfile.PAX_FORMAT]))
        return self._compressed(self._damaged(File(f'{stem}.tar', content, clients, excused)))

    def write(self) -> list[File]:
        """Fill the folder, and return its files."""
        files = [file for _ in range(5) for file in self._captures()]
        for _ in range(self._random.randrange(5)):  # an archive may take earlier ones
            self._random.shuffle(files)
            count = self._random.randint(1, 4)
            files[:count] = [self._archive(files[:count])]
        found: dict[str, File] = {}
        for number, file in enumerate(files):
            name = f'{number}-{file.name}' if file.name in found else file.name
            found[name] = file._replace(name=name)
            (self._folder / name).write_bytes(file.content)
        return list(found.values())


def lost(files: list[File], output: str, errors: str) -> list[tuple[str, str]]:
    """Return each file and client that is not in the output, although no message names the file as faulty."""
    faults = [line for line in errors.splitlines() if 'is a copy of' not in line]
    return [
        (file.name, client)
        for file in files
        for client in sorted(file.clients)
        if client not in output
        and not any(
            (client in file.excused or 'levels deep' in line) and (f'/{file.name}:' in line or f'/{file.name}!' in line)
            for line in faults
        )
    ]
