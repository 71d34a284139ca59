"""A download from Maven Central is kept only if it has the expected checksum. The repository is a folder.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import hashlib

import pytest

import maven_central

CHECKSUM = hashlib.sha256(b'the jar').hexdigest()


@pytest.fixture(autouse=True)
def repository(tmp_path, monkeypatch):
    (tmp_path / 'right.jar').write_bytes(b'the jar')
    (tmp_path / 'wrong.jar').write_bytes(b'another jar')
    monkeypatch.setattr(maven_central, 'REPOSITORY', tmp_path.as_uri())


def test_the_expected_file_is_saved(tmp_path):
    maven_central.download('right.jar', CHECKSUM, tmp_path / 'saved')
    assert (tmp_path / 'saved').read_bytes() == b'the jar'


@pytest.mark.parametrize(('name', 'message'), [('wrong.jar', 'checksum'), ('absent.jar', 'Cannot download')])
def test_nothing_else_is_saved(tmp_path, name, message):
    with pytest.raises(SystemExit, match=message):
        maven_central.download(name, CHECKSUM, tmp_path / 'saved')
    assert not (tmp_path / 'saved').exists()
