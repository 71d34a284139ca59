"""kafkashark scan: every Kafka request of many captures with its response, as Parquet.

SPDX-License-Identifier: GPL-2.0-or-later
"""
