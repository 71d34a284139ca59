"""kafkashark explain: shows every byte of a message with its name, type, value and offset.

The rows come from `tshark -z kafka,wire`. The modules for captures and for the page are imported on demand, so that the
explanation of an API starts quickly.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import argparse
import contextlib
import difflib
import itertools
import os
import re
import sys
from collections.abc import Callable, Iterator
from pathlib import Path

from kafkashark.base import apis, program, saving, wireshark
from kafkashark.base.program import INVALID, Failure
from kafkashark.cli import options
from kafkashark.concealing.message_secrets import Json
from kafkashark.pasted import structures

from . import causes, errors, reference, samples, subjects
from .layout import Form, Message
from .rows import CHUNK
from .samples import Choice
from .text import Text

Write = Callable[[str], object]

USAGE = '[NAME | FILE...]'
DESCRIPTION = """Show the bytes of Kafka messages, and each field with its name, type, value, offset and size.
FILE is a capture, or bytes that were pasted as text or saved in binary. Passwords, keys and tokens are concealed.

Instead of a file, you can name one of these:
  an API or structure      shows its schema and its smallest valid sample,
                           by default in the newest version
  an error, or error CODE  shows what it means, and whether clients retry
  a cause                  shows how the diagnosis detects it, and the advice
  errors, causes           lists all errors, or all causes

Without an argument, the command lists the APIs and structures."""
EXAMPLES = """examples:
  kafkashark explain BeginQuorumEpoch v1
  kafkashark explain RecordBatch
  kafkashark explain NOT_LEADER_OR_FOLLOWER
  kafkashark explain error 6
  kafkashark explain stuck_offset
  kafkashark explain --site reference
  kafkashark explain capture.pcap --frame 54 --pair
  kafkashark explain capture.pcap --api JoinGroup -o page.html
  kafkashark explain bytes.txt --response Produce:7
  kafkashark explain value.bin --as OffsetCommitValue"""
STATUSES = """exit status: 0 on success, 1 if nothing was explained, 2 for invalid options or an unknown name,
3 if some captures could not be read"""
LISTS_ERRORS = ' `kafkashark explain errors` lists the error codes.'
CAPTURE_OPTIONS = 'frame', 'api', *options.SELECTORS, 'filter', 'all', 'request', 'response', 'structure'
MAX_FRAME = 2_000_000_000  # tshark counts packets in 31 bits


def frame_ranges(text: str) -> list[range]:
    with contextlib.suppress(argparse.ArgumentTypeError):
        ranges = options.number_ranges(text)
        if all(one[0] >= 1 and one[-1] <= MAX_FRAME for one in ranges):
            return ranges
    raise argparse.ArgumentTypeError(f'{text!r} is not a frame number, or a range such as 54-60')


def subject(word: str) -> str:
    """Produce:12 would be taken for a broker's address."""
    name, _, version = options.name(word).partition(':')
    return f'{name}:v{version}' if version.isdigit() and subjects.find(name) and not os.path.lexists(word) else word


def create_parser() -> argparse.ArgumentParser:
    parser = options.create_parser('kafkashark explain', USAGE, DESCRIPTION, EXAMPLES, STATUSES)
    add = parser.add_argument
    add('files', nargs='*', type=subject, metavar='FILE', help='a capture, pasted bytes, or - for standard input')
    add(
        '--frame',
        action='extend',
        default=[],
        type=frame_ranges,
        help='show the messages that end in this frame (54) or these frames (54-60)',
    )
    add('--pair', action='store_true', help='with --frame, show both the request and its response')
    options.add_selectors(parser, 'messages', has_api=True)
    add('-Y', '--filter', type=options.name, help='show the messages in frames that match this display filter')
    add('--all', action='store_true', help='show all messages')
    add('--as', dest='structure', type=options.name, metavar='NAME', help='decode pasted bytes as this structure')
    add('--tagged', action='store_true', help='include every tagged field in the sample of NAME')
    add('--site', type=options.name, metavar='FOLDER', help='write the whole reference as linked HTML files')
    add('--full', action='store_true', help='show all bytes of large messages')
    add('--secrets', action='store_true', help='show passwords, keys and tokens')
    add('--schemas', type=options.name, metavar='FOLDER', help='the schemas that kafkashark fetch-schemas has saved')
    options.add_formats(parser)
    add('-o', '--output', type=options.name, metavar='PAGE', help='write an HTML page instead of text')
    add('-q', '--quiet', action='store_true', help='show no progress')
    options.add_color(parser)
    return parser


