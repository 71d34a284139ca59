"""Opens the page of kafkashark explain in headless Chromium.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import pytest
from playwright.sync_api import sync_playwright

import kafkarecords
import planted
from kafkatraffic import Traffic
from waiting import TIMEOUT

HOSTILE = """</span></script><img src=x onerror=alert(1)>"'&amp;{title}"""


@pytest.fixture(scope='module')
def browser(require_tool):
    chromium = require_tool('chromium')
    with sync_playwright() as playwright:
        yield playwright.chromium.launch(
            executable_path=chromium, args=['--host-resolver-rules=MAP * ~NOTFOUND'], timeout=1000 * TIMEOUT
        )


@pytest.fixture
def open_page(kafkashark, browser, tmp_path):
    """Writes a page and opens it. Any console error, dialog or request for another file fails the test."""
    path, problems = tmp_path / 'page.html', []
    page = browser.new_page(offline=True, viewport={'width': 1366, 'height': 700})
    page.set_default_timeout(1000 * TIMEOUT)
    page.on('console', lambda message: message.type == 'error' and problems.append(message.text))
    page.on('pageerror', lambda error: problems.append(error))
    page.on('dialog', lambda dialog: (problems.append(dialog.message), dialog.dismiss()))
    page.on('request', lambda request: request.url == path.as_uri() or problems.append(request.url))

    def load(*arguments):
        assert kafkashark('explain', *arguments, '-o', path) == ('', '')
        page.goto(path.as_uri())
        return page

    yield load
    page.close()
    assert not problems


def lit_bytes(page):
    return bytes.fromhex(''.join(page.locator('.bytes .lit').all_text_contents()))


def test_row_and_bytes_light_up_together(open_page):
    page = open_page('FetchSnapshot', 'v1')
    response = page.locator('section').nth(1)
    response.locator('.row', has_text='batchLength int32').hover()
    assert lit_bytes(page) == b'\0\0\0\x31'
    response.locator('.bytes i').nth(0x46).hover()
    assert 'magic int8 = 2' in page.locator('.row.lit').text_content()
    assert lit_bytes(page) == b'\2'
    assert page.evaluate('document.documentElement.scrollWidth') <= 1366


def test_bytes_stay_in_view_in_a_long_message(open_page, tmp_path):
    net = Traffic()
    net.connect().ask('Metadata', 4, Topics=[{'Name': f'topic-{i:04}'} for i in range(300)])
    net.write(tmp_path / 'a.pcap')
    page = open_page(tmp_path / 'a.pcap', '--all')
    page.locator('.row', has_text='Name string = "topic-0250"').hover()
    assert lit_bytes(page) == b'\0\x0atopic-0250'
    assert 0 < page.locator('.bytes .lit').first.bounding_box()['y'] < 680


def test_row_of_decompressed_data_lights_up_the_compressed_bytes(open_page, tmp_path):
    net, record = Traffic(), kafkarecords.record(0, None, b'spelt')
    packed = kafkarecords.gzipped(record)
    net.connect().produce(kafkarecords.batch([record], attributes=1, payload=packed))
    net.write(tmp_path / 'a.pcap')
    page = open_page(tmp_path / 'a.pcap', '--frame', '4')
    page.locator('.row', has_text='spelt').last.hover()
    assert lit_bytes(page).endswith(packed)


def test_text_from_the_wire_stays_text(open_page, tmp_path):
    net = Traffic()
    net.connect(HOSTILE).produce(kafkarecords.batch([kafkarecords.record(0, None, None, [(HOSTILE.encode(), b'')])]))
    net.write(path := tmp_path / '<img src=y>.pcap')
    page = open_page(path, '--all')
    assert '</span></script><img src=x onerror=alert(1)>' in page.locator('.tree').first.text_content()
    assert page.title().endswith('<img src=y>.pcap')
    assert page.locator('img').count() == 0


def test_page_follows_the_colour_scheme(open_page):
    page, backgrounds = open_page(), set()
    assert page.locator('td', has_text='FetchSnapshot').count() == 1
    for scheme in 'light', 'dark':
        page.emulate_media(color_scheme=scheme)
        backgrounds.add(page.evaluate('getComputedStyle(document.body).backgroundColor'))
    assert len(backgrounds) == 2


def test_secrets_are_concealed(open_page, tmp_path):
    planted.traffic()[0].write(tmp_path / 'planted.pcap')
    for options in [], ['--secrets']:
        page = open_page(tmp_path / 'planted.pcap', '--all', *options)
        layout = page.evaluate('[...document.querySelectorAll(".bytes i")].map(cell => cell.textContent).join("")')
        assert planted.has_secret(layout.encode()) == bool(options)
        assert planted.has_secret((tmp_path / 'page.html').read_bytes()) == bool(options)


def test_failure_keeps_the_old_page_and_the_input(kafkashark, tmp_path):
    net = Traffic()
    net.connect().heartbeat()
    net.write(capture := tmp_path / 'a.pcap')
    (page := tmp_path / 'page.html').write_text('old')
    kafkashark('explain', capture, '--api', 'Fetch', '-o', page, status=1)
    assert 'would replace its input' in kafkashark('explain', capture, '--all', '-o', capture, status=2)[1]
    assert f'{tmp_path}/no/page.html: ' in kafkashark('explain', '-o', tmp_path / 'no/page.html', status=1)[1]
    assert page.read_text() == 'old'
    assert sorted(tmp_path.iterdir()) == [capture, page]
