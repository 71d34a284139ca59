"""Writes the capture of each block of kafka_golden.record(), while the recording of pytest goes on.

Each event is read once, so the cost of a block does not grow with the traffic of earlier tests.

SPDX-License-Identifier: GPL-2.0-or-later
"""
