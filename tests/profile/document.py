#!/usr/bin/env python3
"""Checks that docs/filters.md is up to date: the filter names of the built-in dissector, and what they are here.

    document.py                 compares
    document.py --update        writes it; scripts/update-golden

The names to prefer are those of the fields that have its roles in
schemas/aliases.json; where the built-in dissector is wrong is in differences.tsv.

SPDX-License-Identifier: GPL-2.0-or-later
"""
import collections
import json
import os
import re
import subprocess
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), '..', 'lib'))
import builtin
import kafkatest

DOCUMENT = os.path.join(kafkatest.ROOT, 'docs', 'filters.md')
GENERATOR = os.path.join(os.environ.get('KAFKASHARK_BUILD', os.path.join(kafkatest.ROOT, 'build')), 'generator',
                         'kafka-gen')
INTRODUCTION = '''# Migrating from the built-in dissector

<!-- Written by tests/profile/document.py --update -->

All filter names of the Kafka dissector in Wireshark 4.0 to 4.6 keep working in display filters, columns, coloring rules,
Lua scripts and `tshark -e`. Filters also accept its value names: `kafka.error == "Unknown member"` is equivalent to
`kafka.error == UNKNOWN_MEMBER_ID`, which is what columns show.

```console
$ tshark -r pcaps/demo.pcap -Y 'kafka.batch_size > 0' -T fields -e kafka.batch_size -e kafka.record_batch.records_count
40\t40
```

Values can differ:

- Null strings are empty here (`kafka.rack == ""`), and `[ Null ]` in the built-in dissector.
- If a client reuses a correlation ID, the built-in dissector pairs every response with the first request.
- [Its other wrong values](#wrong-values-of-the-built-in-dissector) are listed below.

Scripts that do not select fields by name may need changes:

- In JSON and PDML, fields are in subtrees: `kafka.api_key` is below `kafka.request_header`. Ask for it with
  `tshark -T json -e kafka.api_key`, or with `jq '.. | ."kafka.api_key"? // empty'`, which finds it in both. Instead of
  `-j kafka`, use `-J kafka`, which has the subtrees.
- With Wireshark 4.0, `-T ek` repeats more keys than with the built-in dissector: a field gets one for each kind of
  subtree that contains it. Select it with `-e`.
- `tshark -V` and the labels in PDML have Kafka's names: `Name: orders` was `Topic Name: orders`.
- The Info column does not begin with `Kafka`, as the Protocol column says that.
- HTTP bodies with a schema registry's content type are dissected as JSON instead of `media`.
- An installation for all users adds [a capture interface](broker-logs.md), which can change the numbers in `tshark -D`.
- In Lua and C, looking up the dissector `kafka` by name still returns the built-in one. Use `Dissector.get("kafkashark")` or
  `find_dissector("kafkashark")`.

To go back to the built-in dissector, turn off the preference `kafka.use_plugin`. If you remove the plugin instead, assign
your own ports to Kafka again in Decode As.

## Preferred names

Names that are not listed here remain the preferred ones. `tshark -G fields` describes all of them.

| Name | Preferred name |
| --- | --- |
'''
WRONG = '''
## Wrong values of the built-in dissector

This omits versions that it does not know, and messages that it marks as malformed or partly undecoded, such as old
versions of JoinGroup and SyncGroup.

| Fault | Names |
| --- | --- |
'''


def load(name):
    with open(os.path.join(kafkatest.ROOT, 'schemas', name), encoding='utf-8') as file:
        return json.load(file)


def registered():
    """Filter name -> label and description, of all fields."""
    rows = (line.split('\t') for line in kafkatest.tshark('-G', 'fields').split('\n') if line.startswith('F\t'))
    return {row[2]: (row[1], row[7]) for row in rows}


def fields_by_role():
    """Role -> the filter names of its fields in messages and records."""
    model = subprocess.run([GENERATOR, 'dump', os.path.join(kafkatest.ROOT, 'schemas')], check=True,
                           capture_output=True, text=True).stdout
    found = collections.defaultdict(list)
    for message in re.split(r'^(?=\S)', model, flags=re.M):
        if message.startswith(('rpc/', 'records/')):
            for role, name in re.findall(r', role (\w+),.*?(kafka\.[\w.]+)', message):
                found[role].append(name)
    return found


def document():
    text, fields, own = INTRODUCTION, registered(), fields_by_role()
    aliases, differences = load('aliases.json'), builtin.differences()
    faults = collections.defaultdict(list)
    for name in builtin.names():
        meaning = fields[name][1]
        roles = aliases.get(name, {}).get('roles', [])
        better = list(dict.fromkeys(field for role in roles for field in own[role]))
        if not roles and meaning.startswith('Alias of '):
            better = [meaning.split()[-1]]
        if name in better:
            better = []
        for reason in dict.fromkeys(line.reason for line in differences if name in line.names):
            faults[reason].append('`%s`' % name)
        if not better:
            continue
        text += '| `%s` | %s%s |\n' % (
            name, 'for example ' if len(better) > 2 else '',
            ', '.join('`%s`' % field for field in better[:2 if len(better) == 2 else 1]))
    text += WRONG
    return text + ''.join('| %s | %s |\n' % (reason, ', '.join(names)) for reason, names in faults.items())


def main():
    text = document()
    if sys.argv[1:] == ['--update']:
        with open(DOCUMENT, 'w', encoding='utf-8') as file:
            file.write(text)
        return
    report = kafkatest.Report()
    with open(DOCUMENT, encoding='utf-8') as file:
        written = file.read()
    for line in sorted(set(text.splitlines()) ^ set(written.splitlines())):
        report.check(False, '%s: %s' % ('missing' if line in text else 'outdated', line))
    report.check(text == written, 'docs/filters.md is out of date: tests/profile/document.py --update')
    report.end()


if __name__ == '__main__':
    main()
