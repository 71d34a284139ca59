"""What `list` and `explain` share about the lines of `tshark -z kafka,list`.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from kafkashark.concealing.message_secrets import Json

STATISTIC = 'kafka,list'
EXCHANGE, SETTINGS, COUNTS = b'{"outcome":', b'{"settings":', b'{"type":"list"'  # how the lines begin
REASONS = {
    'broker_closed': 'no response; the broker closed the connection after {}',
    'client_closed': 'no response; the client closed the connection after {}',
    'no_more_packets': 'no response in the remaining {} of the capture',
    'packets_missing': 'no response in the capture, which lacks packets from the broker',
    'no_packets_from_broker': 'no response in {}, and no packet from the broker on this connection',
    'skipped': 'no response in the capture, although a later request has one',
    'late': 'request listed earlier, without a response',
}


def duration(milliseconds: float) -> str:
    return f'{milliseconds:.1f} ms' if milliseconds < 1000 else f'{milliseconds / 1000:.1f} s'


def why_unpaired(line: Json) -> str | None:
    """Say why an exchange lacks its request or its response."""
    if 'reason' in line:
        return REASONS[line['reason']].format(duration(line.get('waited_ms', 0)))
    if line['request_frame'] is None:
        return 'request not captured'
    if 'response_frame' in line:
        return None
    return 'no response expected' if line['outcome'] == 'no_response_expected' else 'no header to find a response by'
