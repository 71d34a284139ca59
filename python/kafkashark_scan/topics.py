"""The names of topics that messages name by ID only: a later message or another capture may tell them.

SPDX-License-Identifier: GPL-2.0-or-later
"""
import pyarrow
import pyarrow.compute as compute

from . import rows


class Topics:
    """What a capture says of topic IDs."""

    def __init__(self):
        self.names = {}                 # ID -> name
        self.unknown = set()            # IDs that have rows without the name

    def learn(self, table):
        """Learns from the rows, and returns them with the names that are known by now."""
        unknown = set()
        names, topics = (table[column].filter(table['topic_ids'].is_valid()) for column in ('topics', 'topic_ids'))
        pairs = compute.binary_join_element_wise(compute.list_flatten(topics), compute.list_flatten(names), '/')
        for topic, _, name in (pair.partition('/') for pair in compute.unique(pairs).to_pylist()):
            if topic and topic == name:             # tshark writes the ID in place of a name that it does not know
                unknown.add(topic)
            elif topic:
                self.names[topic] = name
        self.unknown |= unknown - self.names.keys()
        return rename(table, self.names) if unknown & self.names.keys() else table

    def described(self):
        return {'topics': self.names, 'unknown': sorted(self.unknown)}


def rename_partition(partition, names):
    topic, _, number = partition.rpartition('-')
    return '%s-%s' % (names[topic], number) if topic in names else partition


RENAMED = {'topics': lambda topic, names: names.get(topic, topic), 'partitions': rename_partition}


def each_once(row):
    """The same row with each topic once, and its ID, and each partition."""
    found = {}
    for name, topic in zip(row['topics'], row['topic_ids'] or row['topics']):
        found[name] = topic or found.get(name, '')
    sums = {column: dict.fromkeys(found) for column in rows.PER_TOPIC if row[column]}
    for column, by_topic in sums.items():
        for name, number in zip(row['topics'], row[column]):
            if number is not None:
                by_topic[name] = (by_topic[name] or 0) + number
    row = row | {column: list(by_topic.values()) for column, by_topic in sums.items()}
    return dict(row, topics=list(found), topic_ids=row['topic_ids'] and list(found.values()),
                partitions=row['partitions'] and list(dict.fromkeys(row['partitions'])))


def rename(table, names):
    """Puts names in place of the IDs in `names`. The order of the rows may change."""
    for column, rename_one in RENAMED.items():
        lists = table[column].combine_chunks()
        renamed = rows.change(lists.flatten(), lambda value, one=rename_one: one(value, names))
        table = table.set_column(table.schema.get_field_index(column), column, pyarrow.ListArray.from_arrays(
            lists.offsets, renamed, mask=lists.is_null()))
    # Where the request had the ID and the response the name, there are two of them now.
    several = compute.fill_null(compute.greater(compute.list_value_length(table['topics']), 1), False)
    doubtful = rows.from_dictionaries(map(each_once, rows.to_dictionaries(table.filter(several))))
    return pyarrow.concat_tables([table.filter(compute.invert(several)), doubtful])


def name_all(dataset):
    """Names the topics in all files of a dataset as far as one of them tells the name."""
    origins = dataset.origins()
    known = {topic: name for origin in origins.values() for topic, name in origin['topics'].items()}
    for file, origin in origins.items():
        names = {topic: known[topic] for topic in origin['unknown'] if topic in known}
        if names:
            origin['unknown'] = sorted(set(origin['unknown']) - set(names))
            dataset.write(file, (rename(table, names) for table in dataset.tables(file)), lambda origin=origin: origin)
