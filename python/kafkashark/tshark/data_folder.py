"""Lets Wireshark 4.0 start sooner, with a data folder that lacks two large tables of names.

That series parses the tables twice at every start, even with -n. Later series have them compiled in. The folder is in
the user's cache, and consists of links to all other files of Wireshark's own data folder.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import os
import shutil
import zlib
from pathlib import Path

from kafkashark.base import system, wireshark

# The table `manuf` is as large, but must stay: Wireshark recognizes Ethernet in MPLS by the vendors of the addresses.
NAME_TABLES = {'enterprises.tsv', 'services'}


def original_folder(tshark: str) -> Path | None:
    """Return the data folder that belongs to a tshark."""
    if Path(tshark) in (wireshark.CHECKOUT_SCRIPT, wireshark.WHEEL_SCRIPT):
        tshark = os.environ.get('KAFKASHARK_TSHARK') or wireshark.installed_tshark() or ''  # what these scripts run
    program = shutil.which(tshark)
    if not program:
        return None
    return Path(program).resolve().parent.parent / 'share/wireshark'


def reduced_folder(original: Path) -> Path | None:
    """Create or complete the folder of links. Return None if it would save nothing, or cannot be trusted."""
    names = set(os.listdir(original))
    if not names.issuperset(NAME_TABLES):
        return None
    folder = system.own_cache_folder() / f'wireshark-data-{zlib.crc32(bytes(original)):08x}'
    folder.mkdir(mode=0o755, exist_ok=True)
    if not system.is_own(folder):  # tshark runs the init.lua of its data folder.
        return None
    for name in names - NAME_TABLES - set(os.listdir(folder)):
        (folder / name).symlink_to(original / name)
    if any(os.readlink(entry) != str(original / entry.name) for entry in folder.iterdir()):
        return None  # Something else has changed the folder.
    return folder


def variables(tshark: str) -> dict[str, str]:
    """Return the variables that select the reduced folder, or none if tshark is to use its usual one."""
    is_chosen = 'WIRESHARK_DATA_DIR' in os.environ or 'KAFKASHARK_DATA' in os.environ
    if is_chosen or not system.IS_LINUX or wireshark.IS_BUNDLED:
        return {}
    name = 'WIRESHARK_DATA_DIR'
    if system.is_root():
        # Wireshark ignores that variable for root. The script of a checkout changes to another user, and passes on
        # KAFKASHARK_DATA as WIRESHARK_DATA_DIR if that user can read the folder.
        if Path(tshark) != wireshark.CHECKOUT_SCRIPT:
            return {}
        name = 'KAFKASHARK_DATA'
    original = original_folder(tshark)
    if not original:
        return {}
    try:
        folder = reduced_folder(original)
    except OSError:
        return {}
    return {name: str(folder)} if folder else {}
