"""Lists the last offsets that each group has committed.

An offset often differs between runs: each transaction takes one for its marker, records without a key go to any
partition, and the cache of Kafka Streams drops updates. The text then says how many records are left unread.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import dataclasses
import itertools
from collections.abc import Iterator
from typing import NamedTuple

from kafkashark.base.program import counted, warn
from kafkashark.concealing.secret_apis import MASK

from . import drafts, facts
from .exchanges import UNANSWERED, Exchange
from .facts import ACCEPTED
from .notation import DELETED
from .producers import ABORTED, OPEN, Producers, Transaction
from .scope import Scope
from .writes import IN_TRANSACTIONS, Log, Topic, Writes

NO_GENERATION = -1  # of an admin client, or of a consumer that assigns its partitions itself


@dataclasses.dataclass(slots=True)
class Commit:
    """An attempt to commit the offset of one partition."""

    exchange: Exchange
    outcome: str
    offset: int
    topic: Topic
    # How often the partition's offsets had started over (see Log). This is not the generation of the group.
    generation: int
    transaction: Transaction | None
    is_reset: bool  # by an admin client


class LastCommits(NamedTuple):
    accepted: Commit | None  # the last one that took effect
    failed: Commit | None  # the last one after it that tried to commit another offset


def unread_records(log: Log, commit: Commit | None) -> int:
    """Count the records that a consumer with read_committed would get after a commit. Without a commit, count all."""
    generation = commit.generation if commit else 0
    offset = commit.offset if commit else 0
    count = 0
    for write in log.writes:
        if write.is_visible and write.generation >= generation:
            # `passed` is negative if the batch begins after the committed offset.
            passed = offset - write.offset if write.generation == generation else 0
            read = max(passed, 0)
            count += max(len(write.records) - read, 0)
    return count


def is_among_writes(log: Log, commit: Commit, markers: int) -> bool:
    """Return whether a committed offset is 0 or lies in the range of the captured writes.

    Transaction markers take offsets too, so the range is widened by `markers` at both ends.
    """
    writes = [write for write in log.writes if write.generation == commit.generation]
    start = min((write.offset for write in writes), default=0)
    end = max((write.offset + len(write.records) for write in writes), default=0)
    return commit.offset == 0 or start - markers <= commit.offset <= end + markers


def progress(topic: Topic, commits: dict[int, Commit]) -> str:
    """Say how many of a topic's captured records lie before the committed offsets, which are given by partition."""
    unread = sum(unread_records(log, commits.get(partition)) for partition, log in topic.logs.items())
    if unread == 0:
        return 'all records'
    total = sum(unread_records(log, None) for log in topic.logs.values())
    if unread == total:
        return 'no records'
    return f'all but {counted(unread, "record")}'


def delivery_of(by_partition: dict[int, list[Commit]], topic: Topic) -> str:
    """Return the note for offsets that were committed in transactions. Resets and commits of 0 do not count."""
    commits = itertools.chain.from_iterable(by_partition.values())
    accepted = [commit for commit in commits if commit.topic is topic and commit.outcome == ACCEPTED and commit.offset]
    if not any(commit.transaction and commit.transaction.outcome == ACCEPTED for commit in accepted):
        return ''
    if all(commit.transaction or commit.is_reset for commit in accepted):
        return f' ({IN_TRANSACTIONS})'
    return f' (partly {IN_TRANSACTIONS})'


def error_codes(exchange: Exchange) -> dict[tuple[str | None, str | None, int], int]:
    """Return the error codes of a response by topic name, topic ID and partition. A version has names or IDs."""
    codes = {}
    if exchange.response:
        for topic in exchange.response['body']['topics']:
            for partition in topic['partitions']:
                codes[topic.get('name'), topic.get('topicId'), partition['partitionIndex']] = partition['errorCode']
    return codes


