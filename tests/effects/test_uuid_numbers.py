"""The numbers of UUIDs depend on how they link the records, and neither on their values nor on the order of arrival.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import itertools
import random
import uuid

import pytest

from kafkashark.commands.golden.effects import drafts, numbering, placeholders, ranking

PLACEHOLDERS = placeholders.Placeholders(placeholders.UNDATED, placeholders.Times(), keeps_uuids=False)


def text_of(structure, generator):
    """An integer stands for a UUID. A tuple has a fixed order, and a list has none."""
    uuids = {}

    def draft(part):
        if isinstance(part, int):
            return PLACEHOLDERS.draft(str(uuids.setdefault(part, uuid.UUID(bytes=generator.randbytes(16)))))
        if isinstance(part, tuple):
            return ' '.join(map(draft, part))
        return '[' + ', '.join(drafts.in_order(map(draft, generator.sample(part, len(part))))) + ']'

    return numbering.numbered(draft(structure))


def ring(start, size):
    return [(start + step, start + (step + 1) % size) for step in range(size)]


STRUCTURES = {
    'orders and invoices': ([(order, 100 + order % 7) for order in range(30)], [(order,) for order in range(20)]),
    'a chain': [(step, step + 1) for step in range(200)],
    'a tree': [(node, node // 2) for node in range(1, 300)],
    'rings of one tenant': [(*link, 99) for link in ring(0, 2) + ring(10, 3) + ring(20, 3) + ring(30, 6)],
    'each customer with each product': list(itertools.product(range(4), range(10, 15))),
    'maps in like records': [(order, [100 + order % 3, 200 + order % 2, 300 + order]) for order in range(11)],
    'like topics': [(topic, [(10 * topic + key, key) for key in range(4)]) for topic in (5, 6, 7)],
}


@pytest.mark.parametrize('name', STRUCTURES)
def test_every_run_has_the_same_text(name):
    assert len({text_of(STRUCTURES[name], random.Random(seed)) for seed in range(20)}) == 1


def test_there_is_one_text_for_each_way_to_link_four_uuids():
    """There are 218 directed graphs with four unlabeled nodes (OEIS A000273)."""
    generator = random.Random(1)
    links = list(itertools.permutations(range(4), 2))
    choices = itertools.product([False, True], repeat=len(links))
    assert len({text_of(list(itertools.compress(links, chosen)), generator) for chosen in choices}) == 218


def test_a_uuid_loses_its_number_with_its_other_lines():
    assert list(numbering.without_lone_numbers(['<uuid-1> <uuid-2>', '<hex-2>'])) == ['<uuid> <uuid-2>', '<hex-2>']


def test_a_long_chain_takes_linear_work():
    visits = itertools.count()

    class Edges(list):
        def __iter__(self):
            next(visits)
            return super().__iter__()

    size = 5000
    edges = [Edges((0, other) for other in (node - 1, node + 1) if 0 <= other < size) for node in range(size)]
    assert len(set(ranking.ranks([()] * size, edges))) == size
    assert next(visits) < 10 * size
