"""Finds in the PDML of a capture what `golden --exact` cannot tell from the lines that tshark prints.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from xml.etree.ElementTree import Element

from . import pdml, secrets, values

# Wireshark's marks for a label that it has cut, and the part of a text that every label has room for.
CUT_MARK = re.compile(r' ?\[(?:truncated|…)\] ?')
COMPARED_LENGTH = 60


def beginning(text: str) -> str:
    return CUT_MARK.sub('', text).strip(' []')[:COMPARED_LENGTH]


class Inspection:
    def __init__(self, capture: str, options: list[str]) -> None:
        self.has_secrets = False
        self.strings: set[str] = set()  # the labels of strings that look like other values, such as `Name: app (2)`
        self._causes: set[str] = set()
        self._experts: dict[str, set[str]] = {}  # the filter names, by the beginning of the text
        for packet in pdml.elements(capture, options, warns=False):
            if packet.tag == 'packet':
                for item in packet.iter('field'):
                    self._add(item)
                self.has_secrets |= bool(secrets.conceal(packet.findall("proto[@name='kafka']")))
                packet.clear()

    def _add(self, item: Element) -> None:
        name, show, label = item.get('name'), item.get('show', ''), item.get('showname', '')
        if name == 'kafka.finding':
            self._causes.add(f'kafka.expert.{show}')
        elif name == '_ws.expert':
            for message in item.iterfind("field[@name='_ws.expert.message']"):
                self._experts.setdefault(beginning(message.get('show', '')), set()).add(item[0].get('name', ''))
        elif label.endswith(f': {show}') and values.stated(show) and show.encode().hex() in item.get('value', ''):
            self.strings.add(label)

    def is_finding(self, text: str) -> bool:
        """Return whether an expert info is one of the diagnosis."""
        return not self._causes.isdisjoint(self._experts.get(beginning(text), ()))
