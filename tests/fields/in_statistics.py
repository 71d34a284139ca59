#!/usr/bin/env python3
"""Checks that what looks at a single field by its name finds as many values as what looks at all with that name.

Many fields share names such as kafka.error. Filters, scripts and Lua look at all of them, but statistics and graphs at
one.

SPDX-License-Identifier: GPL-2.0-or-later
"""
import os
import re
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), '..', 'lib'))
import kafkatest

NAMES = ['kafka.topic_name', 'kafka.partition_id', 'kafka.error', 'kafka.consumer_group', 'kafka.node_id',
         'kafka.throttle_time', 'kafka.member_id']


def main():
    report = kafkatest.Report()
    path = kafkatest.captures()['java44-consume-classic']
    counters = ','.join('COUNT(%s)%s' % (name, name) for name in NAMES)
    line = re.search(r'^\|.*<>.*$', kafkatest.tshark('-q', '-r', path, '-z', 'io,stat,0,' + counters), re.M)[0]
    counted = [int(cell) for cell in line.split('|')[2:-1]]
    messages = [message for packet in kafkatest.packets(path) for message in packet.messages()]
    values = [sum(len(message.find(name)) for message in messages) for name in NAMES]
    for name, count, value in zip(NAMES, counted, values):
        report.check(count == value > 0, '%s: %d in statistics, %d in all' % (name, count, value))
    column = '"No.","%%m","P","%%Cus:%s:0:R"' % 'kafka.partition_id'
    path = kafkatest.captures()['java44-admin']
    wanted = {frame[0][0]: ','.join(frame[1])
              for frame in kafkatest.fields(path, ['frame.number', 'kafka.partition_id'])}
    for line in kafkatest.tshark('-r', path, '-Y', 'kafka.partition_id',
                                 '-o', 'gui.column.format:' + column).splitlines():
        number, shown = line.split()
        report.check(shown == wanted[number], 'frame %s: the column has %s, not %s' % (number, shown, wanted[number]))
    report.end()


if __name__ == '__main__':
    main()
