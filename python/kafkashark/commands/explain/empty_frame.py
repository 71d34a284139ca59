"""Finds out why no message ends in the frame that `explain --frame` names.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from typing import NamedTuple

from kafkashark.cli.inputs import Inputs
from kafkashark.tshark import tcp_preferences
from kafkashark.tshark.runner import Tshark

LOOK_AHEAD = 10000  # frames that are searched for the end of a message


class Frame(NamedTuple):
    """The fields of a frame as tshark prints them. Those of TCP are empty for other protocols."""

    number: str
    payload_length: str
    sender: list[str]  # the TCP stream and the source port


def read_frames(first: int, inputs: Inputs, decoding: list[str]) -> list[Frame]:
    """Return the frame `first`, and the following ones in which a message ends."""
    fields = ['-Tfields', '-eframe.number', '-etcp.len', '-etcp.stream', '-etcp.srcport']
    wanted = f'-Yframe.number == {first} || frame.number > {first} && kafka.len'
    words = ['-n', *tcp_preferences.ANALYZING, *decoding, f'-c{first + LOOK_AHEAD}', wanted, *fields]
    with Tshark(inputs.feed, words).output() as output:
        lines = [line.decode().rstrip('\n') for line in output]
    frames = []
    for line in lines:
        number, *tcp = line.split('\t')
        if tcp:  # the user's own options may make tshark print other lines
            frames.append(Frame(number, payload_length=tcp[0], sender=tcp[1:]))
    return frames


def reason(number: int, inputs: Inputs, decoding: list[str]) -> str:
    """Read the capture again, and return the text to append to "no message ends in frame N". It may be empty."""
    frames = read_frames(number, inputs, decoding)
    if not frames:
        return ', because the capture ends before it'
    chosen, *following = frames
    if chosen.payload_length in ('', '0'):
        return ', because it has no TCP payload'
    for frame in following:
        if frame.sender == chosen.sender:
            return f'. The next message of its sender on that connection ends in frame {frame.number}'
    return ''
