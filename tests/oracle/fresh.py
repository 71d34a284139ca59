#!/usr/bin/env python3
"""Like check.py, but with new messages: a run of the oracle with a seed that no stored run has.

    fresh.py [SEED|random]

The records in them are looked at by verify_records.py, too. With an odd seed some Fetch responses have cut batches.

Needs Java and Kafka's jars, which `scripts/deps --test` installs.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import os
import random
import re
import subprocess
import sys
import tempfile

HERE = os.path.dirname(os.path.realpath(__file__))
sys.path.insert(0, os.path.join(HERE, '..', 'lib'))
import check
import kafkatest

DEFAULT_SEED = '5'


def main():
    kafkatest.require_plugin()
    seed = sys.argv[1] if len(sys.argv) > 1 else DEFAULT_SEED
    if seed == 'random':
        seed = str(random.SystemRandom().randrange(1, 1 << 31))
    options = ['--partial'] if int(seed) % 2 else []
    print('seed %s' % seed, *options)
    build = os.path.join(kafkatest.BUILD, 'oracle')
    if not os.path.exists(os.path.join(build, 'lib', '.complete')):
        kafkatest.skip("Kafka's jars are not downloaded (scripts/deps --test)")
    with tempfile.TemporaryDirectory() as rundir:
        run = subprocess.run([os.path.join(HERE, 'run.sh'), 'random', rundir, seed, *options],
                             env=dict(os.environ, ORACLE_BUILD=build))
        if run.returncode == kafkatest.SKIPPED:
            kafkatest.skip('Java or Maven is not installed')
        if run.returncode:
            sys.exit('run.sh exits with %d' % run.returncode)
        verdict = check.verify(rundir)
        of_records = check.verify(rundir, 'verify_records.py', ())
    sys.exit(0 if all(re.fullmatch('[1-9][0-9]* passed, 0 failed', last) for last in (verdict, of_records)) else 1)


if __name__ == '__main__':
    main()
