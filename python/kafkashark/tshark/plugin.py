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
from kafkashark.base import apparmor, system, wireshark

# tshark refuses this option without the plugin. It overrides a saved preference, but not a later option.
REQUIRE = '-okafka.use_plugin:TRUE'
ORIGINS = '-zkafka,origins'  # makes findings name the file of each frame; see diagnosis/core/origins.h
# plugin/statistics/switches.c describes these options. Each must precede the statistics whose behavior it changes.
FACTS = '-zkafka,switch,facts'  # adds hidden fields and JSON lines, so that we need not parse the plugin's sentences
GUESSING = '-zkafka,switch,guessing'  # tries no mistake in one field, which a wrong guess at the API would often fit
LIVE = '-zkafka,switch,live'  # reports missed traffic at once
PACKED = '-zkafka,switch,packed'  # lets kafka,items print the plain records of a batch as one item
ROUTINE = '-zkafka,switch,routine'  # adds the column `routine` to kafka,exchanges
OWN_TOPICS = '-zkafka,switch,sessionless'  # leaves out the hidden items for the topics of a fetch session
CACHE_FILE = 'plugin.json'
CHOICE = re.compile(r'(?:-o)?kafka\.use_plugin:\s*(.*)')
TURNED_OFF = "kafka.use_plugin is off, so Wireshark's built-in dissector decodes instead of Kafkashark"
# These environment variables affect which plugin tshark loads.
VARIABLES = re.compile(r'KAFKASHARK_(TSHARK|BUILD|BUILTIN|HOME)|WIRESHARK_.*|HOME|APPDATA')


class Plugin(NamedTuple):
    version: str
    path: str

    @property
    def mismatch(self) -> str | None:
        """The error message if the plugin is of another release than this package, and otherwise None."""
        release = re.split('[~+]', self.version)[0]  # without the suffix of a development build
        if release == __version__:
            return None
        return (
            f'tshark loads the plugin {self.version} from {self.path}, but this is Kafkashark {__version__}. '
            f'{wireshark.plugin_remedy()}'
        )


def is_turned_off(options: Iterable[str]) -> bool:
    """Return whether tshark's options turn kafka.use_plugin off. The last one counts."""
    choices = [match[1] for match in map(CHOICE.fullmatch, options) if match]
    return bool(choices) and choices[-1].upper() != 'TRUE'


def listed_in(listing: str) -> Plugin | None:
    """Return the plugin in the output of `tshark -G plugins`."""
    # The columns are the file's name, the version, the type and the path.
    match = re.search(rf'^{re.escape(system.PLUGIN_FILE)} *\t(\S+).*\t(.+)', listing, re.MULTILINE)
    return Plugin(*match.groups()) if match else None


def state_of(plugin: Plugin) -> str:
    """Return a text that changes when tshark or the plugin is replaced. Raises OSError if one is gone."""
    paths = [
        plugin.path,
        wireshark.installed_tshark(),
        shutil.which(wireshark.find_tshark()),
        shutil.which(os.environ.get('KAFKASHARK_TSHARK', 'tshark')),  # the tshark behind our wrapper scripts
    ]
    files = []
    for path in paths:
        if path:
            status = os.stat(path)
            files.append((path, status.st_mtime_ns, status.st_ctime_ns))
    variables = sorted((name, value) for name, value in os.environ.items() if VARIABLES.fullmatch(name))
    return repr([files, system.is_root(), variables])


def cached() -> Plugin | None:
    """Return the plugin that an earlier command has found, if nothing has changed since."""
    if apparmor.has_profile():  # It may have been loaded since, which changes no file.
        return None
    with contextlib.suppress(OSError, ValueError, TypeError):
        cache = system.cache_folder() / CACHE_FILE
        state, version, path = json.loads(cache.read_bytes())
        plugin = Plugin(version, path)
        if state == state_of(plugin):
            return plugin
    return None


def loaded() -> Plugin | None:
    """Return the plugin that tshark loads. Asking costs a start of tshark, so a positive answer is cached."""
    if plugin := cached():
        return plugin
    listing, _ = wireshark.ask(wireshark.find_tshark(), '-G', 'plugins')
    plugin = listed_in(listing)
    if plugin:
        with contextlib.suppress(OSError):
            cache = system.own_cache_folder() / CACHE_FILE
            cache.write_text(json.dumps([state_of(plugin), plugin.version, plugin.path]))
    return plugin
