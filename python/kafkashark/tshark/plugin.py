"""Makes sure that the plugin decodes, and not Wireshark's built-in dissector.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import json
import os
import re
import shutil
from collections.abc import Iterable
from typing import NamedTuple

from kafkashark import __version__
from kafkashark.base import system, wireshark

# tshark refuses this option without the plugin. It overrides a saved preference, but not a later option.
REQUIRE = '-okafka.use_plugin:TRUE'
CACHE_FILE = 'plugin.json'
CHOICE = re.compile(r'(?:-o)?kafka\.use_plugin:\s*(.*)')
TURNED_OFF = "kafka.use_plugin is off, so Wireshark's built-in dissector decodes instead of Kafkashark"
VARIABLES = re.compile(r'KAFKASHARK_(TSHARK|BUILD|BUILTIN|HOME)|WIRESHARK_.*|HOME|APPDATA')  # these affect the loading


class Plugin(NamedTuple):
    version: str
    path: str

    @property
    def mismatch(self) -> str | None:
        """A message if the plugin is of another release. The version of a development build has a suffix."""
        if re.split('[~+]', self.version)[0] == __version__:
            return None
        return (
            f'tshark loads the plugin {self.version} from {self.path}, but this is Kafkashark {__version__}. '
            f'{wireshark.plugin_remedy()}'
        )


def is_turned_off(options: Iterable[str]) -> bool:
    choices = [match[1] for match in map(CHOICE.fullmatch, options) if match]
    return bool(choices) and choices[-1].upper() != 'TRUE'


def listed_in(listing: str) -> Plugin | None:
    """Return the plugin in the output of `tshark -G plugins`."""
    match = re.search(rf'^{re.escape(system.PLUGIN_FILE)} *\t(\S+).*\t(.+)', listing, re.MULTILINE)
    return Plugin(*match.groups()) if match else None


def state_of(plugin: Plugin) -> str:
    """Return a text that changes when tshark or the plugin is replaced. Raises OSError if one is gone."""
    names = wireshark.find_tshark(), os.environ.get('KAFKASHARK_TSHARK', 'tshark')
    paths = filter(None, [plugin.path, wireshark.installed_tshark(), *map(shutil.which, names)])
    files = [(path, (status := os.stat(path)).st_mtime_ns, status.st_ctime_ns) for path in paths]
    return repr([files, system.is_root(), sorted(item for item in os.environ.items() if VARIABLES.fullmatch(item[0]))])


def loaded() -> Plugin | None:
    """Return the plugin that tshark loads. Asking costs a start of tshark, so a positive answer is cached."""
    with contextlib.suppress(OSError, ValueError, TypeError):
        state, *known = json.loads((system.cache_folder() / CACHE_FILE).read_bytes())
        if state == state_of(Plugin(*known)):
            return Plugin(*known)
    if plugin := listed_in(wireshark.ask(wireshark.find_tshark(), '-G', 'plugins')[0]):
        with contextlib.suppress(OSError):
            cache = system.own_cache_folder() / CACHE_FILE
            cache.write_text(json.dumps([state_of(plugin), *plugin]))
    return plugin
