"""What the diagnosis must find when a scenario is built in the forms of forms.py.

Each form gives the scenario's cause, a more general one, or a line that names the skipped check and for whom. The
lookalike raises no new alarm.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re

import forms
import replaying

# What remains of a cause if the capture lacks the fact that tells it apart. Each names the same failed requests.
MORE_GENERAL = {
    'broker_pause': 'slow',
    'idle_reset': 'unanswered',
    'leader_change': 'retriable_error',
    'one_direction': 'dropped_packets',
    'removed_version': 'unanswered',
    'same_advertised_address': 'retriable_error',
    'sasl_on_plaintext': 'access_denied',
    'sasl_session_expired': 'unanswered',
    'transaction_timeout': 'fenced',
    'wrong_broker': 'retriable_error',
}

# These causes are only a note, which says "probably", if the capture lacks a fact.
LESS_CERTAIN = {'skipped_to_latest': 'only earlier Metadata shows that the partition is new, and not merely quiet'}

# These scenarios lose the rest of their beginning, but keep the exchanges that are the incident.
INCIDENT_IN_SETUP = {
    'advertised_unreachable': ['Metadata'],  # only it shows that the refused port is Kafka's
    'broker_restart': ['Metadata'],  # a broker disappears from the list of the first response
    'leader_imbalance': ['Metadata'],  # the scenario is one response
    'partial_view': ['Metadata'],  # the scenario is one response
    'reassignment': ['Metadata'],  # the replicas differ from those in the first response
    'rebalance': ['JoinGroup', 'SyncGroup'],  # a rebalance consists of these
    'under_replicated': ['Metadata'],  # the scenario is one response
}
SETUP_HINT = '. If the first exchanges are the incident, list their APIs in INCIDENT_IN_SETUP in form_checks.py'

# A healthy minute contradicts these scenarios.
NEVER_HEALTHY = {
    'advertised_unresolvable': 'a client that has written to the only broker has resolved its name',
    'duplicate_packets': 'the point of capture would have copied the packets of that minute too',
    'no_kafka': 'the capture would have Kafka messages',
    'tls_not_decrypted': 'most of the capture would be readable, which makes it a note',
}


def built(build, faulty, net, path):
    snapshot_length = build(net, faulty)
    net.finish()
    net.write(path, snapshot_length or 262144)
    return net


def causes(path):
    """Whether each cause in a capture is a warning or an error."""
    found = replaying.findings(path, '--no-close')
    return {f['cause']: any(g['cause'] == f['cause'] and g['severity'] != 'note' for g in found) for f in found}


def is_said_to_be_skipped(cause, path):
    section = ' '.join(replaying.page(path, '--no-close').partition('What could not be seen:')[2].split())
    return re.search(rf'- Not checked, because [^:]*: (?:[^;]*; )*{cause} for (the group \w|\S+ \(10\.)', section)


def variants(build, faulty, folder):
    """Writes the scenario in each form that applies to it, and yields the form's name and the path."""
    cause = build.__name__
    plain = built(build, faulty, forms.Plain(), folder / 'Plain.pcap')
    seen = [[]]  # a lookalike may consist of its beginning
    for form in forms.FORMS:
        if form is forms.AfterHealthyMinute and cause in NEVER_HEALTHY:
            continue
        net = form(plain, INCIDENT_IN_SETUP.get(cause, ())) if form is forms.WithoutBeginning else form(plain)
        path = folder / f'{form.__name__}-{"faulty" if faulty else "harmless"}.pcap'
        if built(build, faulty, net, path).changes > 0 and (net.frames not in seen or (faulty and not net.frames)):
            assert net.frames != plain.frames
            seen.append(net.frames)
            yield form.__name__, path


def failures(build, folder):
    """A sentence for each form in which the diagnosis is wrong."""
    cause, plain, wrong = build.__name__, folder / 'Plain.pcap', []
    for form, path in variants(build, True, folder):
        found = causes(path)
        is_same = cause in found and (found[cause] or cause in LESS_CERTAIN or not causes(plain)[cause])
        if not (is_same or MORE_GENERAL.get(cause) in found or is_said_to_be_skipped(cause, path)):
            hint = SETUP_HINT if form == forms.WithoutBeginning.__name__ else ''
            wrong.append(f'{form} gives {found}{hint}')
    for form, path in variants(build, False, folder):
        alarms = [name for name, is_alarm in causes(path).items() if is_alarm]
        before = causes(plain) if alarms else {}
        wrong += [f'{form} gives the lookalike {name}' for name in alarms if not before.get(name)]
    return wrong
