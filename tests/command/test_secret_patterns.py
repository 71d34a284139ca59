"""The plugin and the commands find the same secrets in names, although each has its own copy of the pattern.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import ast
import re
from pathlib import Path

import kafkatest
from kafkashark.concealing import secret_apis
from kafkatraffic import Traffic

UUID = '-0a1b2c3d-0000-4000-8000-0123456789ab'
# Each name, and what must remain of it
NAMES = {
    'password=hush': 'password=*',
    'a;AccountKey=hush==;b': 'a;AccountKey=*;b',
    'api.key=hush&pwd=hush2': 'api.key=*&pwd=*',
    'b secret="hu sh" c': 'b secret="*" c',
    "c TOKEN='hu sh' d": "c TOKEN='*' d",
    'd?sig=hush': 'd?sig=*',
    f'signature=hush{UUID}': f'signature=*{UUID}',
    'amqp://user:hu@sh@host/x': 'amqp://user:*@host/x',
    'e eyJhbGciOiJub25lIn0.e30.x y': 'e eyJ* y',
    f'eyJhbGciOiJub25lIn0.e30{UUID}': f'eyJ*{UUID}',
    'cflt' + 'a+/0' * 15: 'cflt*',
    'app_eyJhbGciOiJub25lIn0.e30.x': 'app_eyJ*',
    'Bearer%20eyJhbGciOiJub25lIn0.e30.x': 'Bearer%20eyJ*',
    'BearereyJhbGciOiJub25lIn0.eyJzdWIiOiJhIn0.x': 'BearereyJ*',
    'app_cflt' + 'a+/0' * 15: 'app_cflt*',
    'e%26sig=hush': 'e%26sig=*',
}
HARMLESS = ['design=a', 'password', 'passwd=', 'https://host:443/a@b', 'eyJshort', 'keyJ' + 'a' * 20, 'cflt' + 'a' * 59]
HARMLESS += ['heyJude-the-long-running-service', 'heyJude-the-long-running-service.eu.example', 'xcflt' + 'a' * 60]


def pattern_of_plugin():
    """Return the macro SECRET as a text."""
    source = Path(kafkatest.ROOT, 'plugin/types/safe_text.c').read_text(encoding='utf-8').replace('\\\n', '')
    macros = dict(re.findall(r'^#define (\w+) +(.*)', source, re.MULTILINE))

    def expanded(name):
        words = re.findall(r'"(?:\\.|[^"\\])*"|\w+', macros[name])
        return ''.join(ast.literal_eval(word) if word.startswith('"') else expanded(word) for word in words)

    return expanded('SECRET')


def test_patterns_are_the_same():
    r"""Python marks the secret with a group, and the plugin with \K before it."""
    assert re.sub(r'\((?!\?)([^()]*)\)', r'\\K\1', secret_apis.IN_NAME.pattern) == pattern_of_plugin()


def test_both_conceal_the_same_parts_of_names(tmp_path):
    """This also covers the flags of the patterns, and the quick tests that precede them."""
    expected = NAMES | {name: name for name in HARMLESS}
    net = Traffic()
    for name in expected:
        net.connect(name).heartbeat()
    lines = net.run(tmp_path, '-qzkafka,exchanges').splitlines()
    header, *rows = (line.split('\t') for line in lines)
    assert [row[header.index('client_id')] for row in rows] == list(expected.values())
    assert {name: secret_apis.concealed(name) for name in expected} == expected
    assert all(secret_apis.MARK.search(name) for name in NAMES)
