#!/usr/bin/env python3
"""Runs the program `order`, which dissects frames in any order, on all captures and on those of tests/cases/.

    order.py PROGRAM

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import glob
import os
import subprocess
import sys
import tempfile

HERE = os.path.dirname(os.path.realpath(__file__))
sys.path.insert(0, os.path.join(HERE, '..', 'lib'))
import casefiles
import kafkatest


def main():
    capture = kafkatest.Capture()
    for case in casefiles.read_all():
        casefiles.send(capture, case)
    reported = sorted(glob.glob(os.path.join(kafkatest.ROOT, 'pcaps', 'cases', '*.pcap')))
    reported = [path for path in reported if not path.endswith('http-request.pcap')]   # has no Kafka
    with tempfile.TemporaryDirectory() as folder:
        cases = os.path.join(folder, 'cases.pcap')
        capture.write(cases)
        sys.exit(subprocess.run([sys.argv[1], cases, *reported, *kafkatest.captures().values()]).returncode)


if __name__ == '__main__':
    main()
