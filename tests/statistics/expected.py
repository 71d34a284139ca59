"""Counts what `tshark -z kafka,tree` and `-z kafka,srt` count, from the trees of the packets.

This knows nothing of the plugin's tap. What a field means across messages is known by its filter name, such as
kafka.topic_name, and what else is needed by Kafka's name for the field.

SPDX-License-Identifier: GPL-2.0-or-later
"""
import collections
import re

ENVELOPE, JOIN_GROUP, SYNC_GROUP, HEARTBEAT = 58, 11, 14, 12
NEW_HEARTBEATS = (68, 76, 88)
TOPIC, PARTITION, GROUP, ERROR = 'kafka.topic_name', 'kafka.partition_id', 'kafka.consumer_group', 'kafka.error'
# A filter that finds all messages, and has these names added to the trees.
ALL = ' || '.join(('kafka', TOPIC, PARTITION, GROUP, ERROR))
FORWARDED = ('RequestData', 'ResponseData')
UNKNOWN_ID = re.compile(r'TopicId: .*\((.{22})\)$')

Exchange = collections.namedtuple('Exchange', 'client group epoch is_follower')
Group = collections.namedtuple('Group', 'epochs members')


def value(item):
    """The text of a field behind its name; '' for null and for an empty text."""
    text = item.label.partition(': ')[2]
    return '' if text in ('null', '""') else text


def field(message, name):
    """The value of the first field that Kafka calls so; None if there is none."""
    for item in message.walk():
        if item.label.startswith(name + ': ') and not item.hidden:
            return value(item)
    return None


def first(message, name):
    return next((item.show for item in message.walk() if item.name == name and item.show), '')


def epoch_of(message):
    """The member's epoch in a heartbeat; its name, if it has one, is before it."""
    return int(re.findall(r'-?\d+', field(message.layer, 'MemberEpoch'))[-1]) if message.key in NEW_HEARTBEATS else None


class Message:
    """What is counted of a message."""

    def __init__(self, layer, source, destination):
        self.is_request = any(item.name == 'kafka.request_header' for item in layer.items)
        self.host = source if self.is_request else destination
        keys, versions = layer.find('kafka.api_key'), layer.find('kafka.api_version')
        self.key = int(keys[0].show) if keys else None
        self.api = re.match(r'\w+: (.*) \(', keys[0].label)[1] if keys else 'Unknown API'
        self.version = int(versions[0].show) if versions else None
        self.errors, self.records = [], []
        self.body = [item for item in layer.items if re.search(r'(Request|Response) v\d+$', item.label)]
        for item in self.body:
            self.read(item.items, None, None)
        self.group = next((first(item, GROUP) for item in self.body if first(item, GROUP)), '')
        self.layer = layer

    def read(self, items, topic, group):
        """A struct; what it doesn't say itself, the one around it may have said."""
        own = [item.show for item in items if item.name == TOPIC and item.show]
        ids = [UNKNOWN_ID.match(item.label) for item in items]
        own += [found[1] for found in ids if found and found[1] != 'A' * 22]
        topic = own[0] if own else topic
        group = next((item.show for item in items if item.name == GROUP and item.show), group)
        partition = next((int(item.show) for item in items if item.name == PARTITION), -1)
        for item in items:
            if item.name == ERROR and int(item.show) != 0:
                self.errors.append((int(item.show), topic or group))
            if item.label == 'Records' or item.label.startswith('Records: '):
                self.add_records(item, topic, partition)
            elif not item.label.startswith(FORWARDED):
                self.read_below(item, topic, group)

    def read_below(self, item, topic, group):
        elements = [below for below in item.items if re.match(r'\w+\[\d+\]', below.label)]
        for element in elements:
            self.read(element.items, topic, group)
        if item.items and not elements and item.name.startswith('kafka.'):
            self.read(item.items, topic, group)

    def add_records(self, item, topic, partition):
        prefix = next((below.size for below in item.items if below.label.startswith('length: ')), 0)
        records = compressed = 0
        size = item.size - prefix + sum(int(below.show) for below in item.items if below.name == 'kafka.records.omitted')
        if size <= 0:
            return
        for below in item.items:
            if below.name == 'kafka.record_batch':
                if next(i for i in below.walk() if i.name.endswith('.is_control')).show in ('0', 'False'):
                    records += int(next(i.show for i in below.items if i.label.startswith('recordsCount')))
                codec = next(i for i in below.walk() if i.name.endswith('.compression'))
                compressed += below.size if int(codec.show) else 0
            elif below.name == 'kafka.message':
                records += 1
            elif below.name == 'kafka.message_set':
                records += len(below.find('kafka.message'))
                compressed += below.size
        self.records.append((topic, partition, records, size, compressed))


