"""Relates a response to a request that the table has already listed as unanswered.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from kafkashark.tshark import channel


class LateResponses:
    def __init__(self) -> None:
        # By the frame and correlation ID of overdue requests
        self._sent_ns: dict[tuple[int | None, int | None], int] = {}

    def complete(self, line: channel.Exchange) -> None:
        """Take each line of an exchange. That of a late response gets the keys `late` and `response_ms`."""
        if line['outcome'] == 'unanswered' and not line['connection_ended']:
            self._sent_ns[line['request_frame'], line['correlation_id']] = line['elapsed_ns']
        if 'earlier_frame' not in line:
            return
        sent_ns = self._sent_ns.pop((line['earlier_frame'], line['correlation_id']), None)
        if sent_ns is None:
            return
        line['late'] = True
        if sent_ns <= line['elapsed_ns']:  # The capture's clock may have been set back.
            line['response_ms'] = (line['elapsed_ns'] - sent_ns) / 1e6


def is_unrelated(line: channel.Exchange) -> bool:
    """Return whether a completed line is a successful response to a request that was not listed as a failure."""
    return 'earlier_frame' in line and 'late' not in line and 'errors' not in line
