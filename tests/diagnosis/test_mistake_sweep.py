"""Every API version is written with each mistake, which must be named. Other faulty messages must get no false name.

The tests print their figures with pytest's option -s. KAFKASHARK_SEED chooses another seed than 1.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import collections
import dataclasses
import os
import random
import re

import kafkatest
import sampling
from faulty_encoder import FaultyEncoder, Mistake, random_struct, versions_of_all_messages
from kafkatraffic import Traffic
from one_place_encoder import KINDS, OnePlaceEncoder

SEED = os.environ.get('KAFKASHARK_SEED', '1')
MESSAGES_PER_VERSION = 4
CLIENT_IDS = ('rdkafka', 'app', 'consumer-billing-1', '', None)
SEVERAL = '(one of several that fit)', '(a likely one of many that fit)'
EARLY_END = 'ends early'
REFUSAL = 'and the rest fits neither'  # This says only that an ApiVersions response with an error does not decode.

# By whether the version is flexible, and by what the encoder has done.
NAMES = {
    (True, Mistake(counts=True)): 'arrays have int32 counts',
    (True, Mistake(lengths=True)): 'strings and bytes have int16 and int32 lengths',
    (True, Mistake(counts=True, lengths=True)): 'all counts and lengths are int32 or int16',
    (True, Mistake(nested_tag_counts=True)): 'nested structs have no tag count',
    (True, Mistake(nested_tag_counts=True, tagged_tag_counts=True)): 'nested structs have no tag count',
    (True, Mistake(tagged_tag_counts=True)): 'a struct in a tagged field has no tag count',
    (True, Mistake(markers=True)): 'a nullable struct has no marker',
    (True, Mistake(client_id=True)): 'the client ID in the header has a compact length',
    (False, Mistake(client_id=True)): 'the client ID in the header has a compact length',
    (False, Mistake(counts=True)): 'arrays have compact counts',
    (False, Mistake(lengths=True)): 'strings and bytes have compact lengths',
    (False, Mistake(counts=True, lengths=True)): 'all counts and lengths are compact',
}


@dataclasses.dataclass
class Case:
    api: str
    is_request: bool
    encoder: FaultyEncoder
    header: bytes
    body: bytes
    info: str = ''
    experts: tuple[str, ...] = ()

    @property
    def mistakes(self):
        return [text for text in self.experts if text.startswith('Likely mistake')]

    def __repr__(self):
        return f'{self.encoder.title} {self.header.hex()} {self.body.hex()}: {self.mistakes or self.info}'


def random_cases(mistake, count=MESSAGES_PER_VERSION):
    for api, is_request, version in sampling.chosen(list(versions_of_all_messages())):
        name = api + ('Request' if is_request else 'Response')
        rng = random.Random(f'{SEED} {name} {version}')
        for _ in range(count):
            encoder = FaultyEncoder(name, version, mistake)
            values = random_struct(rng, encoder, encoder.schema['fields'])
            yield Case(api, is_request, encoder, encoder.header(rng.choice(CLIENT_IDS)), encoder.body(values))


def dissect(cases, folder):
    """Gives each case its Info and its expert infos. Each has a connection of its own."""
    net, frames = Traffic(), {}
    for number, case in enumerate(cases):
        net.CLIENT = bytes((10, 1, *divmod(number, 256)))
        connection = net.connection(client_port=50000)
        if not case.is_request:
            request = FaultyEncoder(case.api + 'Request', case.encoder.version, Mistake())
            connection.request(request.header('app') + request.body({'Acks': 1} if case.api == 'Produce' else {}))
        frames[connection.stream(case.is_request, kafkatest.framed(case.header + case.body))] = case
    fields = '-eframe.number', '-e_ws.col.Info', '-ekafka.expert_message'
    for line in net.run(folder, '-Ykafka', '-okafka.find_causes:FALSE', '-Tfields', '-Eaggregator=\1', *fields).split(
        '\n'
    )[:-1]:
        number, info, experts = line.split('\t')
        if case := frames.get(int(number)):
            case.info, case.experts = info, tuple(filter(None, experts.split('\1')))
    assert all(case.info for case in cases)
    return cases


def does_not_decode(case):
    return '[malformed]' in case.info or any(
        re.match('Trailing data|.* must not be null', text) for text in case.experts
    )


def faulty_cases(is_flexible, mistake, folder):
    """The messages in which the encoder has made the whole mistake, and which do not decode."""
    is_common = mistake.counts or mistake.lengths or mistake.nested_tag_counts or mistake.client_id
    cases = random_cases(mistake, MESSAGES_PER_VERSION * (1 if is_common else 4))
    changed = [case for case in cases if case.encoder.is_flexible == is_flexible and case.encoder.made == mistake]
    return list(filter(does_not_decode, dissect(changed, folder)))


def test_each_mistake_gets_its_name_and_no_other(tmp_path):
    all_faulty = all_named = 0
    for (is_flexible, mistake), name in NAMES.items():
        faulty = faulty_cases(is_flexible, mistake, tmp_path)
        named = [case for case in faulty if case.mistakes]
        several = sum(len(case.mistakes) > 1 for case in named)
        print(f'{name}: {len(named)} of {len(faulty)} named, {several} of them as one of several')
        assert len(named) >= 0.75 * len(faulty)
        for case in named:
            assert any(name in text for text in case.mistakes), case
            assert all(text.endswith(SEVERAL) == (len(case.mistakes) > 1) for text in case.mistakes), case
            assert '[malformed]' in case.info
        all_faulty += len(faulty)
        all_named += len(named)
    print(f'{all_named} of {all_faulty} named')
    assert all_named >= 0.95 * all_faulty > 1000


def cases_with_one_place():
    """For each version and each kind of mistake, a random message with that mistake in a random place."""
    for api, is_request, version in sampling.chosen(list(versions_of_all_messages())):
        name = api + ('Request' if is_request else 'Response')
        rng = random.Random(f'{SEED} {name} {version}')
        for kind in KINDS:
            valid = OnePlaceEncoder(name, version)
            values = random_struct(rng, valid, valid.schema['fields'])
            valid.body(values)
            if places := [place for place in valid.possible if place.kind == kind]:
                encoder = OnePlaceEncoder(name, version, rng.choice(places), rng.random())
                yield Case(api, is_request, encoder, encoder.header(rng.choice(CLIENT_IDS)), encoder.body(values))


def test_a_mistake_in_one_place_is_among_three_answers(tmp_path):
    faulty, true, false = collections.Counter(), collections.Counter(), collections.Counter()
    for case in filter(does_not_decode, dissect(list(cases_with_one_place()), tmp_path)):
        kind, is_named = case.encoder.place.kind, any(map(case.encoder.is_named_by, case.mistakes))
        assert len(case.mistakes) <= 3, case
        faulty[kind] += 1
        true[kind] += is_named
        false[kind] += bool(case.mistakes) and not is_named
    for kind in KINDS:
        print(f'{kind}: {true[kind]} of {faulty[kind]} named, and {false[kind]} get only other names')
    print(f'{true.total()} of {faulty.total()} named, and {false.total()} get only other names')
    assert true.total() >= 0.8 * faulty.total() > 300


def test_a_valid_message_has_no_mistake(tmp_path):
    cases = dissect(list(random_cases(Mistake())), tmp_path)
    assert [case for case in cases if case.mistakes or does_not_decode(case)] == []


def test_zeros_after_a_valid_message_get_no_name(tmp_path):
    rng = random.Random(SEED)
    cases = [dataclasses.replace(case, body=case.body + bytes(rng.randrange(1, 5))) for case in random_cases(Mistake())]
    named = [case for case in dissect(cases, tmp_path) if case.mistakes]
    # The other version of the header differs by just one zero.
    assert [case for case in named if 'has header' not in case.mistakes[0] and REFUSAL not in case.mistakes[0]] == []


def test_a_message_that_ends_early_gets_no_false_name(tmp_path):
    rng, cases = random.Random(SEED), []
    for case in random_cases(Mistake()):
        lengths = {len(case.body) - rng.randrange(1, 5), rng.randrange(len(case.body) + 1)}
        cases += [dataclasses.replace(case, body=case.body[:n]) for n in lengths if 0 <= n < len(case.body)]
    named = [case for case in dissect(cases, tmp_path) if case.mistakes and REFUSAL not in case.mistakes[0]]
    print(f'{len(named)} of {len(cases)} messages that end early also fit a mistake')
    assert [case for case in named if not any(EARLY_END in text for text in case.mistakes)] == []


def is_true_of_damage(text, before, after):
    """A changed byte is a mistake in its own right if it is a size or a length."""
    if 'wrong size' in text or 'marker 0' in text:
        return f'begins with hex {after:02x} where {before:02x} is due' in text
    if '(N + 1)' in text:
        return after == before - 1
    if 'is too small' in text:
        return after < before
    return REFUSAL in text or text.endswith(SEVERAL)


def test_a_damaged_message_seldom_gets_a_false_name(tmp_path):
    rng, cases, damages = random.Random(SEED), [], []
    for case in random_cases(Mistake(), 2 * MESSAGES_PER_VERSION):
        if case.body:
            body, at = bytearray(case.body), rng.randrange(len(case.body))
            body[at] ^= rng.randrange(1, 256)
            cases.append(dataclasses.replace(case, body=bytes(body)))
            damages.append((case.body[at], body[at]))
    false = [
        case
        for case, (before, after) in zip(dissect(cases, tmp_path), damages, strict=True)
        if not all(is_true_of_damage(text, before, after) for text in case.mistakes)
    ]
    named = sum(bool(case.mistakes) for case in cases)
    print(f'{named} of {len(cases)} damaged messages get a name, and {len(false)} a false one')
    # A damaged count or length can give the very bytes of a mistake in one field, but not of one in the whole message.
    of_whole_message = '|'.join([*NAMES.values(), 'has header', 'is a valid'])
    assert [case for case in false if re.search(of_whole_message, case.mistakes[0])] == []
    assert len(false) <= 0.002 * len(cases)
