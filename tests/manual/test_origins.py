"""The files that derive from Apache Kafka's say so.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
from pathlib import Path

import pytest

import kafkatest


@pytest.mark.parametrize('folder', ['rpc', 'data'])
def test_each_imported_schema_names_its_origin_and_its_license(folder):
    notices = {json.loads(path.read_bytes()).get('about') for path in Path(kafkatest.ROOT, 'schemas', folder).iterdir()}
    (notice,) = notices
    assert [word for word in ('Apache Kafka', 'Apache-2.0', 'changed', 'NOTICE') if word not in notice] == []
