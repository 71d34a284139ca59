"""Functions that differ between systems or versions of Wireshark are used only in the folders named wireshark/.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from pathlib import Path

import pytest

import kafkatest

ROOT = Path(kafkatest.ROOT)
WRAPPERS = {
    'plugin/wireshark/open_file.c': r'plugin_if\w*',
    'plugin/wireshark/tls_dissector.c': r'SslDecryptSession',
    'plugin/wireshark/file_status.c': r'g_l?stat|GStatBuf|gstdio',
}


@pytest.mark.parametrize(('wrapper', 'names'), WRAPPERS.items())
def test_only_the_wrapper_is_used(wrapper, names):
    sources = [path for tree in ('plugin', 'diagnosis', 'generated') for path in (ROOT / tree).rglob('*.[ch]')]
    pattern = re.compile(rf'\b({names})\b')
    users = {path for path in sources if pattern.search(path.read_text(encoding='utf-8'))}
    assert ROOT / wrapper in users
    assert [path for path in users if path.parent.name != 'wireshark'] == []


def test_the_schema_loader_does_not_ask_glib_for_the_status_of_a_file():
    """Much of generator/ is also compiled into the plugin, whose Windows build must not import these functions."""
    pattern = re.compile(r'\bg_l?stat\b')
    assert [path for path in ROOT.glob('generator/*/*.c') if pattern.search(path.read_text(encoding='utf-8'))] == []


def test_no_names_that_are_gone_after_wireshark_46():
    """tvb_search.h and ip_protocols.h in plugin/wireshark/ replace them."""
    sources = [path for top in ('plugin', 'diagnosis', 'generated', 'log') for path in ROOT.glob(f'{top}/**/*.[ch]')]
    pattern = re.compile(r'\b(tvb_find_(g?uint(8|16)|line_end)|ipproto\.h|IP_PROTO_\w+)\b')
    assert [path for path in sources if pattern.search(path.read_text(encoding='utf-8'))] == []
