"""Ranks the nodes of a graph by its structure alone, so that the result does not depend on the order of the nodes.

This is color refinement with Hopcroft's rule, which takes O(n log n) steps. Nodes that it cannot tell apart are taken
to be interchangeable. That is wrong only for some large regular graphs, whose ranks then do depend on the order.

The ranks decide the order of lines in stored texts, so a change to them needs a new format.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import itertools
from collections.abc import Mapping, Sequence

Color = tuple[int, ...]
Edge = tuple[int, int]  # a label and the other node; both nodes of an edge list it

MAX_PROBED_NODES = 200  # Probing takes quadratic time, so larger graphs go without it.


class Cells:
    """A division of the nodes into numbered cells. Nothing has told the nodes of one cell apart yet."""

    def __init__(self, edges: Sequence[list[Edge]]) -> None:
        self.cell_of = [0] * len(edges)
        self._edges = edges
        self._cells = [set(range(len(edges)))]
        self._pending = [0]  # the cells whose edges may still split others

    def _add(self, nodes: set[int]) -> None:
        number = len(self._cells)
        self._cells.append(nodes)
        self._pending.append(number)
        for node in nodes:
            self.cell_of[node] = number

    def split(self, colors: Mapping[int, Color]) -> None:
        """Separate the nodes that have different colors. Those without a color stay together."""
        by_cell: dict[int, dict[Color, set[int]]] = collections.defaultdict(dict)
        for node, color in colors.items():
            by_cell[self.cell_of[node]].setdefault(color, set()).add(node)
        for number, by_color in sorted(by_cell.items()):
            parts = [by_color[color] for color in sorted(by_color)]
            rest = self._cells[number]
            rest.difference_update(*parts)
            if rest:
                parts.append(rest)
            # The largest part keeps the number. Its edges split nothing that those of the other parts do not.
            parts.sort(key=len)
            self._cells[number] = parts.pop()
            for part in parts:
                self._add(part)

    def _is_alone(self, node: int) -> bool:
        return len(self._cells[self.cell_of[node]]) == 1

    def refine(self) -> None:
        """Split the cells until all nodes of a cell have the same edges to each other cell."""
        while self._pending:
            labels: dict[int, list[int]] = {}
            for node in self._cells[self._pending.pop()]:
                for label, neighbor in self._edges[node]:
                    if not self._is_alone(neighbor):
                        labels.setdefault(neighbor, []).append(label)
            if labels:
                self.split({node: tuple(sorted(found)) for node, found in labels.items()})

    def undecided(self) -> set[int]:
        return {node for node, edges in enumerate(self._edges) if edges and not self._is_alone(node)}

    def probe(self, chosen: int) -> Color:
        """Return the edges between the cells that singling out a node would lead to."""
        trial = Cells(self._edges)
        trial.split({node: (cell, node == chosen) for node, cell in enumerate(self.cell_of)})
        trial.refine()
        links = []
        for node, edges in enumerate(self._edges):
            links += [(trial.cell_of[node], label, trial.cell_of[neighbor]) for label, neighbor in edges]
        return tuple(itertools.chain.from_iterable(sorted(links)))

    def component_sizes(self) -> dict[int, Color]:
        """Return the size of each node's component, in the graph of the nodes that are not alone in their cells."""
        sizes: dict[int, Color] = {}
        unvisited = self.undecided()
        while unvisited:
            component = [unvisited.pop()]
            for node in component:  # The list grows in this loop.
                for _, neighbor in self._edges[node]:
                    if neighbor in unvisited:
                        unvisited.remove(neighbor)
                        component.append(neighbor)
            sizes.update(dict.fromkeys(component, (len(component),)))
        return sizes

    def break_ties(self) -> None:
        """Single out one interchangeable node after another, each with the nodes that depend on that choice."""
        for number, cell in enumerate(self._cells):  # The list grows in this loop.
            if not any(self._edges[node] for node in cell):
                continue
            while len(self._cells[number]) > 1:
                self._add({self._cells[number].pop()})
                self.refine()


def ranks(colors: Sequence[Color], edges: Sequence[list[Edge]]) -> list[int]:
    """Return a rank for each node. Two nodes have the same rank only if they have the same color and no edges."""
    cells = Cells(edges)
    cells.split(dict(enumerate(colors)))
    cells.refine()
    cells.split(cells.component_sizes())  # Refinement alone cannot tell a ring of two nodes from a ring of three.
    cells.refine()
    if len(edges) <= MAX_PROBED_NODES:
        cells.split({node: cells.probe(node) for node in cells.undecided()})
        cells.refine()
    cells.break_ties()
    return cells.cell_of
