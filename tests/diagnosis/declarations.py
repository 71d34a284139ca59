"""Writes what follows from the plugin's declarations: the manual's causes, their charts, and the warnings of TLS.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import re
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
MANUAL = ROOT / 'docs/causes.md'
CHARTS = ROOT / 'python/kafkashark_report/cause_charts.py'
TLS_REASONS = ROOT / 'python/kafkashark/tshark/tls_reasons.json'
CHARTS_HEAD = '''"""The charts of the causes. scripts/update-causes writes this from the plugin's declarations.

A report needs no tshark to read a dataset, so it cannot ask the plugin.

SPDX-License-Identifier: GPL-2.0-or-later
"""

'''
EMPTY_CAPTURE = bytes.fromhex('d4c3b2a1 02000400 00000000 00000000 ffff0000 01000000')

Cause = dict[str, str]


def declared(statistic: str = 'kafka,causes') -> list[Cause]:
    command = [str(ROOT / 'scripts/tshark'), '-qr', '-', '-z', statistic]
    return [json.loads(line) for line in subprocess.check_output(command, input=EMPTY_CAPTURE).splitlines()]


def with_table(text: str, area: str, causes: list[Cause]) -> str:
    """Rows keep their order, and new ones come last."""
    table = re.search(rf'^## {area}\n(?:[^#\n].*\n|\n)*?\| --- \| --- \|\n((?:\|.*\n)*)', text, re.M)
    assert table, f'the manual has no table for "{area}"'
    rows = dict.fromkeys(re.findall(r'^\| `(\w+)`', table[1], re.M), '')
    for one in causes:
        rows[one['cause']] = f'| `{one["cause"]}`{"" if one["expert"] else " †"} | {one["on_wire"]} |\n'
    return text[: table.start(1)] + ''.join(rows.values()) + text[table.end(1) :]


def files(causes: list[Cause]) -> dict[Path, str]:
    manual = MANUAL.read_text('utf-8')
    for area in {one['area'] for one in causes}:
        manual = with_table(manual, area, [one for one in causes if one['area'] == area])
    charts = sorted(f"    '{one['cause']}': '{one['chart']}',\n" for one in causes if one['chart'] != 'requests')
    return {
        MANUAL: manual,
        CHARTS: CHARTS_HEAD + 'CHARTS = {\n' + ''.join(charts) + '}\n',
        TLS_REASONS: json.dumps(declared('kafka,tls_reasons'), indent=1) + '\n',
    }


if __name__ == '__main__':
    for path, content in files(declared()).items():
        path.write_text(content, 'utf-8')
