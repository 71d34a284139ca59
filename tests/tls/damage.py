"""Connections whose handshake was sent during the capture, and whose segments are lost, late or repeated.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import random
from collections.abc import Callable
from functools import partial

import talks
from talks import JAVA_PADDING, Talk, connect
from tlsrecords import SUITES, Suite, Tls13Writer
from tlstraffic import TlsTraffic

UNUSUAL_PORT = 47391
SMALL = 20, 3000


def lost_message(talk: Talk, from_client: bool) -> None:
    talk.chat(SMALL).produce()
    talk.lose(talk.frames_of(talk.sent[-2 if from_client else -1]))


def lost_segment(talk: Talk, from_client: bool, index: int) -> None:
    """The message has two records. The first ends in the segment with the index 11."""
    talk.chat(SMALL)
    message = talk.produce(20000).sent[-2] if from_client else talk.fetch(20000).sent[-1]
    talk.lose([talk.frames_of(message)[index]])


def lost_first_request(talk: Talk) -> None:
    talk.produce().lose(talk.frames_of(talk.sent[0]))


def long_hole(talk: Talk) -> None:
    start = len(talk.chat(SMALL).net.frames)
    talk.chat([20] * 20).lose(talk.net.frames[start:])


def lost_in_pipeline(talk: Talk) -> None:
    talk.chat(SMALL).produce(500, count=20)
    talk.lose([talk.frames(True)[-4]])


def lost_at_random(talk: Talk) -> None:
    start = len(talk.chat(SMALL).net.frames)
    talk.chat().produce(300, count=10, like_java=True).chat(SMALL)
    talk.lose(random.Random(talk.port).sample(talk.net.frames[start:], 6))


def lost_with_other_padding(talk: Talk) -> None:
    """OpenSSL can pad to a multiple of a size, so one record does not tell the padding of the next."""
    writer = talk.client.session.writers[True]
    assert isinstance(writer, Tls13Writer)
    writer.padding = 100
    talk.produce()
    writer.padding = 60
    talk.produce(3000).lose(talk.frames_of(talk.sent[-2])[1:2])


def lost_key_updates(talk: Talk, from_client: bool, count: int) -> None:
    start = len(talk.chat(SMALL).net.frames)
    for _ in range(count):
        talk.produce().client.key_update(from_client)
    talk.produce().lose(talk.net.frames[start:])


def lost_key_update_alone(talk: Talk) -> None:
    talk.chat(SMALL).client.key_update(True)
    talk.lose(talk.net.frames[-1:])


def late_segment(talk: Talk, from_client: bool, index: int) -> None:
    talk.chat(SMALL)
    message = talk.produce(20000).sent[-2] if from_client else talk.fetch(20000).sent[-1]
    talk.delay(talk.frames_of(message)[index], 2)


def late_in_first_request(talk: Talk) -> None:
    talk.produce(3000).delay(talk.frames_of(talk.sent[0])[0])


def late_after_its_answer(talk: Talk, size: int) -> None:
    """A capture of several interfaces may have a request after its acknowledgment."""
    talk.chat(SMALL).produce(size).produce()
    for frame in talk.frames_of(talk.sent[-4]):
        talk.delay(frame, len(talk.net.frames))


def repeated_segments(talk: Talk) -> None:
    talk.chat(SMALL)
    for frame in talk.frames_of(talk.sent[0]) + talk.frames_of(talk.sent[4]) + talk.frames_of(talk.sent[7]):
        talk.repeat(frame, 2)


def late_and_lost(talk: Talk) -> None:
    lost_segment(talk, True, 3)
    late_segment(talk, True, 3)


def split_handshake(talk: Talk, segment: int = 60) -> None:
    usual = talk.client.SEGMENT
    talk.client.SEGMENT = segment
    talk.client.shake_hands()
    talk.client.SEGMENT = usual


def late_in_handshake(talk: Talk, from_client: bool, index: int) -> None:
    split_handshake(talk)
    talk.delay(talk.frames(from_client)[index])


def repeated_handshake(talk: Talk) -> None:
    split_handshake(talk)
    for frame in talk.frames(True) + talk.frames(False):
        talk.repeat(frame, 2)


def lost_finished(talk: Talk, from_client: bool) -> None:
    split_handshake(talk)
    talk.lose(talk.frames(from_client)[-1:])


Damage = Callable[[Talk], None]
SIDES = {'request': True, 'response': False}
AFTER_HANDSHAKE: dict[str, Damage] = {
    **{f'lost-{side}': partial(lost_message, from_client=SIDES[side]) for side in SIDES},
    **{
        f'lost-{place}-of-{side}': partial(lost_segment, from_client=SIDES[side], index=index)
        for side in SIDES
        for place, index in {'start': 0, 'middle': 3, 'record-header': 11, 'end': -1}.items()
    },
    'lost-first-request': lost_first_request,
    'long-hole': long_hole,
    'lost-in-pipeline': lost_in_pipeline,
    'lost-at-random': lost_at_random,
    'late-start-of-request': partial(late_segment, from_client=True, index=0),
    'late-middle-of-response': partial(late_segment, from_client=False, index=10),
    'late-in-first-request': late_in_first_request,
    'late-after-its-answer': partial(late_after_its_answer, size=20),
    'long-and-late-after-its-answer': partial(late_after_its_answer, size=3000),
    'repeated': repeated_segments,
    'late-and-lost': late_and_lost,
}
IN_HANDSHAKE: dict[str, Damage] = {
    'late-client-hello': partial(late_in_handshake, from_client=True, index=0),
    'late-server-hello': partial(late_in_handshake, from_client=False, index=0),
    'late-client-finished': partial(late_in_handshake, from_client=True, index=-2),
    'repeated-handshake': repeated_handshake,
    'lost-client-finished': partial(lost_finished, from_client=True),
    'lost-server-finished': partial(lost_finished, from_client=False),
}
OF_TLS13: dict[str, Damage] = {
    'lost-with-other-padding': lost_with_other_padding,
    'lost-key-update-alone': lost_key_update_alone,
    'lost-key-update-of-client': partial(lost_key_updates, from_client=True, count=1),
    'lost-key-update-of-broker': partial(lost_key_updates, from_client=False, count=1),
}
OF_TLS13_GCM: dict[str, Damage] = {'lost-key-updates': partial(lost_key_updates, from_client=False, count=12)}


def damaged(net: TlsTraffic, suite: Suite, port: int, damage: Damage) -> Talk:
    padding = JAVA_PADDING if suite.key_size == 32 else 0
    talk = connect(net, suite, port=port, handshake=damage not in IN_HANDSHAKE.values(), padding=padding)
    damage(talk)
    return talk.chat(SMALL)


def cases(suite_name: str, port: int) -> dict[str, talks.Case]:
    suite = SUITES[suite_name]
    kinds = AFTER_HANDSHAKE | IN_HANDSHAKE
    if suite.is_tls13:
        kinds |= OF_TLS13
    if suite.is_tls13 and suite.cipher.endswith('gcm'):
        kinds |= OF_TLS13_GCM
    return {
        f'{suite_name}-{port}-{name}': partial(damaged, suite=suite, port=port, damage=damage)
        for name, damage in kinds.items()
    }
