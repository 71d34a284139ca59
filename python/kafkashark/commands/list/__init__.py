"""kafkashark list: a line for each request with its response.

SPDX-License-Identifier: GPL-2.0-or-later
"""
