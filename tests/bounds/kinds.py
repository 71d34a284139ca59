"""Kinds of captures that cost too much once: how they are declared.

SPDX-License-Identifier: GPL-2.0-or-later
"""
import collections

from cost import Limits

# A kind: `capture` makes it. It is looked at with the options `view`, which only show more, and `arguments`, which
# change what is read. `counts`: field -> how often it must be there. `is_printed`: is it printed to a terminal?
# With FIELD=TEXT in `counts`, only the values that contain the text count.
Kind = collections.namedtuple('Kind', 'name sentence capture view arguments limits counts is_printed part')


def into(kinds):
    """
    A decorator for functions that return a kafkatest.Capture; what they say of themselves is the kind's sentence. The
    capture may need `memory` MiB more than without Kafka, and `times` as many seconds.

    If the plugin's work outweighs tshark's start, that ratio depends on the machine and on Wireshark's version. Such a
    kind has a `part`, and its function then also makes a capture that is `part` times smaller, whose time counts instead.
    """
    def kind(view='', arguments=(), memory=200, times=5, counts=None, is_printed=False, part=None):
        def add(make):
            kinds.append(Kind(make.__name__.replace('_', '-'), ' '.join(make.__doc__.split()), make, view,
                              tuple(arguments), Limits(memory, times), counts, is_printed, part))
            return make
        return add
    return kind
