"""A user's tests, with each form of name that the fixture gives a text. test_stored_files.py runs them.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pytest

from kafkashark.pytest_plugin import KafkaGolden


def test_totals(kafka_golden: KafkaGolden) -> None:
    kafka_golden.check('streams.pcapng.gz', compacted=True, topic='totals')
    kafka_golden.check('streams.pcapng.gz', group='totals-readers')
    kafka_golden.check('keyless.pcapng.gz', name='keyless', ignore=['Partition'])


class TestReaders:
    @pytest.mark.parametrize('case', ['plain', 'a/b é'])
    def test_commits(self, kafka_golden: KafkaGolden, case: str) -> None:
        kafka_golden.check('streams.pcapng.gz', group='totals-readers')
