"""Chooses the chart that shows a finding, and marks the finding's time in it.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import dataclasses

from . import charts
from .cause_charts import CHARTS
from .charts import Chart, Measure
from .database import Database, Row

MAX_CHARTS = 16
MAX_SERIES = 4
CLIENT = 'client', 'client_id'
CONDITIONS = {'topic': 'list_contains(topics, $topic)'}  # where the column of `exchanges` has another name

BY_BROKER = Measure(
    'Responses by broker', 'responses/s', 'slot, broker, 1', 'exchanges', 'response_time is not null', subject=CLIENT
)
WAITS = Measure(
    'Longest response time',
    'ms',
    "slot, concat(api, ' at ', broker), response_ms",
    'exchanges',
    aggregate='max',
    subject=(*CLIENT, 'broker'),
)
MEMBERS = Measure(
    'Requests of the group by client',
    'requests/s',
    "slot, concat(client_id, ' (', client, ')'), 1",
    'exchanges',
    '"group" is not null',
    subject=('group',),
)
RECORDS = Measure(
    'Records by client',
    'records/s',
    "slot, concat(direction, ' by ', client_id, ' (', client, ')'), records",
    'topic_traffic',
    'records > 0',
    subject=('topic',),
)
LOAD = Measure(
    'Records by broker', 'records/s', 'slot, broker, records', 'topic_traffic', 'records > 0', subject=('topic',)
)

BY_NAME = {
    'lag': charts.LAG,
    'rebalances': charts.REBALANCES,
    'errors': charts.ERRORS,
    'responses': BY_BROKER,
    'waits': WAITS,
    'members': MEMBERS,
    'records': RECORDS,
    'load': LOAD,
}
MEASURES = {cause: BY_NAME[chart] for cause, chart in CHARTS.items()}


def about(measure: Measure, finding: Row) -> tuple[Measure, dict[str, str]]:
    """Narrow a measure to the subject of a finding. Returns it with the parameters of its query."""
    subject = {key: finding[key] for key in measure.subject if finding[key] is not None}
    special = CONDITIONS if measure.view == 'exchanges' else {}
    condition = ' and '.join([measure.condition, *(special.get(key, f'"{key}" = ${key}') for key in subject)])
    names = ', '.join(subject.values())
    title = f'{measure.title}: {names}' if names else measure.title
    return dataclasses.replace(measure, title=title, condition=condition), subject


def chart_of(data: Database, finding: Row) -> Chart | None:
    """A cause without a measure of its own gets the requests of its subject, if it has one."""
    measures = [MEASURES[finding['cause']]] if finding['cause'] in MEASURES else []
    if measures == [charts.LAG] and finding['group']:  # a client that prefetches falls behind only in its commits
        measures.insert(0, charts.COMMIT_LAG)
    if measures or any(finding[key] for key in charts.EXCHANGES.subject):
        measures.append(charts.EXCHANGES)
    for measure in measures:
        if chart := charts.draw(data, *about(measure, finding), limit=MAX_SERIES):
            if finding['begin_ms'] is not None:
                end = finding['end_ms'] or finding['begin_ms']
                charts.mark(data.axis, chart, finding['begin_ms'], end, finding['severity'])
            return chart
    return None


def add_charts(data: Database, findings: list[Row]) -> None:
    """Give each finding a `chart`, which may be None. The first finding of each cause has precedence."""
    roots = [finding for finding in findings if not finding['symptom_of']]
    for finding in findings:
        finding['chart'] = None
    for finding in sorted(roots, key=lambda finding: not finding['is_first'])[:MAX_CHARTS]:
        finding['chart'] = chart_of(data, finding)