class Commits:
    def __init__(self, scope: Scope, producers: Producers, writes: Writes) -> None:
        self._scope = scope
        self._producers = producers
        self._writes = writes
        # By group and topic, and then by partition
        self._commits: dict[tuple[str, str], dict[int, list[Commit]]] = collections.defaultdict(
            lambda: collections.defaultdict(list)
        )
        self._uncommitted: Exchange | None = None  # an example of a commit whose transaction does not end

    def add(self, exchange: Exchange) -> None:
        """Take an OffsetCommit or a TxnOffsetCommit."""
        scope = self._scope
        body = exchange.request['body']
        group = body['groupId']
        scope.groups.add(group)
        # An admin client commits without a generation, but so does a consumer that assigns its partitions itself.
        # Only the consumer also fetches records.
        is_reader = (exchange.connection.client, exchange.client_id) in scope.readers
        is_reset = not is_reader and body.get('generationIdOrMemberEpoch', NO_GENERATION) == NO_GENERATION
        codes = error_codes(exchange)
        transaction = None
        if 'producerId' in body:
            transaction = self._producers.named_in(exchange, body).join(exchange)
        for topic in body['topics']:
            name = scope.topic_name(topic.get('name'), topic.get('topicId', ''))
            scope.last_uses[exchange.client_id, name] = exchange.request_position
            life = self._writes.current(name)
            if not scope.selects(exchange, name, group):
                continue
            for partition in topic['partitions']:
                number = partition['partitionIndex']
                offset = partition['committedOffset']
                code = codes.get((topic.get('name'), topic.get('topicId'), number))
                outcome = exchange.missing_outcome if code is None else facts.outcome_of(code)
                commit = Commit(exchange, outcome, offset, life, life.logs[number].generation, transaction, is_reset)
                self._commits[group, name][number].append(commit)

    def _latest_first(self, commits: list[Commit]) -> Iterator[Commit]:
        """Yield the commits of a partition backwards, with the outcomes that their transactions give them.

        In an open or aborted transaction, a commit counts only if it has an error that is not transient.
        """
        for commit in reversed(commits):
            transaction = commit.transaction
            if transaction and transaction.outcome in (OPEN, ABORTED):
                if transaction.is_left_open:
                    self._uncommitted = commit.exchange
                if commit.outcome in (ACCEPTED, *UNANSWERED) or facts.is_transient(commit.outcome):
                    continue
            elif transaction and transaction.outcome != ACCEPTED and commit.outcome == ACCEPTED:
                commit.exchange = transaction.exchange
                commit.outcome = transaction.outcome
            yield commit

    def _last(self, commits: list[Commit]) -> LastCommits:
        """Return how the commits of a partition end. A failure counts only if it would have moved the offset."""
        accepted = None
        failed = []
        for commit in self._latest_first(commits):
            if commit.outcome == ACCEPTED:
                accepted = commit
                break
            failed.append(commit)
        if accepted:
            failed = [commit for commit in failed if commit.offset != accepted.offset]
        else:
            # A consumer's commit of offset 0 is no progress, so its failure does not count either.
            failed = [commit for commit in failed if commit.offset != 0 or commit.is_reset]
        for commit in failed:
            self._scope.require_known(commit.outcome, commit.exchange)
        return LastCommits(accepted, failed[0] if failed else None)

    def _deletion_note(self, group: str, name: str, commits: dict[int, Commit]) -> str:
        """Return DELETED if later requests have deleted all of these offsets, and otherwise an empty string."""
        for partition, commit in commits.items():
            if commit.exchange.request_position >= self._scope.last_deletion(name, group, partition):
                return ''
        return DELETED

    def _unexplained(self, topic: Topic, commits: dict[int, Commit]) -> dict[int, Commit]:
        """Return the commits whose offsets lie outside the captured writes and their transaction markers."""
        markers = 0
        if topic.transactional_producers:
            # Allow for one marker from each producer, and for one from each abort.
            markers = len(topic.transactional_producers) + self._producers.aborts
        return {
            partition: commit
            for partition, commit in commits.items()
            if not is_among_writes(topic.logs[partition], commit, markers)
        }

    def _offsets(self, group: str, name: str, topic: Topic, commits: dict[int, Commit]) -> Iterator[str]:
        """Describe what was committed in a topic, such as `orders-0@5` or `all but 2 records of orders`."""
        shown = self._scope.shown_topic(name)
        is_scattered = self._scope.ignores_partitions() or topic.is_scattered()
        note = self._deletion_note(group, name, commits)
        if self._scope.ignored.matches('CommittedOffset', 'kafka.offset'):
            yield f'{shown}@{MASK}{note}'
            return

        offsets_vary = is_scattered or bool(topic.transactional_producers) or self._scope.rules.is_compacted
        if self._scope.rules.is_block:  # other tests may have written to the topic
            offsets_vary = True
        lacks_offsets = any(log.lacks_offsets for log in topic.logs.values())
        remaining = commits
        if offsets_vary and topic.writes and not lacks_offsets:
            yield f'{progress(topic, commits)} of {shown}{note}'
            remaining = self._unexplained(topic, commits)

        if is_scattered and remaining:
            total = sum(commit.offset for commit in remaining.values())
            note = self._deletion_note(group, name, remaining)
            yield f'offsets of {shown} that add up to {total}{note}'
        else:
            for partition, commit in sorted(remaining.items()):
                note = self._deletion_note(group, name, {partition: commit})
                yield f'{shown}-{partition}@{commit.offset}{note}'

    def _accepted(self, by_partition: dict[int, list[Commit]]) -> dict[Topic, dict[int, Commit]]:
        """Return the last accepted commit of each partition, for each life of a topic between creation and deletion."""
        found: dict[Topic, dict[int, Commit]] = collections.defaultdict(dict)
        for partition, of_all_lives in by_partition.items():
            for topic, run in itertools.groupby(of_all_lives, lambda commit: commit.topic):
                commits = list(run)
                last = self._last(commits).accepted
                # Whether a consumer commits 0 for an empty partition depends on its library and on timing.
                has_advanced = any(commit.offset != 0 and commit.outcome == ACCEPTED for commit in commits)
                if last and (last.is_reset or has_advanced):
                    found[topic][partition] = last
        return found

    def _lines(self, group: str, name: str, by_partition: dict[int, list[Commit]]) -> Iterator[str]:
        """Yield the lines about one group and one topic."""
        scope = self._scope
        accepted = self._accepted(by_partition)
        lives = []
        for topic, commits in accepted.items():
            start = f'{scope.shown_group(group)} committed'
            delivery = delivery_of(by_partition, topic) if scope.rules.shows_delivery else ''
            descriptions = self._offsets(group, name, topic, commits)
            lives.append('\n'.join(f'{start} {description}{delivery}' for description in descriptions))
        yield from drafts.in_order(lives)
        errors = set()
        for of_partition in by_partition.values():
            if failed := self._last(of_partition).failed:
                errors.add(failed.outcome)
        for error in sorted(errors):
            yield f'{scope.shown_group(group)} failed to commit offsets of {scope.shown_topic(name)}: {error}'

    def lines(self) -> Iterator[str]:
        blocks = [list(self._lines(group, name, commits)) for (group, name), commits in self._commits.items()]
        yield from drafts.in_order('\n'.join(lines) for lines in blocks if lines)
        if self._uncommitted:
            self._scope.require_whole_transaction(self._uncommitted)
            example = self._scope.cite_request(self._uncommitted)
            warn(f'left out: offsets of transactions that do not end in the capture, as in {example}')
