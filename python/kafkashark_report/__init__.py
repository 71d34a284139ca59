"""kafkashark report: findings, charts and tables of Kafka captures in one HTML file.

SPDX-License-Identifier: GPL-2.0-or-later
"""
