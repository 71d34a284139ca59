"""Kafkashark's programs that need only the standard library, and the code that all Python programs share.

SPDX-License-Identifier: GPL-2.0-or-later
"""

__version__ = '0.3.0'
