"""Precompiles Wireshark's headers for clang-tidy, which otherwise spends a third of its time parsing them again.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
import shlex
import shutil
import subprocess
import tempfile
import threading
from pathlib import Path
from typing import NamedTuple

SOURCE = '#include <wireshark.h>\n#include <epan/expert.h>\n#include <epan/packet.h>\n'
INCLUDED = re.compile(r'^\.+ (.*)\n', re.MULTILINE)  # a line of clang's option -H


class Header(NamedTuple):
    options: tuple[str, ...] = ()  # for clang-tidy
    files: tuple[str, ...] = ()  # the headers in it, which clang-tidy then no longer lists


class Precompiler:
    """Compiles the header once for each set of compiler flags."""

    def __init__(self) -> None:
        self._folder = tempfile.TemporaryDirectory()
        self._headers: dict[tuple[str, ...], Header] = {}
        self._lock = threading.Lock()

    def header_for(self, linter: str, compilations: list[dict[str, str]]) -> Header:
        """Take a file's entries in compile_commands.json. The result is empty if no header can be made for them."""
        compiler = shutil.which(linter.replace('-tidy', ''))
        words = shlex.split(compilations[0].get('command', '')) if len(compilations) == 1 else []
        if not compiler or '-o' not in words:
            return Header()
        command = compiler, *words[1 : words.index('-o')]
        with self._lock:
            if command not in self._headers:
                self._headers[command] = self._compile(command)
            return self._headers[command]

    def _compile(self, command: tuple[str, ...]) -> Header:
        source = Path(self._folder.name, f'{len(self._headers)}.h')
        source.write_text(SOURCE)
        # clang-tidy defines __clang_analyzer__, by which GLib tells it that a failed assertion does not return.
        options = '-w', '-H', '-D__clang_analyzer__', '-o', f'{source}.pch'
        result = subprocess.run([*command, *options, source], capture_output=True, text=True, errors='replace')
        if result.returncode:  # the file is not compiled against Wireshark
            return Header()
        return Header(('--extra-arg=-include-pch', f'--extra-arg={source}.pch'), tuple(INCLUDED.findall(result.stderr)))
