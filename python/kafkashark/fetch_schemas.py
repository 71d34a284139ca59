"""Download all schemas of a schema registry into a folder, for the kafka.schema_folder preference.

usage: kafkashark-fetch-schemas [-h] [--version] URL FOLDER

URL is the base of the Confluent-compatible API, such as http://localhost:8081, or for Apicurio
http://localhost:8080/apis/ccompat/v7. For basic authentication, set the environment variables REGISTRY_USER and
REGISTRY_PASSWORD. For a bearer token, set REGISTRY_TOKEN.

Each schema is written as ID.avsc, ID.proto or ID.json. Schemas that JSON schemas refer to are also written under their
reference names, and index.json lists subjects, versions and references. Deleted schemas are included, and ID files from
earlier runs are kept, because records may still use them.

Add FOLDER/protobuf to Wireshark's Protobuf search paths. It holds the latest version of each message type, the imports
that the registry has, and Google's common well-known types. Outdated files from earlier runs are removed from it.

exit status: 0 on success, 1 if a registry request failed, 3 if some schemas (listed on stderr) could not be written

SPDX-License-Identifier: GPL-2.0-or-later
"""
import base64
import contextlib
import errno
import json
import os
import re
import sys
import urllib.error
import urllib.parse
import urllib.request

from . import __version__

ENDINGS = {'AVRO': 'avsc', 'PROTOBUF': 'proto', 'JSON': 'json'}
KEPT = 'id', 'guid', 'subject', 'version', 'schemaType', 'references'   # in index.json
SECONDS = 30
# What is wrong with the name of a file that can't be written. Other errors, such as a full disk, end the program.
MISNAMED = {errno.EEXIST: 'a file has the name of its folder', errno.ENOTDIR: 'a file has the name of its folder',
            errno.EISDIR: 'a folder has this name', errno.ENAMETOOLONG: 'the name is too long'}
VALUE_TYPES = 'double', 'float', 'int64', 'uint64', 'int32', 'uint32', 'bool', 'string', 'bytes'

# Google's types that everybody uses and no registry has: google/protobuf/NAME.proto, as protobuf.dev documents them.
GOOGLE_HEAD = 'syntax = "proto3";\npackage google.protobuf;\n\n'
GOOGLE = {
    'any': 'message Any { string type_url = 1; bytes value = 2; }',
    'duration': 'message Duration { int64 seconds = 1; int32 nanos = 2; }',
    'empty': 'message Empty { }',
    'field_mask': 'message FieldMask { repeated string paths = 1; }',
    'struct': """message Struct { map<string, Value> fields = 1; }
message Value {
  oneof kind {
    NullValue null_value = 1;
    double number_value = 2;
    string string_value = 3;
    bool bool_value = 4;
    Struct struct_value = 5;
    ListValue list_value = 6;
  }
}
enum NullValue { NULL_VALUE = 0; }
message ListValue { repeated Value values = 1; }""",
    'timestamp': 'message Timestamp { int64 seconds = 1; int32 nanos = 2; }',
    'wrappers': '\n'.join('message %sValue { %s value = 1; }' % (name.title().replace('Uint', 'UInt'), name)
                         for name in VALUE_TYPES),
}


class Redirects(urllib.request.HTTPRedirectHandler):
    """Only the registry's host gets the login, and not without encryption if it came with it."""

    def redirect_request(self, request, *answer):
        redirected = super().redirect_request(request, *answer)
        before, now = (urllib.parse.urlsplit(one.full_url) for one in (request, redirected))
        if before.netloc != now.netloc or now.scheme not in (before.scheme, 'https'):
            redirected.remove_header('Authorization')
        return redirected


class Registry:
    def __init__(self, url):
        self.opener = urllib.request.build_opener(Redirects)
        self.url = url.rstrip('/')
        self.headers = {'Accept': 'application/vnd.schemaregistry.v1+json, application/json'}
        if 'REGISTRY_TOKEN' in os.environ:
            self.headers['Authorization'] = 'Bearer ' + os.environ['REGISTRY_TOKEN']
        elif 'REGISTRY_USER' in os.environ:
            login = '%s:%s' % (os.environ['REGISTRY_USER'], os.environ.get('REGISTRY_PASSWORD', ''))
            self.headers['Authorization'] = 'Basic ' + base64.b64encode(login.encode()).decode()

    def get(self, *path, offset=0):
        url = '/'.join([self.url, *(urllib.parse.quote(str(one), safe='') for one in path)])
        request = urllib.request.Request('%s?deleted=true&offset=%d' % (url, offset), headers=self.headers)
        with self.opener.open(request, timeout=SECONDS) as response:
            return json.load(response)

    def all(self, *path):
        """A whole list. Confluent's registry gives 1,000 schemas at a time; others give all, whatever the offset."""
        found = {}
        while True:
            before = len(found)
            found.update((json.dumps(one, sort_keys=True), one) for one in self.get(*path, offset=before))
            if len(found) == before:
                return list(found.values())

    def schemas(self):
        """All versions of all subjects: with one request, or in registries that do not have it, with one for each."""
        try:
            return self.all('schemas')
        except urllib.error.HTTPError as error:
            if error.code not in (404, 405):
                raise
        return [self.get('subjects', subject, 'versions', version) for subject in self.all('subjects')
                for version in self.get('subjects', subject, 'versions')]


def place(folder, name):
    """The path of a file. Names are the registry's: none leads out of the folder."""
    path = os.path.normpath(os.path.join(folder, name))
    if os.path.commonpath([folder, path]) != folder or path == folder:
        raise ValueError('no name for a file')
    return path


