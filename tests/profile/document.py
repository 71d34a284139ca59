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

All filter names of the Kafka dissector in Wireshark 4.0 to 5.0 keep working in display filters, columns, coloring rules,
Lua scripts and `tshark -e`. The old names of errors also work in filters, as in `kafka.error == "Unknown member"`.
Columns show Kafka's own names, such as UNKNOWN_MEMBER_ID.

An old field name and its new equivalent give the same value:

```console
$ kafkashark tshark -r pcaps/demo.pcap -Y 'kafka.batch_size > 0' -T fields -e kafka.batch_size -e kafka.record_batch.records_count
40\t40
```

In a few cases, Kafkashark and the built-in dissector give different values for the same field:

- Kafkashark gives a null string an empty value, where the built-in dissector gives `[ Null ]`. Match it with a filter such as
  `kafka.rack == ""`.
- If a client reuses a correlation ID, the built-in dissector pairs every response with the first request.
- [Its other wrong values](#wrong-values-of-the-built-in-dissector) are listed below.

Scripts that do not select fields by name may need changes:

- In JSON and XML (`-T pdml`), fields are in subtrees: `kafka.api_key` is below `kafka.request_header`. Ask for it with
  `tshark -T json -e kafka.api_key`, or with `jq '.. | ."kafka.api_key"? // empty'`, which works with either dissector. Instead of
  `-j kafka`, use `-J kafka`, which has the subtrees.
- With Wireshark 4.0, the output for Elasticsearch (`-T ek`) repeats JSON keys more often than with the built-in dissector. Select its
  fields with `-e`.
- Labels have Kafka's names, such as `Name` instead of `Topic Name`. Most patterns for `tshark -V | grep` must therefore change.
- The Info column does not begin with `Kafka`.
- HTTP bodies with a schema registry's content type are dissected as JSON instead of `media`.
- Most installations add [a capture interface](broker-logs.md), which can change the numbers in `tshark -D`.

To go back to the built-in dissector, turn off the preference `kafka.use_plugin`. You can also remove the plugin, but you must
then assign any broker ports other than 9092 to Kafka again in Analyze → Decode As.

## Preferred names

These old names still work, but have newer equivalents. Where the table gives only an example, there is one name for each
API; `kafkashark tshark -G fields` lists them.

| Name | Preferred name |
| --- | --- |
'''
WRONG = '''
## Wrong values of the built-in dissector

The table covers only messages that the built-in dissector claims to decode. It leaves out those that it marks as
unsupported or malformed.

| Fields | In the built-in dissector |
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
    return text + ''.join('| %s | %s |\n' % (', '.join(names), reason) for reason, names in faults.items())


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