class Statistics:
    """All numbers of a capture. `tree` has the path of each node, `times` API and version: the response times."""

    def __init__(self, error_names):
        self.tree = collections.Counter()
        self.times = collections.defaultdict(list)
        self.error_names = error_names
        self.exchanges = {}             # (frame, correlation ID) -> Exchange
        self.software = {}              # by TCP stream
        self.groups = collections.defaultdict(lambda: Group([0], set()))        # those with member epochs

    def count(self, *path, by=1):
        for length in range(1, len(path) + 1):
            self.tree[path[:length]] += by

    def add_packets(self, packets):
        """All packets of a capture. On the second pass, the plugin knows from the start what a connection's client is."""
        messages, self.senders = [], {}
        for packet in packets:
            stream, frame = (next(item.show for layer in packet.layers for item in layer.items if item.name == name)
                             for name in ('tcp.stream', 'frame.number'))
            hosts = [next(item.show for layer in reversed(packet.layers) for item in layer.items
                          if item.name in ('ip.' + end, 'ipv6.' + end)) for end in ('src', 'dst')]
            messages += [(Message(layer, *hosts), stream, frame) for layer in packet.messages()
                         if layer.find('kafka.request_header') or layer.find('kafka.response_header')]
        for message, stream, _ in messages:
            name, version = (field(message.layer, 'ClientSoftware' + part) for part in ('Name', 'Version'))
            if message.is_request and message.api == 'Fetch':  # for responses whose request precedes the capture
                is_follower = (field(message.layer, 'ReplicaId') or '').isdigit()
                self.senders[stream] = Exchange(first(message.layer, 'kafka.client_id'), '', None, is_follower)
            if name:
                self.software[stream] = '%s %s' % (name, version)
        for message, stream, frame in messages:
            self.add_message(message, stream, frame)

    def add_message(self, message, stream, frame):
        correlation_id = message.layer.find('kafka.correlation_id')[0].show
        if message.is_request:
            client = first(message.layer, 'kafka.client_id')
            exchange = Exchange(client, message.group, epoch_of(message), (field(message.layer, 'ReplicaId') or '').isdigit())
            self.exchanges[frame, correlation_id] = exchange
            self.add_request(message, stream, exchange)
        else:
            frames = message.layer.find('kafka.request_frame')
            exchange = self.exchanges.get((frames[0].show, correlation_id)) if frames else self.senders.get(stream)
            self.count('Responses')
            for time in message.layer.find('kafka.time'):
                self.times[message.api, message.version].append(round(float(time.show) * 1e9))
        message.group = message.group or (exchange.group if exchange else '')
        self.add_errors(message)
        self.add_records(message)
        self.add_talker(message, exchange)
        self.add_group(message)
        if message.key in NEW_HEARTBEATS and message.group and exchange:
            self.add_heartbeat(message, exchange)

    def add_request(self, message, stream, exchange):
        self.count('Requests', message.api, 'v%d' % message.version)
        if not message.layer.find('kafka.response_frame') and not message.layer.find('kafka.no_response'):
            self.count('Requests without a response', message.api)
        client = exchange.client or '(no client ID)'
        if stream in self.software:
            client += ' (%s)' % self.software[stream]
        self.count('Clients', client, message.api)

    def add_errors(self, message):
        for code, about in message.errors:
            about = about or (message.group if not message.is_request else None)
            self.count('Errors', self.error_names[code], message.api, *([about] if about else []))

    def add_records(self, message):
        how = 'produced' if message.is_request else 'fetched'
        for topic, partition, records, size, compressed in message.records:
            for measure, number in (('Records', records), ('Bytes', size), ('Compressed bytes', compressed)):
                path = ('Topics', '%s %s' % (measure, how), topic, '%s-%d' % (topic, partition))
                for length in range(2, 5):
                    self.tree[path[:length]] += number

    def add_talker(self, message, exchange):
        kind = 'Producers' if message.is_request else 'Followers' if exchange and exchange.is_follower else 'Consumers'
        client = exchange and exchange.client or '(no client ID)'
        for topic, _, records, _, _ in message.records:
            path = ('Topics', kind + ' (records)', topic, client, '%s at %s' % (client, message.host))
            for length in range(2, 6):
                self.tree[path[:length]] += records

    def add_group(self, message):
        action = {JOIN_GROUP: 'Joins', SYNC_GROUP: 'Syncs', HEARTBEAT: 'Heartbeats'}.get(message.key)
        if message.key in NEW_HEARTBEATS:
            action = 'Joins' if field(message.layer, 'MemberEpoch').endswith('(0)') else 'Heartbeats'
        if not message.group:
            return
        if message.is_request and action:
            self.count('Consumer groups', message.group, action)
        members = [int(item.show) for item in message.layer.walk() if item.label.startswith('Members: ')]
        if message.key == JOIN_GROUP and not message.is_request and members and members[0] > 0:
            self.tree['Consumer groups', message.group, 'Rebalances'] += 1
            self.tree['Consumer groups', message.group, 'Members'] = members[0]

    def add_heartbeat(self, message, exchange):
        """A rebalance is an epoch that no member was told before."""
        group, epoch, member = self.groups[message.group], epoch_of(message), field(message.layer, 'MemberId')
        if member and epoch >= 0 and not message.errors:
            group.members.add(member)
        if message.is_request:
            group.members.difference_update({member} if epoch < 0 else ())
        elif not message.errors and epoch > exchange.epoch and epoch > max(group.epochs):
            group.epochs.append(epoch)
            self.tree['Consumer groups', message.group, 'Rebalances'] += 1
            self.tree['Consumer groups', message.group, 'Members'] = len(group.members)
