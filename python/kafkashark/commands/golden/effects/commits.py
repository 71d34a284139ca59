"""Lists the last offsets that each group has committed.

An offset often differs between runs: each transaction takes one for its marker, records without a key go to any
partition, and the cache of Kafka Streams drops updates. The text then says how many records are left unread.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import dataclasses
import itertools
from collections.abc import Iterable, Iterator

from kafkashark.base.program import counted, warn
from kafkashark.concealing.secret_apis import MASK

from . import facts
from .exchanges import UNANSWERED, Exchange
from .facts import ACCEPTED
from .notation import DELETED
from .producers import ABORTED, OPEN, Producers, Transaction
from .scope import Scope
from .writes import Log, Topic, Writes

NO_GENERATION = -1  # of an admin client, or of a consumer that assigns its partitions itself


@dataclasses.dataclass(slots=True)
class Commit:
    exchange: Exchange
    outcome: str
    offset: int
    topic: Topic
    generation: int  # of its log
    transaction: Transaction | None
    is_reset: bool  # by an admin client


def unread_records(log: Log, commit: Commit | None) -> int:
    generation, offset = (commit.generation, commit.offset) if commit else (0, 0)
    count = 0
    for write in log.writes:
        if write.is_visible and write.position[0] >= generation:
            passed = offset - write.position[1] if write.position[0] == generation else 0
            count += max(len(write.records) - max(passed, 0), 0)
    return count


def is_among_writes(log: Log, commit: Commit, markers: int) -> bool:
    """Return whether the captured writes explain an offset. Up to `markers` offsets may follow the last one."""
    writes = [write for write in log.writes if write.position[0] == commit.generation]
    start = min((write.position[1] for write in writes), default=0)
    end = max((write.position[1] + len(write.records) for write in writes), default=0)
    return commit.offset == 0 or start - markers <= commit.offset <= end + markers


class Commits:
    def __init__(self, scope: Scope, producers: Producers, writes: Writes, is_compacted: bool) -> None:
        self._scope, self._producers, self._writes, self._is_compacted = scope, producers, writes, is_compacted
        # By group and topic, and by partition
        self._commits: dict[tuple[str, str], dict[int, list[Commit]]] = collections.defaultdict(
            lambda: collections.defaultdict(list)
        )
        self._uncommitted: Exchange | None = None

    def add(self, exchange: Exchange) -> None:
        scope, body = self._scope, exchange.request['body']
        group, is_reader = body['groupId'], (exchange.connection.client, exchange.client_id) in scope.readers
        is_reset = not is_reader and body.get('generationIdOrMemberEpoch', NO_GENERATION) == NO_GENERATION
        scope.groups.add(group)
        codes = {
            (topic.get('name'), topic.get('topicId'), partition['partitionIndex']): partition['errorCode']
            for topic in (exchange.response['body']['topics'] if exchange.response else ())
            for partition in topic['partitions']
        }
        transaction = self._producers.named_in(exchange, body).join(exchange) if 'producerId' in body else None
        for topic in body['topics']:
            name = scope.topic_in(topic.get('name'), topic.get('topicId', ''))
            scope.last_uses[exchange.client_id, name] = exchange.sent
            life = self._writes.current(name)
            for partition in topic['partitions'] if scope.selects(exchange, name, group) else ():
                number, offset = partition['partitionIndex'], partition['committedOffset']
                code = codes.get((topic.get('name'), topic.get('topicId'), number))
                outcome = exchange.silence if code is None else facts.outcome_of(code)
                commit = Commit(exchange, outcome, offset, life, life.logs[number].generation, transaction, is_reset)
                self._commits[group, name][number].append(commit)

    def _last(self, commits: list[Commit]) -> tuple[Commit | None, Commit | None]:
        """Return the last commit that took effect, and a later one of another offset that failed."""
        accepted, later = None, []
        for commit in reversed(commits):
            transaction = commit.transaction
            if transaction and transaction.outcome in (OPEN, ABORTED):
                if transaction.is_left_open:
                    self._uncommitted = commit.exchange
                if commit.outcome in (ACCEPTED, *UNANSWERED) or facts.is_transient(commit.outcome):
                    continue
            elif transaction and transaction.outcome and commit.outcome == ACCEPTED:
                commit.exchange, commit.outcome = transaction.exchange, transaction.outcome
            if commit.outcome == ACCEPTED:
                accepted = commit
                break
            later.append(commit)
        if accepted:
            later = [commit for commit in later if commit.offset != accepted.offset]
        else:
            later = [commit for commit in later if commit.offset or commit.is_reset]
        for commit in later:
            self._scope.known(commit.outcome, commit.exchange)
        return accepted, later[0] if later else None

    def _offsets(self, group: str, name: str, topic: Topic, commits: dict[int, Commit]) -> Iterator[str]:
        """Describe what was committed in a topic."""
        scope = self._scope
        shown, is_scattered = scope.topic(name), scope.ignores_partitions() or topic.is_scattered()

        def note(numbers: Iterable[int]) -> str:
            return DELETED * all(commits[one].exchange.sent < scope.last_deletion(name, group, one) for one in numbers)

        if scope.ignored.matches('CommittedOffset', 'kafka.offset'):
            yield f'{shown}@{MASK}{note(commits)}'
            return
        varies = is_scattered or topic.transactional_producers or self._is_compacted
        if varies and topic.writes and not any(log.lacks_offsets for log in topic.logs.values()):
            markers = len(topic.transactional_producers) + self._producers.aborts * bool(topic.transactional_producers)
            total = sum(unread_records(log, None) for log in topic.logs.values())
            unread = sum(unread_records(log, commits.get(number)) for number, log in topic.logs.items())
            passed = 'no records' if unread == total else f'all but {counted(unread, "record")}'
            yield f'{passed if unread else "all records"} of {shown}{note(commits)}'
            commits = {n: one for n, one in commits.items() if not is_among_writes(topic.logs[n], one, markers)}
        if is_scattered and commits:
            yield f'offsets of {shown} that add up to {sum(one.offset for one in commits.values())}{note(commits)}'
        else:
            yield from (f'{shown}-{number}@{one.offset}{note([number])}' for number, one in sorted(commits.items()))

    def _accepted(self, by_partition: dict[int, list[Commit]]) -> dict[Topic, dict[int, Commit]]:
        """Return the last commits in each life of a topic."""
        found: dict[Topic, dict[int, Commit]] = collections.defaultdict(dict)
        for number, of_all_lives in by_partition.items():
            for topic, run in itertools.groupby(of_all_lives, lambda commit: commit.topic):
                commits = list(run)
                last = self._last(commits)[0]
                # Whether a consumer commits 0 for an empty partition depends on its library and on timing.
                if last and (last.is_reset or any(one.offset and one.outcome == ACCEPTED for one in commits)):
                    found[topic][number] = last
        return found

    def _lines(self, group: str, name: str, by_partition: dict[int, list[Commit]]) -> Iterator[str]:
        lives = sorted(list(self._offsets(group, name, *one)) for one in self._accepted(by_partition).items())
        yield from (f'{self._scope.group(group)} committed {part}' for parts in lives for part in parts)
        for outcome in sorted({failed.outcome for _, failed in map(self._last, by_partition.values()) if failed}):
            yield f'{self._scope.group(group)} failed to commit offsets of {self._scope.topic(name)}: {outcome}'

    def lines(self) -> Iterator[str]:
        for lines in sorted(list(self._lines(*key, commits)) for key, commits in self._commits.items()):
            yield from lines
        if self._uncommitted:
            example = self._scope.request(self._uncommitted)
            warn(f'left out: offsets of transactions that do not end in the capture, as in {example}')
