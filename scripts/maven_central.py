"""Downloads a file from Maven Central, without Java or Maven: maven_central.py PATH SHA256 FILE

SPDX-License-Identifier: GPL-2.0-or-later
"""

import hashlib
import sys
import urllib.request
from pathlib import Path

REPOSITORY = 'https://repo.maven.apache.org/maven2'
TIMEOUT = 300  # seconds


def download(path: str, checksum: str, file: str) -> None:
    address = f'{REPOSITORY}/{path}'
    try:
        with urllib.request.urlopen(address, timeout=TIMEOUT) as response:
            data = response.read()
    except OSError as error:
        sys.exit(f'Cannot download {address}: {error}')
    if hashlib.sha256(data).hexdigest() != checksum:
        sys.exit(f'{address} does not have the expected checksum')
    Path(file).write_bytes(data)


if __name__ == '__main__':
    download(*sys.argv[1:])
