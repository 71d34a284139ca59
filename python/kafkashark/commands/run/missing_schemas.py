"""Finds out whether recorded keys or values stay undecoded for lack of a schema.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import tempfile
from collections.abc import Iterator

from kafkashark.base.program import Failure

from .heads import rows
from .recording import Recording
from .registry_packets import SelectedCapture
from .selection import Selection
from .sockets import Step

SAMPLE_SIZE = 2 << 20  # bytes of each connection, which hold a first batch of the largest usual size
# The name of an unknown schema is empty. So is that of a JSON Schema without a title, but its data is decoded.
FILTER = 'kafka.registry.schema == "" && kafka.registry.data'


class Sample(SelectedCapture):
    def _steps(self) -> Iterator[Step]:
        bytes_left = dict.fromkeys(self._connections, SAMPLE_SIZE)
        for step in super()._steps():
            if bytes_left[step.connection] > 0:
                bytes_left[step.connection] -= step.size
                yield step


def has_undecoded_values(recording: Recording, selection: Selection) -> bool:
    """Let tshark read the first records. This only decides on a remark, so a failure must not fail the run."""
    try:
        with tempfile.NamedTemporaryFile(prefix='kafkashark-sample-') as file:
            Sample(recording, selection).write(file)
            file.flush()
            # A consumer asks for a schema after it has fetched a record, so tshark needs a file to read twice.
            frames = list(rows(file.name, FILTER, ['frame.number'], ['-2']))
    except (Failure, OSError):
        return False
    return bool(frames)