def has_capture_options(arguments: argparse.Namespace) -> bool:
    return any(getattr(arguments, option, None) for option in CAPTURE_OPTIONS)


def parse_arguments() -> argparse.Namespace:
    parser = create_parser()
    arguments = options.parse(parser)
    if arguments.pair and (arguments.filter or not arguments.frame):
        parser.error('--pair needs --frame, and takes no filter')
    if not arguments.files and has_capture_options(arguments):
        parser.error('these options need a FILE, or - for standard input')
    if re.match(r'\w+\.[\w.]+:', arguments.output or ''):
        parser.error(f"-o names the page. tshark's options follow two hyphens: -- -o {arguments.output}")
    if arguments.site and (arguments.files or arguments.output or arguments.tagged):
        parser.error('--site writes all pages, with and without tagged fields, and takes no NAME, FILE or -o')
    if arguments.structure:
        if arguments.kind:
            parser.error('--as cannot be combined with --request or --response')
        arguments.kind = structures.parse(arguments.structure)
    return arguments


def chosen_errors(arguments: argparse.Namespace) -> list[errors.Error]:
    """Return the error that the arguments name, or all of them. Files and the names of APIs come first."""
    first, *rest = arguments.files
    if os.path.lexists(first) or has_capture_options(arguments):
        return []
    if first.lower() in errors.WORDS:
        found = [errors.require(rest.pop(0))] if rest else errors.all_errors()
    elif re.fullmatch(r'[\w-]+', first) and not subjects.find(first) and (error := errors.find(first)):
        found = [error]
    else:
        return []
    if rest:
        raise Failure('name one error; `kafkashark explain errors` lists all', INVALID)
    return found


def chosen_causes(arguments: argparse.Namespace) -> list[Json]:
    """Return the cause that the arguments name, or all of them. A name in capitals is an error's, if there is one."""
    first, *rest = arguments.files
    if os.path.lexists(first) or has_capture_options(arguments):
        return []
    if first.lower() in causes.WORDS:
        if rest and (len(rest) > 1 or not causes.find(rest[0])):
            raise Failure(f'there is no cause {" ".join(rest)!r}; `kafkashark explain causes` lists them', INVALID)
        return [cause for cause in map(causes.find, rest or causes.all_causes()) if cause]
    if rest or not re.fullmatch(r'[\w-]+', first) or subjects.find(first) or first.lower() in errors.WORDS:
        return []
    is_error = bool(errors.find(first))
    with contextlib.suppress(*[wireshark.SetupError] * is_error):  # the page of an error needs no tshark
        if (first.islower() or not is_error) and (cause := causes.find(first)):
            return [cause]
    return []


def advice_for(name: str) -> str:
    if re.fullmatch('[0-9]+', name):
        return f'For an error code: kafkashark explain error {name}'
    if name.islower() and (similar := difflib.get_close_matches(name, causes.all_causes(), 2, 0.85)):
        return f'Did you mean the cause {" or ".join(similar)}?'
    advice = apis.suggestion(name, [one.name for one in subjects.all_subjects()])
    is_like_error = '_' in name or name.endswith('Exception') or not advice.endswith('?')
    nearest = errors.similar_names(name) if is_like_error else []
    if nearest:
        return f'Did you mean the error {" or ".join(nearest)}?'
    if re.fullmatch('[A-Z]+(_[A-Z]+)+', name) and not advice.endswith('?'):
        return '`kafkashark explain errors` lists the errors'
    return advice


