"""Each conversation of the .case files in this folder is a test. README.md describes their format.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: quick

import pytest

import casefiles

CASES = casefiles.read_all()


@pytest.fixture(scope='module')
def capture(tmp_path_factory):
    return str(tmp_path_factory.mktemp('cases') / 'cases.pcap')


@pytest.fixture(scope='module')
def dissection(capture):
    return casefiles.dissect(CASES, capture)


@pytest.mark.parametrize('case', CASES, ids=lambda case: f'{case.file}: {case.name}')
def test_case(capture, dissection, case):
    if faults := casefiles.faults(case, *dissection):
        frames = ','.join(str(message.frame) for message in case.messages)
        command = f"scripts/tshark -2 -O kafka -r {capture} -Y 'frame.number in {{{frames}}}'"
        pytest.fail('\n'.join([*faults, f'To see the messages, run: {command}']), pytrace=False)


def test_a_misspelled_field_fails_only_its_own_case(tmp_path):
    request = 'An ApiVersions request.\n> 0012 0000 00000001 s"shop"\n'
    (tmp_path / 'a.case').write_text(
        f'== right\n{request}    kafka.client_id = shop\n== wrong\n{request}    no kafka.clent_id\n'
    )
    cases = casefiles.read(tmp_path / 'a.case')
    dissection = casefiles.dissect(cases, str(tmp_path / 'a.pcap'))
    faults = [casefiles.faults(case, *dissection) for case in cases]
    assert faults == [[], ['a.case:8: wrong: there is no field kafka.clent_id']]
