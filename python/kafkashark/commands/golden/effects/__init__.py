"""`golden --effects`: what a later reader of the cluster could see. text.py puts the parts together.

SPDX-License-Identifier: GPL-2.0-or-later
"""
