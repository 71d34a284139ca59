"""A severity that the user configures in Wireshark overrides the one that the diagnosis gives an expert info.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pytest

from kafkatraffic import Traffic, batch

ERROR_CODE, VIOLATION = 'kafka.expert.error_code', 'kafka.expert.protocol_violation'


def severity(folder, text, *rows):
    """Of the expert info with `text`, where a write fails for good. That makes errors of a note and of a warning."""
    net = Traffic()
    net.connect('billing').produce(batch(), error=10)
    net.connect('audit').produce(batch() * 2, error=87)
    options = [f'-ouat:expert_severity:"{name}","{chosen}"' for name, chosen in rows]
    lines = net.run(folder, '-2', '-Okafka', *options).splitlines()
    [found] = {line.split('(')[1].split('/')[0] for line in lines if '[Expert Info' in line and text in line}
    return found


@pytest.mark.parametrize(('name', 'text'), [(ERROR_CODE, '): MESSAGE_TOO_LARGE'), (VIOLATION, 'more than one batch')])
class TestSeverity:
    @pytest.mark.parametrize('chosen', ['Chat', 'Note', 'Warning'])
    def test_a_choice_applies_even_if_it_is_the_default(self, tmp_path, name, text, chosen):
        assert severity(tmp_path, text, ('kafka.expert.trailing', 'Chat'), (name, chosen)) == chosen

    def test_a_choice_for_another_expert_info_changes_nothing(self, tmp_path, name, text):
        other = VIOLATION if name == ERROR_CODE else ERROR_CODE
        assert severity(tmp_path, text, (other, 'Note')) == 'Error'
