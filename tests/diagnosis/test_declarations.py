"""The manual and the report follow from the declarations of the causes.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import declarations


def test_manual_and_charts_are_those_of_the_declarations():
    causes = declarations.declared()
    assert len({one['cause'] for one in causes}) == len(causes) > 0
    assert [one['cause'] for one in causes if not one['on_wire']] == []
    for path, content in declarations.files(causes).items():
        assert path.read_text('utf-8') == content, 'change the kafka_cause, build, and run scripts/update-causes'
