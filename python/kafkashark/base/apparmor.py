"""Reads AppArmor's labels, and writes rules for its profile of tshark as text. See docs/apparmor.md.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import os
import re
from pathlib import Path

PROFILE = '/etc/apparmor.d/tshark'
LOCAL_RULES = '/etc/apparmor.d/local/tshark'
# With this variable, scripts/tshark leaves the search for refused files to its caller.
CHECKED = {'KAFKASHARK_APPARMOR_CHECKED': '1'}
SPECIAL_BYTE = re.compile(rb'[^\w /.+-]')


def system_file(path: str) -> str:
    """Return a path in /etc or /proc. The variable lets tests provide these files."""
    return os.environ.get('KAFKASHARK_APPARMOR_ROOT', '') + path


def has_profile() -> bool:
    """Return whether the profile is installed. Only the label of a process shows whether it applies."""
    return os.path.exists(system_file(PROFILE))


def label_of(process: int | str) -> str:
    """Return a label such as "tshark (enforce)", for a process ID or "self". Reading it needs no privileges."""
    with contextlib.suppress(OSError):
        return Path(system_file(f'/proc/{process}/attr/apparmor/current')).read_text(errors='replace').strip()
    return 'unconfined'


def enforces_profile(label: str) -> bool:
    """Return whether a label has tshark's profile in enforce mode, alone or stacked with others."""
    names, _, mode = label.rpartition(' ')
    return mode == '(enforce)' and 'tshark' in names.split('//&')


def escaped(text: str | Path) -> str:
    """Return a text with octal escapes for all that a rule, a shell or a terminal might interpret."""
    return SPECIAL_BYTE.sub(lambda match: b'\\%03o' % ord(match[0]), os.fsencode(text)).decode()


def file_rule(path: Path, permissions: str, pattern: str = '') -> str:
    """Return the rule for a path, with a pattern appended. AppArmor matches paths after resolving symbolic links."""
    return f'"{escaped(path.resolve())}{pattern}" {permissions},'


def signal_rules() -> list[str]:
    """Return the rules that let this process end tshark. The profile accepts signals from unconfined processes."""
    names = label_of('self').partition(' (')[0].split('//&')
    return [f'signal (receive) peer="{escaped(name)}",' for name in names if name != 'unconfined']


def terminal_rules() -> list[str]:
    """Return the rules that let tshark print. It keeps an inherited terminal only if its opener was unconfined."""
    if label_of('self').endswith(('(enforce)', '(complain)', '(mixed)')):
        return ['owner /dev/pts/[0-9]* rw,']
    return []


def commands_for(rules: list[str]) -> list[str]:
    """Return the lines of shell commands with which the user can add rules and reload the profile."""
    return [
        "  printf '%s\\n' \\",
        *(f"    '{rule}' \\" for rule in rules),
        f'    | sudo tee -a {LOCAL_RULES}',
        f'  sudo apparmor_parser -r {PROFILE}',
    ]
