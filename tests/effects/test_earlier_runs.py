"""A failed check says if a used broker or a made-up name can explain it.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import pytest

EXISTS = 36
USED = 'an earlier test or run'
MADE_UP = 'if the program makes them up'


def truncate(app, topic):
    app.write('k=a', 'k=b', topic=topic)
    topics = [{'Name': topic, 'Partitions': [{'Offset': 1}]}]
    app.client.ask('DeleteRecords', 1, Topics=topics).answer(Topics=[{'Name': topic, 'Partitions': [{}]}])
    return app


def clean_up(app, name):
    group = f'app:{name}'
    app.client.ask('DeleteGroups', 1, GroupsNames=[group]).answer(Results=[{'GroupId': group}])
    return truncate(app, name)


# The first run, the second run, and a phrase of the advice. None stands for no advice.
CASES = {
    'offsets': (
        lambda app: app.commit(3, 1),
        lambda app: app.commit(6, 2),
        f'existing topics differ, so if the program has not changed, {USED}',
    ),
    'a topic exists': (lambda app: app.create().write('a'), lambda app: app.create(error=EXISTS).write('a'), USED),
    'a topic is found': (lambda app: app.create().write('a'), lambda app: app.write('a'), USED),
    'a topic name': (lambda app: app.write('a', topic='t-xQz'), lambda app: app.write('a', topic='t-Kpw'), MADE_UP),
    'a name and offsets': (lambda app: app.commit(3, group='a:xQz'), lambda app: app.commit(6, group='a:Kpw'), USED),
    'a record has moved': (
        lambda app: app.write('a', 'b').write('c', topic='dead').commit(3, topic='in'),
        lambda app: app.write('a').write('b', 'c', topic='dead').commit(6, topic='in'),
        None,
    ),
    'records change places': (
        lambda app: app.write('k=a', 'k=b').commit(3, topic='in'),
        lambda app: app.write('k=b', 'k=a').commit(6, topic='in'),
        None,
    ),
    'an older partition': (lambda app: app.write('a').commit(1), lambda app: app.write('a').commit(1, 4), USED),
    'a name in a deletion': (lambda app: truncate(app, 'xQz'), lambda app: truncate(app, 'Kpw'), MADE_UP),
    'a group with a colon': (lambda app: clean_up(app, 'xQz'), lambda app: clean_up(app, 'Kpw'), MADE_UP),
    'other settings': (lambda app: app.create(), lambda app: app.create(settings={'a': 'b'}), None),
    'another error': (lambda app: app.create().write('a'), lambda app: app.create(error=29).write('a'), None),
    'a missing commit': (lambda app: app.write('a').commit(3, topic='in'), lambda app: app.write('a'), None),
    'a record too': (
        lambda app: app.write('a').commit(3, topic='in'),
        lambda app: app.write('b').commit(6, topic='in'),
        None,
    ),
}


@pytest.mark.parametrize('case', CASES)
def test_advice(app, rerun, stored, case):
    first, second, phrase = CASES[case]
    first(app).golden('--effects', '--update', stored)
    advice = second(rerun).golden('--check', stored, status=1).stderr
    assert phrase in advice if phrase else advice == ''
    assert 'CommittedOffset' not in advice
