"""Reads consecutive files of a ring buffer as one capture, and maps the results back to the files.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import dataclasses
import posixpath
import re
import uuid
from collections.abc import Iterator
from typing import IO

import pyarrow
import pyarrow.compute as compute

from kafkashark import capture_file, merging

from . import captures, dissection, rows
from .captures import OPEN, Capture, Unusable
from .dissection import Json
from .output import TEMPORARY, Dataset

FRAMES_IN_TEXT = re.compile(r'(?<=\b[Ff]rame )\d+\b|(?<=\b[Ff]rames )\d+(?:(?:, | and | to )\d+)+\b')
STREAMS_IN_FILTER = re.compile(r'tcp\.stream (?:== \d+|in \{[\d, ]+\})')
NUMBER = re.compile(r'\d+')


@dataclasses.dataclass(frozen=True)
class Window:
    """The files, in the order of their packets. `ids` has the Part.id of each."""

    ids: tuple[str, ...]
    files: tuple[Capture, ...]
    options: tuple[str, ...]

    def halves(self) -> list['Window']:
        middle = len(self.ids) // 2
        return [Window(self.ids[one], self.files[one], self.options) for one in (slice(middle), slice(middle, None))]


@contextlib.contextmanager
def open_capture(url: str) -> Iterator[IO[bytes]]:
    """Also holds the file system, because that of an archive closes its files when it is collected."""
    filesystem, path = captures.locate(url)
    settings = {'block_size': 0} if 'http' in filesystem.protocol else {}  # not every web server accepts ranges
    with open(path, 'rb') if captures.is_local(filesystem) else filesystem.open(path, 'rb', **settings) as file:
        yield file


class Reading:
    """One window after tshark has read it."""

    def __init__(self, window: Window, merged: merging.MergedCapture, result: dissection.Dissection) -> None:
        self.merged, self.result = merged, result
        self.paths = {file.url: file.path for file in window.files}

    def locate(self, frame: int) -> tuple[str, int]:
        url, number = self.merged.locate(frame)
        return self.paths[url], number

    def text(self, text: str, file: str) -> str:
        """Replace the frame numbers in a text. Those of other files than the finding's get the file's name."""

        def frame(match: re.Match[str]) -> str:
            if not 1 <= int(match[0]) <= self.merged.frames:
                return match[0]
            path, number = self.locate(int(match[0]))
            return str(number) if path == file else f'{number} of {posixpath.basename(path)}'

        return FRAMES_IN_TEXT.sub(lambda match: NUMBER.sub(frame, match[0]), text)

    def client_endpoints(self) -> dict[int, tuple[str, int]]:
        """Return the client's address and port for the TCP streams that filters name, if they have exchanges."""
        terms = [term for one in self.result.findings for term in STREAMS_IN_FILTER.findall(one.get('filter') or '')]
        wanted = pyarrow.array({int(stream) for term in terms for stream in NUMBER.findall(term)}, pyarrow.int64())
        columns, found = ['stream', 'client', 'client_port'], {}
        for table in self.result.tables() if terms else ():
            named = table.select(columns).filter(compute.is_in(table['stream'], wanted))
            for row in named.group_by(columns, use_threads=False).aggregate([]).to_pylist():
                found[row['stream']] = row['client'], row['client_port']
        return found

    def findings(self) -> list[Json]:
        endpoints, found = self.client_endpoints(), []
        for one in self.result.findings:
            places = [self.locate(frame) for frame in one.get('frames') or () if 1 <= frame <= self.merged.frames]
            file = places[0][0] if places else next(reversed(self.paths.values()))
            frames = [frame for path, frame in places if path == file]
            changed = {key: self.text(one[key], file) for key in ('summary', 'evidence', 'advice') if one.get(key)}
            if one.get('filter'):
                changed['filter'] = portable_filter(one['filter'], endpoints, frames)
            locations = [{'file': path, 'frame': frame} for path, frame in places]
            found.append(one | changed | {'file': file, 'frames': frames, 'locations': locations})
        return found

    def outcomes(self) -> list[Json]:
        found = []
        for one in self.result.outcomes:
            is_located = 1 <= one.get('frame', 0) <= self.merged.frames
            file, frame = self.locate(one['frame']) if is_located else (next(iter(self.paths.values())), None)
            texts = {key: self.text(one[key], file) for key in ('text', 'harm') if one.get(key)}
            found.append(one | texts | {'file': file, 'frame': frame})
        return found

    def tables(self) -> dict[str, list[pyarrow.Table]]:
        """Return the rows by the file of their first message."""
        found: dict[str, list[pyarrow.Table]] = {path: [] for path in self.paths.values()}
        for table in self.result.tables():
            table = rows.add_files(table, '')
            for side in 'request', 'response':
                places = [self.locate(one) if one else (None, None) for one in table[f'{side}_frame'].to_pylist()]
                for index, column in enumerate((f'{side}_file', f'{side}_frame')):
                    table = rows.with_column(table, column, [place[index] for place in places])
            files = compute.coalesce(table['request_file'], table['response_file'])
            for file in files.unique().to_pylist():
                found[file].append(table.filter(compute.equal(files, file)))
        return found


def portable_filter(text: str, endpoints: dict[int, tuple[str, int]], frames: list[int]) -> str:
    """Each file numbers its TCP streams anew. Name them by their clients, or else select the finding's frames."""

    def clients(match: re.Match[str]) -> str:
        known = dict.fromkeys(endpoints[int(stream)] for stream in NUMBER.findall(match[0]))
        terms = [f'({"ipv6" if ":" in host else "ip"}.addr == {host} && tcp.port == {port})' for host, port in known]
        return f'({" || ".join(terms)})' if terms[1:] else terms[0]

    try:
        return STREAMS_IN_FILTER.sub(clients, text)
    except KeyError:
        return f'frame.number in {{{", ".join(map(str, frames))}}}' if frames else 'frame'


def read(window: Window, job: Json) -> Json:
    """The task for a window. Returns `findings` and `outcomes`. With TLS, `staged` names a table for each file."""
    dataset = Dataset(job['output'])
    with captures.reading():
        merged = merging.MergedCapture([merging.Part(file.url, open_capture) for file in window.files])
    with dissection.dissect(merged, dict(job, options=list(window.options))) as result:
        with captures.reading():
            if any(captures.at(file.url) != file for file in window.files):
                raise Unusable('a file has changed while it was read')
        for part in merged.parts:
            if part.error not in (None, capture_file.TRUNCATED):
                raise Unusable(part.error)
        reading, staged = Reading(window, merged, result), {}
        for path, tables in reading.tables().items() if result.is_decrypted else ():
            staged[path] = f'{OPEN}/{TEMPORARY}{uuid.uuid4().hex}'
            dataset.write(staged[path], tables, dict)
        return {'findings': reading.findings(), 'outcomes': reading.outcomes(), 'staged': staged}
