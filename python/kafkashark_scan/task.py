"""The task of a scan: one capture becomes one Parquet file.

SPDX-License-Identifier: GPL-2.0-or-later
"""
import pathlib

import pyarrow
import pyarrow.compute as compute

from kafkashark.capture import recordings
from kafkashark.tshark import omissions

from . import (captures, copies, dissection, findings, frames, options, outcomes, parts, ports, rows, stamps, topics,
               tshark, unread_tls)
from .captures import OPEN, Fatal, Unusable
from .drafts import Draft
from .output import Dataset


def missed(path: str, capture: dissection.Json) -> list[str]:
    """Return the warnings about a capture that the closing lines cannot derive from its findings."""
    found = []
    if capture['oversized']:
        found.append(omissions.of_kind(omissions.Kind.OVERSIZED, capture['oversized']))
    if capture['unread']:
        found.append(omissions.of_kind(omissions.Kind.VERSIONS, capture['unread'], capture['first_unread']))
    if capture['skipped']:
        found.append(omissions.of_kind(omissions.Kind.SKIPPED, capture['skipped']))
    if not capture['incomplete_recording'] and recordings.has_tag(path, recordings.INCOMPLETE_TAG):
        found.append(omissions.INCOMPLETE_RECORDING)        # Up to release 0.11.0, its packets had no mark.
    return [omission.sentence for omission in found]


class Task:
    """The scan of one capture."""

    def __init__(self, capture, job):
        self.capture = capture
        self.user_options = options.stored(job['options'])
        self.job = dict(job, options=ports.options(job, capture.ring))
        self.dataset = Draft(job['output'])
        self.name = '%s.parquet' % capture.key
        self.topics = topics.Topics()
        self.ports = set()
        self.warnings = []
        self.text = None

    def tables(self, result, local):
        """The rows for the dataset. Those that another file of the ring buffer may complete are held back."""
        cuts = result.cuts if self.capture.ring else []
        ranges = frames.merge(one for cut in cuts for one in cut['frames'])
        kept = pyarrow.array(frames.expand(ranges), pyarrow.int64())
        held = [rows.from_dictionaries(dict(cut, unpaired=rows.CUT, request_frame=cut['frames'][0][0],
                                            response_frame=cut['frames'][-1][1]) for cut in cuts)]
        for table in result.tables():
            table = self.topics.learn(rows.add_files(table, self.capture.path))
            if self.capture.ring:
                self.ports |= ports.of_brokers(table)
                is_kept = compute.is_in(compute.coalesce(table['request_frame'], table['response_frame']), kept)
                is_open = compute.and_(rows.is_partial(table), is_kept)
                held.append(table.filter(is_open))
                table = table.filter(compute.invert(is_open))
            yield table
        if ranges:
            name = parts.boundary_file(self.capture.path, self.capture.version, ranges)
            with Dataset(self.job['scratch']).create(name) as target:
                frames.extract(local, ranges, target)
                self.check_unchanged()
        if self.capture.ring:
            self.dataset.write('%s/%s' % (OPEN, self.name), [pyarrow.concat_tables(held)], lambda: {
                'path': self.capture.path, 'ring': self.capture.ring, 'version': self.capture.version,
                'place': [result.capture['begin_ns'], self.capture.number], 'ranges': ranges,
                'user_options': self.user_options})
        findings.write(self.dataset, self.capture.key, self.capture.path, result.findings)
        outcomes.write_capture(self.dataset, self.name, self.origin(result), result.outcomes)

    def origin(self, result):
        return {'path': self.capture.path, 'size': self.capture.size, 'version': self.capture.version,
                'options': options.stored(self.job['options']), 'ports': sorted(self.ports),
                'keys': stamps.stored(self.job['keys'], result.transport.has_encrypted),
                'ring': self.capture.ring, 'begin': result.capture['begin_ns'], 'end': result.capture['end_ns'],
                'warnings': self.warnings, 'text': self.text,
                **unread_tls.described(result.transport, self.job['options'], bool(self.capture.ring)),
                'left_connections': result.transport.left, **self.topics.described()}

    def check_unchanged(self) -> None:
        with captures.reading():
            now = captures.at(self.capture.url)
        if now != self.capture:
            raise Unusable('the file has changed while it was read: scan it again when it is closed')

    def run(self):
        if self.capture.size == 0:
            self.check_unchanged()              # it may be a link to nothing
            raise Unusable(captures.NO_PIPES if pathlib.Path(self.capture.path).is_fifo() else 'the file is empty')
        options.keys(self.job['options'])       # are they here, too?
        unfounded = set()
        with (copies.local_copy(self.capture, self.warnings.append, self.job.get('kind'), unfounded) as local,
              dissection.dissect(local, self.job) as result):
            self.check_unchanged()
            result.findings = [one for one in result.findings if one['cause'] not in unfounded]
            self.warnings = list(dict.fromkeys(self.warnings + result.warnings + missed(local, result.capture)))
            self.text = captures.digest_of_text(self.capture, self.capture.size)
            self.dataset.write(self.name, self.tables(result, local), lambda: self.origin(result))


def scan(capture: captures.Capture, job: dict) -> dict:
    task = Task(capture, job)
    with task.dataset.discarded_on_failure():
        task.run()
    return {'files': task.dataset.files, 'warnings': task.warnings}


def run(capture, job, function=scan):
    """
    Scans a capture, or calls another `function`. Returns its result, or `error` and whether more `memory` might help,
    or whether it is `fatal` for the scan.
    """
    try:
        return function(capture, job)
    except tshark.Killed as error:
        return {'error': str(error), 'memory': True}
    except Fatal as error:
        return {'error': str(error), 'fatal': True}
    except (Unusable, OSError, pyarrow.ArrowException) as error:
        return {'error': captures.reason(error)}
