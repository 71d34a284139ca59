"""A file with records is readable only by its owner, and other files have the usual mode.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import os

import pytest

import commands
from kafkashark.base import saving
from kafkatraffic import Traffic, batch

PRIVATE = 0o600
PUBLIC = 0o644


@pytest.fixture(autouse=True)
def inputs(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    net = Traffic()
    net.connect().produce(batch())
    net.write('capture.pcap')
    (tmp_path / 'orders-0').mkdir()
    (tmp_path / f'orders-0/{0:020}.log').write_bytes(batch())
    previous = os.umask(0o022)
    yield
    os.umask(previous)


def mode_after(*words):
    commands.run(commands.KAFKASHARK, *words, 'output')
    return os.stat('output').st_mode & 0o777


@pytest.mark.parametrize('words', [('log', 'orders-0', '-o'), ('explain', 'capture.pcap', '--all', '-o')], ids=' '.join)
def test_a_copy_is_private_even_if_it_replaces_a_public_one(words):
    assert mode_after(*words) == PRIVATE
    os.chmod('output', PUBLIC)
    assert mode_after(*words) == PRIVATE


def test_a_golden_text_is_public_because_it_is_written_to_be_shared():
    assert mode_after('golden', 'capture.pcap', '--effects', '--update') == PUBLIC


@pytest.mark.parametrize('name', ['Produce', 'errors', 'causes'])
def test_a_page_of_the_reference_is_public(name):
    assert mode_after('explain', name, '-o') == PUBLIC


def test_a_file_is_private_from_its_creation(monkeypatch):
    monkeypatch.setattr(os, 'O_TMPFILE', 0)  # It then has a name while it is written.
    with saving.replacing('output', is_private=True) as file:
        assert os.fstat(file.fileno()).st_mode & 0o777 == PRIVATE
