"""kafkashark explain --site: writes the protocol reference as linked pages that need no other file.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import os
from collections.abc import Iterator
from pathlib import Path

from kafkashark import __version__
from kafkashark.base import saving
from kafkashark.base.program import Failure, counted, warn

from . import errors, reference, samples, subjects
from .layout import Link
from .page import GENERATOR, Page
from .samples import Choice

INDEX = 'index.html'
INTRODUCTION = f"""Each page shows the bytes of a sample, its fields, and its schema. Kafkashark {__version__} has
written them from Kafka's schemas."""


def choices() -> Iterator[Choice]:
    for subject in subjects.all_subjects():
        for version in subject.versions:
            yield from (Choice(subject, version, tags) for tags in (False, True)[: 1 + subject.has_tags(version)])


def navigation(choice: Choice) -> list[list[str]]:
    """Return the groups of links above a page. What the page itself shows is no link."""
    subject, shown, has_tags = choice

    def link(text: str, version: int, tags: bool) -> str:
        target = version, tags and subject.has_tags(version)
        return text if target == (shown, has_tags) else Link(text, reference.file_name(subject, *target))

    groups: list[list[str]] = [[Link('All pages', INDEX)]]
    if len(subject.versions) > 1:
        groups.append([link(f'v{version}', version, has_tags) for version in subject.versions])
    if subject.has_tags(shown):
        groups.append([link('Without tagged fields', shown, False), link('With tagged fields', shown, True)])
    return groups


def check_folder(folder: Path, names: list[str]) -> None:
    """Only pages of an earlier run are replaced."""
    for path in (folder / name for name in names if os.path.lexists(folder / name)):
        if not path.is_file() or GENERATOR.encode() not in path.read_bytes()[:2000]:
            raise Failure(f'{path} is not a page of Kafkashark, so it is not replaced; choose another folder')


def write(folder: Path, decoding: list[str]) -> None:
    """The index is written last, so that it never links to a missing page."""
    chosen = list(choices())
    names = [reference.file_name(*choice) for choice in chosen]
    check_folder(folder, [INDEX, errors.FILE, *names])
    pages = samples.dissected(chosen, decoding)
    folder.mkdir(parents=True, exist_ok=True)
    form = Page(is_full=True, has_links=True)

    def save(name: str, text: str) -> None:
        with saving.replacing(folder / name) as file:
            file.write((text + form.end()).encode())

    for name, choice, messages in zip(names, chosen, pages, strict=True):
        title = choice.subject.name + f' v{choice.version}' * (len(choice.subject.versions) > 1)
        save(name, form.title(title) + form.navigation(navigation(choice)) + reference.page(choice, messages, form))
    head = form.title(errors.TITLE) + form.navigation([[Link('All pages', INDEX)]])
    save(errors.FILE, head + errors.index(form, has_meanings=True))
    groups = dict.fromkeys(subject.group for subject in subjects.all_subjects())
    head = form.title(reference.TITLE) + form.paragraph(INTRODUCTION) + form.contents(list(groups))
    head += form.paragraph(Link(errors.TITLE, errors.FILE), ' says what each error means, and whether clients retry.')
    save(INDEX, head + reference.index(form, has_purposes=True))
    warn(f'wrote {counted(len(names) + 2, "page")}; open {folder / INDEX}')
