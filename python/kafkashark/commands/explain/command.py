"""kafkashark explain: shows every byte of a message with its name, type, value and offset.

The rows come from `tshark -z kafka,wire`. The modules for captures and for the page are imported on demand, so that the
explanation of an API starts quickly.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import argparse
import contextlib
import os
import re
import sys
from collections.abc import Callable, Iterator

from kafkashark.base import apis, program, saving
from kafkashark.base.program import INVALID, Failure
from kafkashark.cli import options

from . import api as explain_api
from .layout import Form, Message
from .text import Text

Write = Callable[[str], object]

DESCRIPTION = """Show the bytes of Kafka messages, and each field with its name, type, value, offset and size.
Without an argument, list the APIs. For an API, show its smallest legal request and response, by default in the newest
version. FILE is a capture, or bytes that were pasted as text. Passwords, keys and tokens are concealed."""
EXAMPLES = """examples:
  kafkashark explain BeginQuorumEpoch v1
  kafkashark explain capture.pcap --frame 54
  kafkashark explain capture.pcap --api JoinGroup -o page.html
  kafkashark explain bytes.txt --response Produce:7"""
STATUSES = """exit status: 0 on success, 1 if nothing was explained, 2 for invalid options or an unknown API,
3 if some captures could not be read"""
CAPTURE_OPTIONS = 'frame', 'api', *options.SELECTORS, 'filter', 'all', 'request', 'response'
MAX_FRAME = 2_000_000_000  # tshark counts packets in 31 bits


def frame_ranges(text: str) -> list[range]:
    ranges = []
    for one in text.split(','):
        match = re.fullmatch(r' *([0-9]{1,10})(?:-([0-9]{1,10}))? *', one)
        if not match or not 1 <= int(match[1]) <= int(match[2] or match[1]) <= MAX_FRAME:
            raise argparse.ArgumentTypeError(f'{one!r} is not a frame number, or a range such as 54-60')
        ranges.append(range(int(match[1]), int(match[2] or match[1]) + 1))
    return ranges


def subject(word: str) -> str:
    """Produce:12 would be taken for a broker's address."""
    name, _, version = options.name(word).partition(':')
    return f'{name}:v{version}' if version.isdigit() and apis.find(name) and not os.path.lexists(word) else word


def parse_arguments() -> argparse.Namespace:
    parser = options.create_parser('kafkashark explain', '[API [VERSION] | FILE...]', DESCRIPTION, EXAMPLES, STATUSES)
    add = parser.add_argument
    add('files', nargs='*', type=subject, metavar='FILE', help='a capture, pasted bytes, or - for standard input')
    add('--frame', action='extend', default=[], type=frame_ranges, help='the messages that end in frame 54, or 54-60')
    options.add_selectors(parser, 'messages', has_api=True)
    add('-Y', '--filter', type=options.name, help='the messages in frames that match this display filter')
    add('--all', action='store_true', help='all messages')
    add('--full', action='store_true', help='show all bytes of large messages')
    add('--secrets', action='store_true', help='show passwords, keys and tokens')
    add('--schemas', type=options.name, metavar='FOLDER', help='the schemas that kafkashark fetch-schemas has saved')
    options.add_formats(parser)
    add('-o', '--output', type=options.name, metavar='PAGE', help='write an HTML page instead of text')
    add('-q', '--quiet', action='store_true', help='show no progress')
    arguments = options.parse(parser)
    if not arguments.files and any(getattr(arguments, name, None) for name in CAPTURE_OPTIONS):
        parser.error('these options need a FILE, or - for standard input')
    if re.match(r'\w+\.[\w.]+:', arguments.output or ''):
        parser.error(f"-o names the page. tshark's options follow two hyphens: -- -o {arguments.output}")
    return arguments


def chosen_api(arguments: argparse.Namespace) -> tuple[apis.Api, int] | None:
    """Return the API and version that the arguments name, or None if they name files."""
    first, *rest = arguments.files
    name, *versions = first.split(':', 1)
    has_selection = any(getattr(arguments, option, None) for option in CAPTURE_OPTIONS)
    api = apis.find(name)
    is_input = os.path.lexists(first) and not (api and os.path.isdir(first) and not has_selection)
    if is_input or not re.fullmatch(r'\w[\w-]*', name) or not api and (has_selection or versions and len(name) == 1):
        return None
    if re.fullmatch('[0-9a-fA-F]{16,}', name):
        raise Failure('bytes are read from a file or from standard input: echo HEX | kafkashark explain -', INVALID)
    if not api:
        raise Failure(f'there is no API or file {name!r}. {apis.suggestion(name)}', INVALID)
    versions += rest
    if has_selection or len(versions) > 1:
        raise Failure(f'an API takes only a version. For its messages in a capture: FILE --api {api.name}', INVALID)
    return api, api.parse_version(versions[0]) if versions else api.newest


def explain_inputs(arguments: argparse.Namespace, form: Form, write: Write) -> int:
    from .capture import Explanation

    explanation = Explanation(arguments)

    def render(message: Message) -> bytes:
        """Text is printed by the explanation, which has to clear its progress line first."""
        if not arguments.output:
            return form.message(message).encode()
        write((form.title(explanation.inputs.label) if explanation.printed == 1 else '') + form.message(message))
        return b''

    return explanation.print_all(render)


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
    chosen = chosen_api(arguments) if arguments.files else None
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
            write(explain_api.smallest_messages(*chosen, arguments.decoding, form))
        elif arguments.files:
            status = explain_inputs(arguments, form, write)
        else:
            write(explain_api.list_apis(form))
        write(form.end())
    return status


def main() -> None:
    program.end(program.call(explain))
