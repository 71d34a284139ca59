#!/usr/bin/env python3
"""Checks that README.md and the man pages in docs/man/ say what the programs do, and the same.

    check.py KAFKA-GEN KAFKASHARK-LOG

SPDX-License-Identifier: GPL-2.0-or-later
"""
import os
import re
import shutil
import subprocess
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), '..', 'lib'))
import kafkatest

PAGES = os.path.join(kafkatest.ROOT, 'docs', 'man')
WORDS = {'TRUE': 'on', 'FALSE': 'off', '': 'none'}


def render(page):
    """A man page as its readers see it, without a line's end within a sentence."""
    run = subprocess.run(['mandoc', '-T', 'utf8', '-O', 'width=1000', os.path.join(PAGES, page)], check=True,
                         stdout=subprocess.PIPE, encoding='utf-8')
    return re.sub('.\b', '', run.stdout)


def section(text, heading):
    """What README has below a heading of the second level."""
    return re.search(r'^## %s\n(.*?)(?=^## |\Z)' % heading, text, re.M | re.S)[1]


def preferences():
    """Name -> default of each preference, in README's words."""
    lines = re.findall(r'^#(kafka\.\S+): ?(.*)$', kafkatest.tshark('-G', 'defaultprefs'), re.M)
    return {name: WORDS.get(value, value) for name, value in lines}


def preferences_in(readme):
    found = {}
    for names, defaults in re.findall(r'^\| (`kafka\..*?) \| (.*?) \|', section(readme, 'Preferences'), re.M):
        names, defaults = re.findall('`(.*?)`', names), defaults.split(', ')
        found.update(zip(names, defaults * len(names) if len(defaults) == 1 else defaults))
    return found


def main():
    report = kafkatest.Report()
    if not shutil.which('mandoc'):
        kafkatest.skip('mandoc is not installed')
    with open(os.path.join(kafkatest.ROOT, 'README.md'), encoding='utf-8') as file:
        readme = file.read()
    manual = render('kafkashark.7')

    for page in sorted(os.listdir(PAGES)):
        run = subprocess.run(['mandoc', '-T', 'lint', '-W', 'warning', os.path.join(PAGES, page)], check=False,
                             stdout=subprocess.PIPE, stderr=subprocess.STDOUT, encoding='utf-8')
        report.check(run.returncode == 0, run.stdout)

    # Preferences and their defaults
    expected = preferences()
    for place, found in (('README.md', preferences_in(readme)),
                         ('kafkashark.7', dict(re.findall(r'^ +(kafka\.\S+) \((.*)\)$', manual, re.M)))):
        for name in sorted({*expected, *found}):
            report.check(found.get(name) == expected.get(name), '%s: the default of %s is %s, not %s' % (
                place, name, expected.get(name), found.get(name)))

    # Statistics
    statistics = re.findall(r'^ +(kafka\S*)$', kafkatest.tshark('-z', 'help', stderr=True)[1], re.M)
    report.check(statistics, 'tshark -z help has none of Kafka')
    for name in statistics:
        report.check('-z %s`' % name in readme, 'README.md lacks -z %s' % name)
        report.check('-z %s[' % name in manual, 'kafkashark.7 lacks -z %s' % name)

    # Filters: those that README's tables name are there, and all that are there exist
    fields = {line.split('\t')[2] for line in kafkatest.tshark('-G', 'fields').splitlines() if line.startswith('F')}
    named = set(re.findall(r'\bkafka(?:\.\w+)+', manual))
    for name in sorted(named - set(expected)):
        if '.message.' not in name and not name.startswith('kafka.avro.'):          # such as kafka.message.struct.field
            report.check(name in fields, 'kafkashark.7: there is no field %s' % name)
    for heading in 'Filters', 'Signs of trouble':
        for name in re.findall(r'`(kafka(?:\.\w+)+)`', section(readme, heading)):
            report.check(name in named, 'kafkashark.7 lacks the filter %s' % name)

    # Commands: tests/readme runs those of README
    examples = re.findall(r'^ +(tshark -.*FILE.*)$', manual, re.M)
    report.check(examples, 'kafkashark.7 has no examples')
    for command in examples:
        report.check(re.search('^%s( +#.*)?$' % re.escape(command), readme, re.M), 'README.md lacks: %s' % command)

    # The options of the other programs
    for program, command in (('kafkashark-log', sys.argv[2]),
                             ('kafkashark-golden', os.path.join(kafkatest.ROOT, 'scripts', 'golden')),
                             ('kafkashark-scan', os.path.join(kafkatest.ROOT, 'scripts', 'scan'))):
        usage = subprocess.run([command, '--help'], check=True, stdout=subprocess.PIPE, encoding='utf-8').stdout
        told, explained = (set(re.findall(r'(?<![\w-])--[a-z][\w-]*', text)) for text in (
            usage, render(program + '.1')))
        report.check(told == explained, '%s has %s, its man page %s' % (program, sorted(told), sorted(explained)))

    # The generator
    usage = subprocess.run([sys.argv[1], '--help'], check=True, stdout=subprocess.PIPE, encoding='utf-8').stdout
    usage = re.findall(r'^  (kafka-gen .*)$', usage, re.M) + ['kafka-gen --help']
    synopsis = re.search(r'^SYNOPSIS\n(.*?)^DESCRIPTION', render('kafka-gen.1'), re.M | re.S)[1]
    report.check(synopsis.split('\n')[:-2] == ['     ' + line for line in usage],
                 'kafka-gen.1 and kafka-gen --help differ:\n%s%s' % (synopsis, '\n'.join(usage)))
    report.end()


if __name__ == '__main__':
    main()
