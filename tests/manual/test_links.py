"""Links between the Markdown files lead somewhere, and the README leads to every page of the manual.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
import runpy
from pathlib import Path

import pytest

import kafkatest

ROOT = Path(kafkatest.ROOT)
FOLDERS = ['bench', 'diagnosis', 'docs', 'pcaps', 'schemas', 'tests']
PAGES = sorted([*ROOT.glob('*.md'), *(page for folder in FOLDERS for page in (ROOT / folder).rglob('*.md'))])


def prose(page):
    return re.sub(r'^```.*?^```', '', page.read_text(encoding='utf-8'), flags=re.MULTILINE | re.DOTALL)


def links(page):
    """The file and the anchor of each relative link."""
    found = re.findall(r'\]\((?!\w+:)([^)#\s]*)#?([^)\s]*)\)', prose(page))
    return [((page.parent / path).resolve() if path else page, anchor) for path, anchor in found]


def anchors(page):
    headings = re.findall(r'^#+ (.*)', prose(page), re.MULTILINE)
    return {re.sub(r'[^\w -]', '', heading.lower()).replace(' ', '-') for heading in headings}


@pytest.mark.parametrize('page', PAGES, ids=lambda page: str(page.relative_to(ROOT)))
def test_links_lead_to_a_file_and_heading(page):
    for target, anchor in links(page):
        assert target.exists()
        assert not anchor or anchor in anchors(target)


def test_readme_links_to_every_page():
    assert set(ROOT.glob('docs/**/*.md')) <= {target for target, _ in links(ROOT / 'README.md')}


def test_installed_manual_needs_nothing_outside_its_folder():
    targets = {target for page in ROOT.glob('docs/**/*.md') for target, _ in links(page)}
    assert {target for target in targets if ROOT / 'docs' not in target.parents} == set()


def test_readme_of_the_tarball_links_only_to_the_manual(tmp_path):
    page = tmp_path / 'README.md'
    page.write_text(runpy.run_path(str(ROOT / 'packaging' / 'bundle.py'))['readme'](), encoding='utf-8')
    assert {target.relative_to(tmp_path.resolve()).parts[0] for target, _ in links(page)} == {'docs'}


def test_every_screenshot_is_used():
    assert set(ROOT.glob('docs/*.png')) <= {target for page in PAGES for target, _ in links(page)}


def test_man_pages_refer_to_existing_pages():
    manuals = ''.join(path.read_text(encoding='utf-8') for path in ROOT.glob('docs/man/*'))
    assert set(re.findall(r'[a-z-]+\.md', manuals)) <= {page.name for page in ROOT.glob('docs/*.md')}
