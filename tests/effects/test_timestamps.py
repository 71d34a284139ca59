"""--keep timestamps shows the timestamps that do not come from the clock.

SPDX-License-Identifier: GPL-2.0-or-later
"""

NOW = 1_700_000_000  # when the built traffic begins, in seconds
SHOWN = {
    NOW * 1000: '',
    (NOW - 3500) * 1000: '',
    (NOW - 3700) * 1000: '; timestamp 1699996300000',
    (NOW + 3700) * 1000: '; timestamp 1700003700000',
    100: '; timestamp 100',
    NOW: '; timestamp in seconds',
    1_600_000_000: '; timestamp 1600000000 in seconds',
}


def test_only_timestamps_far_from_the_capture_are_shown(app):
    app.write(*[(b'k', b'v', (), timestamp) for timestamp in SHOWN])
    notes = [line.partition('"v"')[2] for line in app.effects('--keep', 'timestamps')[1:]]
    assert notes == list(SHOWN.values())
    assert 'timestamp 1' not in ''.join(app.effects())


def test_the_option_is_stored(app, rerun, stored):
    app.write((b'k', b'v', (), 100)).golden('--effects', '--keep', 'timestamps', '--update', stored)
    diff = rerun.write((b'k', b'v', (), NOW * 1000)).golden('--check', stored, status=1).stdout
    assert '-    "k" in partition 0: "v"; timestamp 100\n+    "k" in partition 0: "v"\n' in diff
