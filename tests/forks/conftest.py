"""Lets the builders of messages use the schemas of a fork.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pytest

import forking
import kafkatraffic


@pytest.fixture(autouse=True)
def own_cache(tmp_path, monkeypatch):
    monkeypatch.setenv('XDG_CACHE_HOME', str(tmp_path / 'cache'))


@pytest.fixture
def fork(tmp_path, monkeypatch):
    """fork(schemas, errors) writes them to a folder, which it returns. kafkatraffic then encodes with them."""
    apaches = kafkatraffic.schema

    def use(schemas, errors=None):
        monkeypatch.setattr(kafkatraffic, 'schema', lambda name: schemas.get(name) or apaches(name))
        return forking.write(tmp_path / 'schemas', schemas, errors)

    return use


@pytest.fixture
def saved(tmp_path):
    """saved(traffic) writes a capture, and returns its path."""

    def save(traffic):
        traffic.write(str(tmp_path / 'traffic.pcap'))
        return str(tmp_path / 'traffic.pcap')

    return save
