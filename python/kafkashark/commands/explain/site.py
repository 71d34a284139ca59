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
from .form import Link
from .page import GENERATOR, Page
from .samples import Choice

INDEX = 'index.html'
HEAD_SIZE = 2000  # bytes at the beginning of a file that are searched for the tag of its generator
INTRODUCTION = f"""Each page shows the bytes of a sample, its fields, and its schema. Kafkashark {__version__} has
written them from Kafka's schemas."""


def choices() -> Iterator[Choice]:
    for subject in subjects.all_subjects():
        for version in subject.versions:
            yield Choice(subject, version)
            if subject.has_tags(version):
                yield Choice(subject, version, has_tags=True)


def navigation(choice: Choice) -> list[list[str]]:
    """Return the groups of links above a page. An entry that would lead to the page itself is plain text."""
    subject = choice.subject

    def link(text: str, version: int, wants_tags: bool) -> str:
        has_tags = wants_tags and subject.has_tags(version)
        if version == choice.version and has_tags == choice.has_tags:
            return text
        return Link(text, reference.file_name(subject, version, has_tags))

    groups: list[list[str]] = [[Link('All pages', INDEX)]]
    if len(subject.versions) > 1:
        groups.append([link(f'v{version}', version, choice.has_tags) for version in subject.versions])
    if subject.has_tags(choice.version):
        plain = link('Without tagged fields', choice.version, wants_tags=False)
        tagged = link('With tagged fields', choice.version, wants_tags=True)
        groups.append([plain, tagged])
    return groups


def is_own_page(path: Path) -> bool:
    return path.is_file() and GENERATOR.encode() in path.read_bytes()[:HEAD_SIZE]


def check_folder(folder: Path, names: list[str]) -> None:
    """Raise Failure if writing these files would replace anything but the pages of an earlier run."""
    for name in names:
        path = folder / name
        if os.path.lexists(path) and not is_own_page(path):
            raise Failure(f'{path} is not a page of Kafkashark, so it is not replaced; choose another folder')


def errors_page(form: Page) -> str:
    text = form.title(errors.TITLE)
    text += form.navigation([[Link('All pages', INDEX)]])
    return text + errors.index(form, has_meanings=True)


def index_page(form: Page) -> str:
    groups = dict.fromkeys(subject.group for subject in subjects.all_subjects())
    text = form.title(reference.TITLE)
    text += form.paragraph(INTRODUCTION)
    text += form.contents(list(groups))
    text += form.paragraph(Link(errors.TITLE, errors.FILE), ' says what each error means, and whether it is retriable.')
    return text + reference.index(form, has_purposes=True)


def write(folder: Path, decoding: list[str]) -> None:
    """Write all pages into a folder. The index is written last, so that it never links to a missing page."""
    chosen = list(choices())
    names = [reference.file_name(choice.subject, choice.version, choice.has_tags) for choice in chosen]
    all_names = [INDEX, errors.FILE, *names]
    check_folder(folder, all_names)
    messages_by_page = samples.dissected(chosen, decoding)
    folder.mkdir(parents=True, exist_ok=True)
    form = Page(is_full=True, has_links=True)

    def save(name: str, text: str) -> None:
        with saving.replacing(folder / name) as file:
            file.write((text + form.end()).encode())

    for name, choice, messages in zip(names, chosen, messages_by_page, strict=True):
        title = choice.subject.name
        if len(choice.subject.versions) > 1:
            title += f' v{choice.version}'
        head = form.title(title) + form.navigation(navigation(choice))
        save(name, head + reference.page(choice, messages, form))
    save(errors.FILE, errors_page(form))
    save(INDEX, index_page(form))
    warn(f'wrote {counted(len(all_names), "page")}; open {folder / INDEX}')