def write(folder, files, others=None):
    """
    Writes name -> text, but not in place of `others`, which are the same. Names those that can't be written because of
    their name or text, and returns how many they are.
    """
    failed = 0
    for name, text in files.items():
        try:
            octets, path = bytes(text, 'utf-8'), place(folder, name)
            if (others or {}).get(os.path.relpath(path, folder), text) != text:
                raise ValueError('another schema has this name')
            os.makedirs(os.path.dirname(path), exist_ok=True)
            with open(path, 'wb') as file:
                file.write(octets)
        except (OSError, ValueError) as error:
            if isinstance(error, OSError) and error.errno not in MISNAMED:
                raise
            failed += 1
            print("fetch-schemas: schema %r can't be written: %s" %
                  (name, MISNAMED[error.errno] if isinstance(error, OSError) else error), file=sys.stderr)
    return failed


def read(path):
    """The text of a file; None if there is none."""
    try:
        with open(path, encoding='utf-8', newline='') as file:
            return file.read()
    except (OSError, ValueError):
        return None


def types_of(schema):
    """The full names of the outermost types in the text of a .proto file."""
    schema = re.sub(r'//[^\n]*|/\*.*?\*/|"[^"\n]*"', ' ', schema, flags=re.S)
    count = 1
    while count:
        schema, count = re.subn(r'\{[^{}]*\}', ';', schema)
    package = re.search(r'\bpackage\s+([\w.]+)', schema)
    return {(package and package[1], name) for name in re.findall(r'\b(?:message|enum)\s+(\w+)', schema)}


def google_files():
    return {'google/protobuf/%s.proto' % name: GOOGLE_HEAD + text + '\n' for name, text in GOOGLE.items()}


def protobuf_files(schemas):
    """
    Name -> text. Each type is there once, or Wireshark complains: what others import, under that name, and then the
    newest versions.
    """
    names = {(reference['subject'], reference['version']): reference['name']
             for one in schemas for reference in one.get('references') or []}
    types, files = set(), {}
    for one in sorted(schemas, key=lambda one: ((one['subject'], one['version']) in names, one['id']), reverse=True):
        own = types_of(one['schema'])
        if types.isdisjoint(own):
            types |= own
            files[names.get((one['subject'], one['version']), '%d.proto' % one['id'])] = one['schema']
    imported = {name for one in schemas for name in re.findall(r'"(google/protobuf/\w+\.proto)"', one['schema'])}
    return {**files, **{name: text for name, text in google_files().items() if name in imported}}


def written(schemas):
    """The names and the texts that .proto files made of schemas can have."""
    references = {reference['name'] for one in schemas for reference in one.get('references') or []}
    return ({'%d.proto' % one['id'] for one in schemas} | references | google_files().keys(),
            {one['schema'] for one in schemas} | set(google_files().values()))


def earlier(folder):
    """The Protobuf schemas that the last run has written."""
    for one in json.loads(read(os.path.join(folder, 'index.json'))):
        if one.get('schemaType') == 'PROTOBUF':
            yield {**one, 'schema': read(os.path.join(folder, '%d.proto' % one['id']))}


def remove_old(folder, schemas, current):
    """Removes what earlier runs have written into the folder `protobuf`, but for the current names."""
    names, texts = written(schemas)
    with contextlib.suppress(ValueError, KeyError, TypeError, AttributeError):      # there is none, or it is another's
        names, texts = map(set.union, (names, texts), written(list(earlier(folder))))
    for name in names - current:
        with contextlib.suppress(ValueError):
            path = place(os.path.join(folder, 'protobuf'), name)
            if os.path.isfile(path) and read(path) in texts:
                os.remove(path)


def export_protobuf(schemas, folder):
    files = protobuf_files(schemas)
    remove_old(folder, schemas, files.keys())
    return write(os.path.join(folder, 'protobuf'), files)


def imported(schemas):
    """Name -> text of what JSON schemas refer to."""
    by_version = {(one['subject'], one['version']): one['schema'] for one in schemas}
    references = [reference for one in schemas if one.get('schemaType') == 'JSON'
                  for reference in one.get('references') or []]
    return {one['name']: by_version[one['subject'], one['version']] for one in references
            if (one['subject'], one['version']) in by_version}


def export(schemas, folder):
    """Returns how many files can't be written. Those that may have any name come last, and take the place of none."""
    os.makedirs(os.path.join(folder, 'protobuf'), exist_ok=True)
    failed = export_protobuf([one for one in schemas if one.get('schemaType') == 'PROTOBUF'], folder)
    files = {}
    for one in schemas:
        kind = one.get('schemaType') or 'AVRO'
        files['%d.%s' % (one['id'], ENDINGS.get(kind, kind.lower()))] = one['schema']
    index = [{key: one[key] for key in KEPT if one.get(key)} for one in schemas]
    files['index.json'] = '[\n%s\n]\n' % ',\n'.join(map(json.dumps, index))
    return failed + write(folder, files) + write(folder, imported(schemas), files)


def main():
    usage = __doc__.partition('SPDX')[0].strip()
    if sys.argv[1:] == ['--version']:
        print('kafkashark-fetch-schemas', __version__)
        return
    if sys.argv[1:] in (['-h'], ['--help']):
        print(usage)
        return
    if len(sys.argv) != 3 or sys.argv[1].startswith('-'):
        sys.exit(usage)
    url, folder = sys.argv[1], os.path.realpath(sys.argv[2])
    try:
        schemas = Registry(url).schemas()
        failed = export(schemas, folder)
    except (OSError, ValueError, KeyError, TypeError) as error:         # among them those of urllib and json
        sys.exit('fetch-schemas: %s: %s: %s' % (url, type(error).__name__, error))
    print('%d schemas in %s' % (len({one['id'] for one in schemas}), folder))
    sys.exit(3 if failed else 0)


if __name__ == '__main__':
    main()
