"""kafkashark run: records the Kafka traffic of a program, with the library in recorder/.

SPDX-License-Identifier: GPL-2.0-or-later
"""
