"""Keeps the golden texts valid that earlier releases have stored. A new text needs it only for another layout.

    kinds.py        a class for each earlier format; plain_1.py, stable_2.py and effects_1.py write their lines
    pdml_items.py   reads labels in place of the plugin's data, with label_values.py, compact.py and masked_items.py
    rewording.py    tolerates reworded labels, also in the current formats; it uses most of the other modules
    cut_labels.py   cuts long values as they were cut when a text was stored
    blank_lines.py  reads the texts that have no heading

SPDX-License-Identifier: GPL-2.0-or-later
"""
