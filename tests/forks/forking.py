"""Writes the schemas of made-up forks, and runs the command with them.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import zipfile
from pathlib import Path

import commands
import kafkatest
import kafkatraffic

FORK = Path(__file__).parent / 'fork'
SOURCE, CAPTURE = FORK / 'source', FORK / 'traffic.pcap'
EXPECTED = json.loads((FORK / 'expected.json').read_bytes())


def field(name, kind, versions='0+', **more):
    return {'name': name, 'type': kind, 'versions': versions, **more}


def api(name, key, request, response, versions='0', flexible='none'):
    """Return the schemas of an API by their names."""
    common = {'apiKey': key, 'validVersions': versions, 'flexibleVersions': flexible}
    return {
        name + side: {'name': name + side, 'type': side.lower(), **common, 'fields': fields}
        for side, fields in (('Request', request), ('Response', response))
    }


def apaches(name, versions=None, more_fields=()):
    """Return one of Apache's schemas as a source tree has it, perhaps with other versions and further fields."""
    schema = kafkatraffic.schema(name)
    own = {key: value for key, value in schema.items() if key not in ('headerVersions', 'fallbackVersion')}
    changed = {'validVersions': versions or schema['validVersions'], 'fields': [*schema['fields'], *more_fields]}
    return {name: own | changed}


def write(folder, schemas, errors=None):
    folder.mkdir(parents=True, exist_ok=True)
    for name, schema in schemas.items():
        (folder / f'{name}.json').write_text(json.dumps(schema, indent=1))
    if errors:
        (folder / 'Errors.java').write_text(''.join(f'    {name}({code}, "Text"),\n' for name, code in errors.items()))
    return folder


def write_jar(path, schemas):
    with zipfile.ZipFile(path, 'w', zipfile.ZIP_DEFLATED) as jar:
        for name, schema in schemas.items():
            jar.writestr(f'common/message/{name}.json', '// A comment.\n' + json.dumps(schema, indent=1))
    return path


def option(folder):
    return f'-okafka.message_schemas:{folder}'


def lines_of(capture, *options):
    text = kafkatest.tshark('-r', str(capture), '-q', '-zkafka,messages', *options)
    return [json.loads(line) for line in text.splitlines()]


def kafkashark(*arguments, status=0, program=commands.MODULE, **variables):
    """Return standard output and standard error."""
    paths = {'PYTHONPATH': str(Path(kafkatest.ROOT, 'python')), 'KAFKASHARK_TSHARK': kafkatest.TSHARK}
    run = commands.run(*program, *arguments, status=status, variables=paths | variables)
    return run.stdout, run.stderr