def chosen_page(arguments: argparse.Namespace) -> Choice | None:
    """Return the page that the arguments name, or None if they name files."""
    first, *rest = arguments.files
    name, *versions = first.split(':', 1)
    if not re.fullmatch(r'\w[\w-]*', name) or (os.path.lexists(first) and not os.path.isdir(first)):
        return None
    has_selection = has_capture_options(arguments)
    found = subjects.find(name)
    if os.path.isdir(first) and (has_selection or not found):
        return None
    if not found and (has_selection or versions and len(name) == 1):
        return None
    if re.fullmatch('[0-9a-fA-F]{16,}', name):
        raise Failure('bytes are read from a file or from standard input: echo HEX | kafkashark explain -', INVALID)
    if not found:
        raise Failure(f'there is no API or file {name!r}. {advice_for(name)}', INVALID)
    versions += rest
    if has_selection or len(versions) > 1:
        usage = f'For pasted bytes: FILE --as {found.name}'
        usage = usage if found.is_structure else f'For its messages in a capture: FILE --api {found.name}'
        raise Failure(f'{"a structure" if found.is_structure else "an API"} takes only a version. {usage}', INVALID)
    if not found.versions:
        raise Failure(f'the schemas lack the request or the response of {found.name}')
    version = apis.parse_version(found.name, found.versions, versions[0]) if versions else found.versions[-1]
    return Choice(found, version, arguments.tagged)


def explain_inputs(arguments: argparse.Namespace, form: Form, write: Write) -> int:
    from .capture import Explanation

    explanation = Explanation(arguments)

    def show(message: Message) -> None:
        """Text is printed by the explanation, which has to clear its progress line first."""
        if arguments.output and explanation.printed == 1:
            write(form.title(explanation.inputs.label))
        lines = form.message(message)
        while text := ''.join(itertools.islice(lines, CHUNK)):
            (write if arguments.output else explanation.write)(text)

    return explanation.print_all(show)


@contextlib.contextmanager
def page_file(path: str, inputs: list[str]) -> Iterator[Write]:
    """An existing page is replaced only by a complete one."""
    if os.path.isfile(path) and any(os.path.exists(one) and os.path.samefile(path, one) for one in inputs):
        raise Failure(f'{path}: the page would replace its input', INVALID)
    with saving.replacing(path) as file:
        yield lambda text: file.write(text.encode())


def print_text(text: str) -> None:
    sys.stdout.buffer.write(text.encode())


def explain() -> int:
    arguments = parse_arguments()
    if arguments.site:
        from . import site

        site.write(Path(arguments.site), arguments.decoding)
        return 0
    named_causes = chosen_causes(arguments) if arguments.files else []
    named_errors = chosen_errors(arguments) if arguments.files else []
    chosen = chosen_page(arguments) if arguments.files and not (named_causes or named_errors) else None
    if arguments.tagged and not chosen:
        raise Failure('--tagged changes a sample, and so needs the name of an API or structure', INVALID)
    form: Form = Text(arguments.full)
    with contextlib.ExitStack() as stack:
        write: Write = print_text
        if arguments.output:
            from . import page

            form = page.Page(arguments.full)
            if arguments.output != '-':
                write = stack.enter_context(page_file(arguments.output, arguments.files))
        status = 0
        if chosen:
            (messages,) = samples.dissected([chosen], arguments.decoding)
            write(form.title(chosen.subject.name) + reference.page(chosen, messages, form))
        elif len(named_causes) == 1:
            write(form.title(named_causes[0]['cause']) + causes.page(named_causes[0], form))
            for error in named_errors:  # of the same name
                write(form.heading(error.name) + errors.page(error, form))
        elif named_causes:
            write(form.title(causes.TITLE) + causes.index(form))
        elif len(named_errors) == 1:
            write(form.title(named_errors[0].name) + errors.page(named_errors[0], form))
        elif named_errors:
            write((form.title(errors.TITLE) if arguments.output else '') + errors.index(form, bool(arguments.output)))
            write(form.paragraph('`kafkashark explain NAME` and `kafkashark explain error CODE` show one of these.'))
        elif arguments.files:
            status = explain_inputs(arguments, form, write)
        else:
            write((form.title(reference.TITLE) if arguments.output else '') + reference.index(form))
            write(form.paragraph('`kafkashark explain NAME [VERSION]` shows one of these.', LISTS_ERRORS))
        write(form.end())
    return status


def main() -> None:
    program.end(program.call(explain))
