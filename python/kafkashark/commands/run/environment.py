"""The environment of the recorded program: the user's own, with the library and Java's agent added.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import base64
import contextlib
import itertools
import os
import re
import subprocess
from pathlib import Path

from kafkashark.base import installation, wireshark
from kafkashark.base.program import Failure

from .java_agent import agent_option

LIBRARY, AGENT = 'recorder.so', 'extract-tls-secrets.jar'
SPECIAL = re.compile(r'[\s:=$\'"]')  # in LD_PRELOAD


class Unsupported(Failure):
    """Nothing can be recorded on this system."""


def users_environment() -> dict[str, str]:
    """Return the environment as it was before a launcher and Python changed it. A launcher passes it on in parts."""
    names = itertools.takewhile(os.environ.__contains__, (f'KAFKASHARK_ENVIRONMENT_{n}' for n in itertools.count(1)))
    try:
        raw = base64.b64decode(''.join(map(os.environ.pop, names))) or Path('/proc/self/environ').read_bytes()
    except OSError:
        return dict(os.environ)
    entries = (os.fsdecode(entry).partition('=') for entry in raw.split(b'\0'))
    return {name: value for name, _, value in entries if name}


def installed(name: str) -> Path | None:
    """Look in a checkout's build, in a wheel, and under the prefix of the tarball, the .deb or `cmake --install`."""
    folders = [wireshark.NATIVE / 'lib/kafkashark', installation.PACKAGES / '../../../lib/kafkashark']
    if installation.IS_CHECKOUT:
        folders = [installation.built_plugins().with_name('recorder')]
    return next((folder.resolve() / name for folder in folders if (folder / name).is_file()), None)


def plain_path(path: Path, link: Path) -> Path:
    if not SPECIAL.search(str(path)):
        return path
    if SPECIAL.search(str(link)):
        raise Failure(f'{path} cannot be loaded from a path with spaces or colons. Set TMPDIR to a folder without any')
    link.symlink_to(path)
    return link


def find_library(folder: Path) -> Path:
    """A library that the system cannot load would keep the program from starting, so a shell tries it first."""
    if not (found := installed(LIBRARY)):
        raise Unsupported(
            f'the library that records is not installed. {wireshark.not_built() or installation.BUILD_IN_CLONE}'
        )
    library = plain_path(found, folder / LIBRARY)
    with contextlib.suppress(FileNotFoundError):
        trial = subprocess.run(['/bin/sh', '-c', ':'], env={'LD_PRELOAD': str(library)}, capture_output=True)
        if trial.returncode or LIBRARY.encode() in trial.stderr:
            raise Unsupported(f'this system cannot load {found}, which needs glibc 2.34 or later')
    return library


def find_agent() -> Path | None:
    if not (chosen := os.environ.get('KAFKASHARK_JAVA_AGENT')):
        return installed(AGENT)
    if not (os.path.isfile(chosen) and os.access(chosen, os.R_OK)):
        raise Failure(f'KAFKASHARK_JAVA_AGENT names {chosen}, which is not a readable file')
    return Path(chosen).absolute()


def recording_environment(folder: Path, agent: Path | None) -> dict[str, str]:
    environment = users_environment()
    environment['KAFKASHARK_RECORDING'] = str(folder)
    environment['SSLKEYLOGFILE'] = environment.get('SSLKEYLOGFILE') or str(folder / 'keys')
    environment['LD_PRELOAD'] = f'{environment.get("LD_PRELOAD", "")} {find_library(folder)}'.strip()
    # AddressSanitizer refuses to start without this. The user's options come last, and so override it.
    environment['ASAN_OPTIONS'] = ':'.join(filter(None, ['verify_asan_link_order=0', environment.get('ASAN_OPTIONS')]))
    environment.pop('KAFKASHARK_JAVA_OPTION', None)  # of an enclosing run
    if agent and (option := agent_option(agent, folder)):
        environment['KAFKASHARK_JAVA_OPTION'] = option  # for recorder/java.c
    return environment
