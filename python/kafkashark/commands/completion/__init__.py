"""kafkashark completion, and the scripts that it prints.

SPDX-License-Identifier: GPL-2.0-or-later
"""
