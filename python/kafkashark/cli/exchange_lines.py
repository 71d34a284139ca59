"""What `list` and `explain` share about the lines of `tshark -z kafka,list`.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from kafkashark.tshark import channel

STATISTIC = 'kafka,list'
# The text for each value of an exchange's "reason". The braces stand for the time that the client has waited.
REASONS = {
    'broker_closed': 'no response; the broker closed the connection after {}',
    'client_closed': 'no response; the client closed the connection after {}',
    'no_more_packets': 'no response in the remaining {} of the capture',
    'packets_missing': 'no response in the capture, which lacks packets from the broker',
    'undecrypted': 'what the broker sent could not be decrypted',
    'no_packets_from_broker': 'no response in {}, and no packet from the broker on this connection',
    'skipped': 'no response in the capture, although a later request has one',
    'late': 'request listed earlier, without a response',
    'unexpected': 'unexpected response to an earlier request with acks=0',
}


def duration(milliseconds: float) -> str:
    if milliseconds < 1000:
        return f'{milliseconds:.1f} ms'
    seconds = milliseconds / 1000
    return f'{seconds:.1f} s'


def why_unpaired(line: channel.Exchange) -> str | None:
    """Return why an exchange lacks its request or its response, or None if it has both."""
    if 'reason' in line:
        waited = duration(line.get('waited_ms', 0))
        if line['reason'] == 'client_closed' and not line['connection_ended']:  # The broker can still answer.
            return f'no response before the client closed the connection after {waited}'
        return REASONS[line['reason']].format(waited)
    if line['request_frame'] is None:
        return 'request not captured'
    if 'response_frame' in line:
        return None
    if line['outcome'] == 'no_response_expected':
        return 'no response expected'
    return 'no header to find a response by'
