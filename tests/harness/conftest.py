"""Runs the scripts of the checkout with mocks in place of the programs that would change the system or the build.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pytest

import kafkatest


@pytest.fixture
def mocks(tmp_path):
    """mocks({NAME: SCRIPT}) returns an environment in which shell scripts replace programs. $MOCKS is tmp_path."""

    def create(scripts):
        for name, script in scripts.items():
            (tmp_path / name).write_text(f'#!/bin/sh\n{script}\n')
            (tmp_path / name).chmod(0o755)
        return dict(kafkatest.ENVIRONMENT, PATH=f'{tmp_path}:{kafkatest.ENVIRONMENT["PATH"]}', MOCKS=str(tmp_path))

    return create
