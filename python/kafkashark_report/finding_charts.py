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

BY_BROKER = Measure(
    title='Responses by broker',
    unit='responses',
    columns='slot, broker, 1',
    view='exchanges',
    condition='response_time is not null',
    subject=CLIENT,
    is_rate=True,
)
WAITS = Measure(
    title='Longest response time',
    unit='ms',
    columns="slot, concat(api, ' at ', broker), response_ms",
    view='exchanges',
    aggregate='max',
    subject=(*CLIENT, 'broker'),
)
MEMBERS = Measure(
    title='Requests of the group by client',
    unit='requests',
    columns="slot, concat(client_id, ' (', client, ')'), 1",
    view='exchanges',
    condition='"group" is not null',
    subject=('group',),
    is_rate=True,
)
RECORDS = Measure(
    title='Records by client',
    unit='records',
    columns="slot, concat(direction, ' by ', client_id, ' (', client, ')'), records",
    view='topic_traffic',
    condition='records > 0',
    subject=('topic',),
    is_rate=True,
)
LOAD = Measure(
    title='Records by broker',
    unit='records',
    columns='slot, broker, records',
    view='topic_traffic',
    condition='records > 0',
    subject=('topic',),
    is_rate=True,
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


def subject_of(finding: Row, measure: Measure) -> dict[str, str]:
    """Return the names in a finding by which a measure can be narrowed, such as {'topic': 'orders'}."""
    return {column: finding[column] for column in measure.subject if finding[column] is not None}


def narrowed(measure: Measure, subject: dict[str, str]) -> Measure:
    """Return a measure that covers only a subject. Its query takes the subject as its parameters."""
    conditions = [measure.condition]
    for column in subject:
        if column == 'topic' and measure.view == 'exchanges':  # an exchange may have several topics
            conditions.append('list_contains(topics, $topic)')
        else:
            conditions.append(f'"{column}" = ${column}')
    names = ', '.join(subject.values())
    title = f'{measure.title}: {names}' if names else measure.title
    return dataclasses.replace(measure, title=title, condition=' and '.join(conditions))


def measures_for(finding: Row) -> list[Measure]:
    """Return the measures that could show a finding, the best first. The last resort is its subject's exchanges."""
    own = MEASURES.get(finding['cause'])
    if own is None:
        has_subject = any(finding[column] for column in charts.EXCHANGES.subject)
        return [charts.EXCHANGES] if has_subject else []
    if own is charts.LAG and finding['group']:  # a client that prefetches falls behind only in its commits
        return [charts.COMMIT_LAG, own, charts.EXCHANGES]
    return [own, charts.EXCHANGES]


def chart_of(data: Database, finding: Row) -> Chart | None:
    """Return the first chart that has something to show for a finding, with the finding's time marked."""
    for measure in measures_for(finding):
        subject = subject_of(finding, measure)
        chart = charts.draw(data, narrowed(measure, subject), subject, limit=MAX_SERIES)
        if chart is None:
            continue
        if finding['begin_ms'] is not None:
            end = finding['end_ms'] or finding['begin_ms']
            charts.mark(data.axis, chart, finding['begin_ms'], end, finding['severity'])
        return chart
    return None


def add_charts(data: Database, findings: list[Row]) -> None:
    """Give each finding a `chart`, which may be None.

    A finding that is a symptom of another gets no chart. Only MAX_CHARTS findings get one, and the
    first finding of each cause has precedence.
    """
    for finding in findings:
        finding['chart'] = None
    roots = [finding for finding in findings if not finding['symptom_of']]
    roots.sort(key=lambda finding: finding['is_first'], reverse=True)
    for finding in roots[:MAX_CHARTS]:
        finding['chart'] = chart_of(data, finding)
