"""Fetches the Python of the tarball from conda-forge, and tells which package each of its files is from.

The Python that runs the build will not do, because nothing records the origin and the licenses of its libraries.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import subprocess
from pathlib import Path
from typing import NamedTuple

# OpenSSL reads its settings below the prefix that is written into it, so only root must be able to create that folder.
EMBEDDED_PREFIX = '/opt/kafkashark'


class Package(NamedTuple):
    name: str
    version: str
    license: str
    address: str  # of the package, which also contains its recipe and the address of its source
    license_folder: Path


class CondaPython:
    def __init__(self, prefix: Path, version: str) -> None:
        command = ['micromamba', 'create', '--quiet', '--yes', '--no-pyc', '--prefix', str(prefix)]
        command += ['--relocate-prefix', EMBEDDED_PREFIX, '--override-channels', '--channel', 'conda-forge']
        subprocess.run([*command, f'python={version}'], check=True, stdout=subprocess.DEVNULL)
        self.program = prefix / 'bin' / f'python{version}'
        self.standard_library = prefix / 'lib' / f'python{version}'
        self.packages: dict[Path, Package] = {}  # by the path of each file
        for file in prefix.glob('conda-meta/*.json'):
            record = json.loads(file.read_bytes())
            package = Package(
                name=record['name'],
                version=record['version'],
                license=record['license'],
                address=f'https://conda.anaconda.org/conda-forge/{record["subdir"]}/{record["fn"]}',
                license_folder=Path(record['extracted_package_dir'], 'info/licenses'),
            )
            # A package without the texts of its licenses cannot be passed on. Debian has those libraries too.
            if package.license_folder.is_dir():
                self.packages.update({prefix / name: package for name in record['files']})
