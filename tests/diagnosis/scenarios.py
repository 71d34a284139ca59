"""A small capture for each cause, and a harmless capture that differs from it in one respect.

A scenario has the name of its cause, and builds the lookalike if `faulty` is false. It may return a snapshot length.
Both are also built in the forms of forms.py, and form_checks.py says what the diagnosis must then find.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import audit
import form_checks
import page_audit
import replaying
from kafkatraffic import Traffic

ABOUT_COPIES = 'duplicate_packets'


def findings(build, faulty, folder, *options):
    net = Traffic()
    net.write(folder / 'traffic.pcap', build(net, faulty) or 262144)
    return replaying.findings(folder / 'traffic.pcap', *options)


def verdict(build, faulty, folder):
    return sorted((f['cause'], f['severity']) for f in findings(build, faulty, folder) if f['cause'] != ABOUT_COPIES)


def with_tripled_packets(build):
    def build_tripled(net, faulty):
        snapshot_length = build(net, faulty)
        net.triple()
        return snapshot_length

    return build_tripled


def scenario(*phrases):
    """Turns a scenario into a test, with phrases that the summary or evidence of its finding must contain."""

    def register(build):
        def test(tmp_path):
            first = findings(build, True, tmp_path)[0]
            assert first['cause'] == build.__name__
            assert first['advice']
            for phrase in phrases:
                assert phrase in first['summary'] + first['evidence'], (phrase, first['summary'], first['evidence'])
            assert page_audit.audit(tmp_path / 'traffic.pcap') == []
            assert build.__name__ not in [finding['cause'] for finding in findings(build, False, tmp_path)]
            assert audit.audit(tmp_path / 'traffic.pcap') == []
            tripled = with_tripled_packets(build)
            for faulty in (True, False) if build.__name__ != ABOUT_COPIES else ():
                once, thrice = verdict(build, faulty, tmp_path), verdict(tripled, faulty, tmp_path)
                assert once == thrice, (once, thrice)

        def test_in_other_forms(tmp_path):
            failures = form_checks.failures(build, tmp_path)
            assert not failures, failures

        build.__globals__['test_' + build.__name__] = test
        build.__globals__[f'test_{build.__name__}_in_other_forms'] = test_in_other_forms
        return build

    return register
