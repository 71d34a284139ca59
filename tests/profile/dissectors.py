#!/usr/bin/env python3
"""Checks which dissector answers where others call Kafka's: in Lua by its name, through a table, and by Decode As.

By the names "kafka" and "kafkashark", it is the plugin. With the preference kafka.use_plugin off, "kafka" is the
built-in dissector everywhere, as if there were no plugin.

SPDX-License-Identifier: GPL-2.0-or-later
"""
import os
import re
import shutil
import sys
import tempfile

HERE = os.path.dirname(os.path.realpath(__file__))
sys.path.insert(0, os.path.join(HERE, '..', 'lib'))
import kafkatest

PORT = 21212                # not Kafka's
OURS = 'kafka.time'         # a field that the built-in dissector does not have


def frames(path, *options, field=OURS):
    return kafkatest.fields(path, ['frame.number'], *options, '-Y', field)


def main():
    kafkatest.require_lua()
    report = kafkatest.Report()
    demo = kafkatest.captures()['demo']
    expected = frames(demo)

    hierarchy = re.search(r'kafka +frames:(\d+)', kafkatest.tshark('-q', '-r', demo, '-z', 'io,phs'))
    report.check(hierarchy and int(hierarchy[1]) == len(frames(demo, field='kafka')),
                 'the protocol hierarchy has %s' % (hierarchy and hierarchy[0]))
    report.check(kafkatest.tshark('-V', '-r', demo, '-o', 'kafka.use_plugin:FALSE') ==
                 kafkatest.tshark('-V', '-r', demo, environment=kafkatest.BUILTIN),
                 'kafka.use_plugin:FALSE does not give what the built-in dissector shows')

    with tempfile.TemporaryDirectory() as work:
        os.chmod(work, 0o755)
        script = ['-X', 'lua_script:' + shutil.copy(os.path.join(HERE, 'wrapper.lua'), work)]
        for names, use, found in (('kafkashark', 'TRUE', expected), ('kafka', 'TRUE', expected),
                                  ('kafka', 'FALSE', [])):
            called = frames(demo, *script, '-X', 'lua_script1:' + names, '-X', 'lua_script1:%d' % PORT,
                            '-o', 'kafka.use_plugin:' + use)
            report.check(called == found, 'Dissector.get, %s: finds %s in %s, not in %s' % (names, OURS, called, found))

        # A response alone is not recognized: only what is told of the port can make Kafka of it.
        capture = kafkatest.Capture()
        capture.connection(PORT, late=True).response(bytes.fromhex('00000001 0000 00000000'))
        path = os.path.join(work, 'response.pcap')
        capture.write(path)
        for what, options, found in (
                ('nobody', [], []),
                ('DissectorTable', [*script, '-X', 'lua_script1:kafka', '-X', 'lua_script1:%d' % PORT], [[['1']]]),
                ('Decode As', ['-d', 'tcp.port==%d,kafka' % PORT], [[['1']]]),
                ('Decode As', ['-d', 'tcp.port==%d,kafkashark' % PORT], [[['1']]])):
            told = frames(path, *options, field='kafka.expert.no_request')
            report.check(told == found, '%s %s: Kafka is in frames %s' % (what, options[-1:], told))
    report.end()


if __name__ == '__main__':
    main()
