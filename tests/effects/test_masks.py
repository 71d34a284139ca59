"""A mask hides only what varies. The captures begin at 2023-11-14T22:13:20Z.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import json

import pytest

A, B, C = (f'3f2b8c1e-9a4d-4e6f-8b1a-0c5d7e9f2a4{digit}' for digit in '321')
NOW = '2023-11-14T22:13:20Z'
PAST = '2020-02-02T02:02:02Z'
TIME = '<YYYY-MM-DDThh:mm:ssZ>'


def assert_shown(app, shown, *options):
    """`shown` has the expected text of each value."""
    app.write(*((b'k', value.encode('utf-8', 'surrogateescape')) for value in shown))
    assert app.effects(*options)[1:] == [f'"k" in partition 0: {text}' for text in shown.values()]


def test_equal_uuids_have_equal_numbers_in_names_keys_values_and_headers(app):
    app.write((B.encode(), f'{A} {C}'.encode(), [(b'h', B.upper().encode())]), topic=f't-{A}')
    assert app.effects() == ['wrote to t-<uuid-1>', '"<uuid-2>": "<uuid-1> <uuid>" with headers h="<UUID-2>"']
    assert app.effects('--keep', 'uuids')[1] == f'"{B}" in partition 0: "{A} {C}" with headers h="{B.upper()}"'


def test_the_uuid_in_the_key_of_a_header_does_not_decide_its_place(app):
    app.write((None, b'v', [(A.encode(), b'1'), (B.encode(), b'2')]))
    assert app.effects()[1] == '"v" with headers <uuid>="1", <uuid>="2"'


def test_times_keep_their_form(app):
    shown = {
        '2023-11-14T22:13:20.6Z': f'"{TIME}"',
        '2023-11-15 07:13:20+09:00': '"<YYYY-MM-DD hh:mm:ssZ>"',
        '2023-11-14T14:13:20,250,EUR': '"<YYYY-MM-DDThh:mm:ss>,250,EUR"',
        '2023-11-14 14:13:20,250 INFO': '"<YYYY-MM-DD hh:mm:ss> INFO"',
        '2023-11-14 14:13:20,250': '"<YYYY-MM-DD hh:mm:ss>"',
        'at "2023-11-14 14:13:20,250"': r'"at \"<YYYY-MM-DD hh:mm:ss>\""',
        '2023-11-14T14:13:20-0001': '"<YYYY-MM-DDThh:mm:ss>-0001"',
        f'2023-11-14T14:13:20-0500{A[4:]}': '"<YYYY-MM-DDThh:mm:ss>-<uuid>"',
        PAST: f'"{PAST}"',
        '<uuid>': r'"\u003cuuid>"',
    }
    assert_shown(app, shown)


@pytest.mark.parametrize(
    ('before', 'after', 'status'),
    [
        (NOW, PAST, 0),
        (NOW, NOW[:-1], 1),
        (NOW, '1970-01-20T16:13:20Z', 1),
        (PAST, NOW, 1),
        (NOW, 'today', 1),
        (NOW, '2023-11-14T23:10:00Z', 0),
        (NOW, '2023-11-14T23:20:00Z', 1),
        ('2023-11-14T22:43:20Z', '2023-12-14T22:13:20Z', 1),  # a deadline of 30 minutes becomes one of 30 days
        (NOW[:-1], '2023-11-15T12:13:20', 0),  # the local time of the most eastern zone
        (NOW[:-1], '2023-11-15T22:13:20', 1),
    ],
)
def test_a_stored_placeholder_accepts_a_current_or_earlier_time_of_its_form(app, rerun, stored, before, after, status):
    app.write(f'{before}={before}', '3=other').commit(2).golden('--effects', '--update', stored)
    rerun.write(f'{after}={after}', '3=other').commit(2).golden('--check', stored, status=status)


def test_a_fixed_time_passes_when_its_day_comes_and_is_shown_when_it_changes(app, rerun, stored):
    stored.write_text(f'# kafkashark golden --effects, format 2\nwrote to orders\n    "{NOW}"\n')
    app.write(NOW).golden('--check', stored)
    assert f'+    "{PAST}"' in rerun.write(PAST).golden('--check', stored, status=1).stdout


@pytest.mark.parametrize(
    'values',
    [
        ['{\n"at": "2020-02-02 02:02:02,250"}', '2020-02-02 02:02:02'],
        ['[log] "2020-02-02 02:02:02,250', '2020-02-02 02:02:02,250'],
        [f'2020-02-02T02:02:02-0500{A}', '2020-02-02T02:02:02-0500'],
        [f'2020-02-02T02:02:02.{NOW}', NOW],
        ['2023-11-14T22:13:20+09:00', NOW],
    ],
)
def test_a_text_with_fixed_times_passes_its_own_check(app, stored, values):
    app.write(*values).golden('--effects', '--update', stored)
    app.golden('--check', stored)


def test_an_id_after_a_time_is_not_taken_for_its_fraction(app):
    assert_shown(app, {f'2023-11-14T22:13:20.{"b" * 32}': '"<YYYY-MM-DDThh:mm:ss>.<hex>"'}, '--ignore=/b{32}/')


def test_only_the_order_of_members_is_normalized(app):
    shown = {
        '{"b":[2,1],"a":{"d":1.10,"c":1e3}}': '{"a":{"c":1e3,"d":1.10},"b":[2,1]}',
        r'{"b": "\u00e9", "a": -0}': r'{"a": -0, "b": "\u00e9"}',
        '{"b":2,"b":1,"a":0}': '{"a":0,"b":2,"b":1}',
        f'{{\n"b":"{C}",\n"a":2}}\n': r'"{\n\"a\":2,\n\"b\":\"<uuid>\"}\n"',
        f'{{"{B}":2,"{A}":1,"z":"{B}"}}': '{"z":"<uuid-1>","<uuid>":1,"<uuid-1>":2}',
        '{"b":1,"a"}': r'"{\"b\":1,\"a\"}"',
        '[' * 5000 + ']' * 5000: '[' * 5000 + ']' * 5000,
    }
    assert_shown(app, shown)
    assert app.write('{"b":1,"a":2}=v').effects()[-1] == '{"b":1,"a":2} in partition 0: "v"'


def test_an_ignored_value_keeps_its_type(app):
    masks = {'-1.5': '*', '"1"': '"*"', 'null': 'null', 'false': 'true|false', '[1]': '[*]', '{"a":1}': '{*}'}
    masks[f'"{PAST}"'] = f'"{TIME}"'
    assert_shown(app, {f'{{"at":{value}}}': f'{{"at":{mask}}}' for value, mask in masks.items()}, '--ignore', 'at')
    app.write((b'k', b'v', [(b'at', None), (b'at', b'1'), (b'at', PAST.encode())]))
    assert app.effects('--ignore', 'at')[-1].endswith(f'at=null, at=*, at="{TIME}"')
    assert app.effects('--ignore', 'value')[1].endswith(': {*}')


def test_a_pattern_masks_only_its_matches(app):
    shown = {
        'order 3fa85f64 paid': '"order * paid"',
        '{"log":"took 5 ms","n":12345678,"ok":true}': '{"log":"*","n":*,"ok":true}',
        f'{A} 2023-11-14T22:13:20.123456789Z': f'"<uuid-1> {TIME}"',
        f'id {A.replace("-", "")} {"b" * 32}': '"id <hex-1> <hex>"',
        '\udcff\1\2\3\4:3fa85f64\5': '0xff010203043a*05',
    }
    assert_shown(app, shown, '--ignore=/[0-9a-f]{8}/', '--ignore=/^took.*/', '--ignore=/[0-9a-f]{32}/')
    assert 'not a valid regular expression' in app.failure('--ignore', '/(/')
    assert 'matches no field' in app.failure('--ignore', '/Q*/')


def test_an_added_record_does_not_renumber_the_diff(app, rerun, stored):
    records = [f'{{"cents":{cents},"id":"{uuid}","root":"{uuid}"}}' for cents, uuid in enumerate([A, B, C])]
    app.write(*records[1:]).golden('--effects', '--update', stored)
    diff = rerun.write(*records).golden('--check', stored, status=1).stdout.splitlines()
    assert [line for line in diff[2:] if line[0] in '+-'] == ['+    {"cents":0,"id":"<uuid-3>","root":"<uuid-3>"}']


def test_a_failure_names_the_member_that_changed(app, rerun, stored):
    def record(price):
        value = {f'field{number}': ': a with headers b' for number in range(40)} | {'items': [{}, {'price': price}]}
        return f'{{"id": "{A}"}}={json.dumps(value)}'

    app.write(record(5)).golden('--effects', '--update', stored)
    diff = rerun.write(record(6)).golden('--check', stored, status=1).stdout
    assert diff.endswith('\n? value.items[1].price: 5 -> 6\n')
