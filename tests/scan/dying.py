"""A tshark that the system kills, as for lack of memory.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import kafkatest
import scanning


def environment(folder, pattern='kafka,exchanges', runs=(1,), after=0):
    """Kill the given runs, counted among those whose arguments have the pattern, after that many bytes of output."""
    folder.mkdir()
    script = f"""#!/bin/sh
case "$*" in *'{pattern}'*)
    run=1
    while ! mkdir '{folder}'/$run 2>/dev/null; do run=$((run + 1)); done
    case ' {' '.join(map(str, runs))} ' in *" $run "*) '{kafkatest.TSHARK}' "$@" | head -c {after}; kill -9 $$;; esac;;
esac
exec '{kafkatest.TSHARK}' "$@"
"""
    return {'KAFKASHARK_TSHARK': scanning.program(folder, 'tshark', script)}
