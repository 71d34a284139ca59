"""Keeps the golden texts valid that earlier releases have stored. Writing a text in a current format needs none of it.

    kinds.py        a class for each earlier format; plain_1.py, stable_2.py and effects_1.py write their lines
    rewording.py    tolerates reworded labels, also in the current formats; it uses most of the other modules
    cut_labels.py   cuts long values as they were cut when a text was stored
    blank_lines.py  reads the texts that have no heading

SPDX-License-Identifier: GPL-2.0-or-later
"""
