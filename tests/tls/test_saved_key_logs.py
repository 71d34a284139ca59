"""Key logs as users save them. Only the plugin decrypts these connections, so its reader is the one under test.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import re
from collections.abc import Callable
from pathlib import Path

import pytest

import damage
import talks
from talks import Reading, Scene, Talk, connect
from tlsrecords import TLS12_AES128, TLS13_AES128, TLS13_AES256
from tlstraffic import TlsTraffic

BLOCK_SIZE = 65536  # of the plugin's reader


def with_wrong_secrets(text: str) -> str:
    return re.sub(r'(?m)\w{8}$', '00000000', text)


# Each changes the lines of one session. The key log is the concatenation of all results.
FORMS: dict[str, Callable[[str], str]] = {
    'bom': lambda text: '\ufeff' + text,
    'bom-before-a-needed-line': lambda text: '\ufeff' + ''.join(text.splitlines(keepends=True)[::-1]),
    'crlf': lambda text: text.replace('\n', '\r\n'),
    'upper-case': str.upper,
    'comments': lambda text: ''.join(f'# TLS secrets, Köln\n\n{line}' for line in text.splitlines(keepends=True)),
    'indented': lambda text: re.sub(r'(?m)^(?=.)', ' \t', text),
    'trailing-spaces': lambda text: text.replace('\n', '  \n'),
    'twice': lambda text: text * 2,
    'corrected-later': lambda text: with_wrong_secrets(text) + text,
    'cut-copy-afterwards': lambda text: text + text[:-7] + '\n',
    'other-labels': lambda text: text + with_wrong_secrets(text).replace('TRAFFIC_SECRET_0', 'TRAFFIC_SECRET_1'),
    'after-zeros': lambda text: '\0' * 100 + '\n' + text,
    'after-a-long-line': lambda text: 'x' * 3 * BLOCK_SIZE + '\n' + text,
    'no-last-line-feed': str.rstrip,
}


def from_the_middle(net: TlsTraffic) -> Talk:
    return connect(net, (TLS13_AES128, TLS13_AES256)[net.next_client_port % 2], late=True).chat([20])


@pytest.fixture(scope='module')
def scene(tmp_path_factory: pytest.TempPathFactory) -> Scene:
    scene = talks.build(dict.fromkeys(FORMS, from_the_middle), tmp_path_factory.mktemp('logs'))
    text = ''.join(change(secrets.key_log()) for change, secrets in zip(FORMS.values(), scene.net.logged, strict=True))
    scene.keys.write_bytes(text.encode())
    return scene


@pytest.fixture(scope='module')
def reading(scene: Scene) -> Reading:
    return scene.read()


@pytest.mark.parametrize('form', FORMS)
def test_form(scene: Scene, reading: Reading, form: str) -> None:
    talks.check(scene.talks[form], reading)


def test_line_across_two_blocks_and_session_id_of_javas_agent(tmp_path: Path) -> None:
    net = TlsTraffic()
    middle = from_the_middle(net)
    lossy = damage.damaged(net, TLS12_AES128, 9093, damage.long_hole)
    session = lossy.client.session
    by_session_id = (
        f'RSA Session-ID:{session.session_id.hex()} Master-Key:{net.logged[1].by_label["CLIENT_RANDOM"].hex()}\n'
    )
    lines = net.logged[0].key_log()
    capture, keys = net.save(tmp_path)
    keys.write_text('\n' * (BLOCK_SIZE - len(lines) + 33) + lines + by_session_id, encoding='ascii')
    reading = talks.read(capture, f'-otls.keylog_file:{keys}')
    talks.check(middle, reading)
    talks.check(lossy, reading)
