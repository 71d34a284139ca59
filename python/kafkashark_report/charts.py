"""The charts: a query for each, and its Plotly description.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import dataclasses
import html
import itertools
from typing import Any

from . import formatting
from .axis import TimeAxis
from .database import Database, Row

MAX_SERIES = 9  # with one for all others, as many as the palette has colors
MAX_LATENCY_CHARTS = 8
MAX_LEGEND_LENGTH = 80
MAX_TICKS = 4
# Red and amber are kept for errors and warnings.
PALETTE = '#4c78a8', '#72b7b2', '#8e6bb8', '#54a24b', '#9ecae9', '#1f3f66', '#b5cf6b', '#c9b8e3', '#1b7f79', '#a7adb5'
SEVERITY_COLORS = {'error': '#c62828', 'warning': '#d98a00'}
NEUTRAL = '#586473'
TIME_PARTS = {'send_ms': 'Send', 'queue_ms': 'Queue', 'broker_ms': 'Broker', 'receive_ms': 'Receive'}
BAR = {'type': 'bar'}
POINTS = {'type': 'scatter', 'mode': 'markers'}
LINE = {'type': 'scatter', 'mode': 'lines+markers', 'marker': {'size': 4}}


@dataclasses.dataclass
class Chart:
    """A chart that would have one bar has `rows` in place of a figure."""

    title: str
    figure: dict[str, Any] | None
    rows: list[Row] = dataclasses.field(default_factory=list)


@dataclasses.dataclass(frozen=True)
class Measure:
    """Sums are stacked bars, and maximums are lines. A unit that ends in /s is per second of captured time."""

    title: str
    unit: str
    columns: str  # slot, name and value
    view: str
    condition: str = 'true'
    aggregate: str = 'sum'
    subject: tuple[str, ...] = ()  # the keys of a finding that narrow it


SUBJECT = 'client', 'client_id', 'broker'
EXCHANGES = Measure('Exchanges by API', 'exchanges/s', 'slot, api, 1', 'exchanges', subject=SUBJECT)
ERRORS = Measure(
    'Responses by error code',
    'responses',
    'slot, unnest(failures(errors)), 1',
    'exchanges',
    subject=(*SUBJECT, 'topic'),
)
LAG = Measure(
    'Highest lag',
    'offsets',
    "slot, concat(client_id, ' (', client, '): ', topic, ' at ', broker), lag",
    'topic_traffic',
    aggregate='max',
    subject=('client', 'client_id', 'topic'),
)
COMMIT_LAG = Measure(
    'Commit lag by group',
    'offsets',
    'slot_of(begin_ms), "group", commit_lag',
    'outcomes',
    "type = 'lag'",
    aggregate='max',
    subject=('group',),
)
REBALANCES = Measure(
    'Completed rebalances by group', 'rebalances', 'slot, "group", 1', 'rebalances', subject=('group',)
)


def trace(axis: TimeAxis, name: str, points: list[Row], column: str = 'value', **style: Any) -> dict[str, Any]:
    values = {point['slot']: point[column] and round(point[column], 3) for point in points}
    if 'lines' in style.get('mode', ''):  # no line crosses a break
        values = dict(sorted((values | {begin: None for begin, _ in axis.breaks()}).items()))
    result = {
        # Plotly interprets tags and entities in names.
        'name': html.escape(formatting.name(name, MAX_LEGEND_LENGTH), quote=False),
        'x': [axis.date(slot + 0.5) for slot in values],
        'y': list(values.values()),
        **style,
    }
    if axis.breaks():
        result |= {'customdata': [axis.clock(axis.time_of(slot)) for slot in values]}
        result |= {'hovertemplate': '%{customdata}: %{y}'}
    return result | {'width': axis.width_ms} if style['type'] == 'bar' else result


def band(axis: TimeAxis, begin: float, end: float, **style: Any) -> dict[str, Any]:
    return {'type': 'rect', 'x0': axis.date(begin), 'x1': axis.date(end), 'yref': 'paper', 'y0': 0, 'y1': 1, **style}


def mark(axis: TimeAxis, marked: Chart, begin_ms: int, end_ms: int, severity: str) -> None:
    color = SEVERITY_COLORS.get(severity, NEUTRAL)
    style = {'name': 'finding', 'fillcolor': f'{color}18', 'line': {'color': color, 'width': 1}}
    if marked.figure:
        marked.figure['layout']['shapes'].append(band(axis, axis.position(begin_ms), axis.position(end_ms), **style))


def chart(axis: TimeAxis, title: str, unit: str, traces: list[dict[str, Any]]) -> Chart:
    time = {'type': 'date', 'range': [axis.date(-0.5), axis.date(axis.length + 0.5)], 'ticks': 'outside'}
    if axis.breaks():
        ticks = axis.ticks(MAX_TICKS)
        time |= {'tickvals': [axis.date(position) for position, _ in ticks]}
        time |= {'ticktext': [label.replace(' ', '<br>') for _, label in ticks]}
    layout = {
        'xaxis': time | {'automargin': True},
        'yaxis': {
            'title': {'text': unit, 'standoff': 8},
            'rangemode': 'tozero',
            'exponentformat': 'SI',
            'automargin': True,
        },
        'legend': {'orientation': 'h', 'y': 1.02, 'yanchor': 'bottom', 'traceorder': 'normal'},
        'showlegend': True,
        'barmode': 'stack',
        'hovermode': 'closest' if axis.breaks() else 'x unified',
        'hoverlabel': {'namelength': -1},
        'colorway': PALETTE,
        'margin': {'l': 60, 'r': 30, 't': 10, 'b': 40},
        'modebar': {'orientation': 'v'},
        'shapes': [band(axis, *one, fillcolor='#e4e8ed', line={'width': 0}) for one in axis.breaks()],
    }
    return Chart(title, {'data': traces, 'layout': layout})


def draw(
    data: Database, measure: Measure, parameters: dict[str, str] | None = None, limit: int = MAX_SERIES
) -> Chart | None:
    """Return None if there is nothing to show."""
    aggregate, axis = measure.aggregate, data.axis
    sql = f"""
        with points as materialized (
            select slot, coalesce(name, '(unknown)') as name, {aggregate}(value) as value
            from (select {measure.columns} from {measure.view} where {measure.condition}) source(slot, name, value)
            where value is not null group by all),
        ranks as (
            select name, least(row_number() over (order by {aggregate}(value) desc, name), {limit} + 1) as rank,
                if(rank > {limit}, concat('(', count(*) over () - {limit}, ' more)'), name) as label
            from points group by name)
        select rank, label, slot, {aggregate}(value) as value from points join ranks using (name)
        group by all order by rank, slot
    """
    points = data.query(sql, parameters)
    slots = {point['slot'] for point in points}
    if not any(point['value'] for point in points):
        return None
    if len(slots) == 1:
        common = {'time_ms': axis.time_of(min(slots)), 'unit': measure.unit.removesuffix('/s')}
        return Chart(measure.title, None, [point | common for point in points])
    if measure.unit.endswith('/s'):
        seconds = {slot: axis.seconds(slot) for slot in slots}
        points = [point | {'value': point['value'] / seconds[point['slot']]} for point in points]
    style = BAR if aggregate == 'sum' else LINE
    series = itertools.groupby(points, lambda point: (point['rank'], point['label']))
    traces = [trace(axis, label, list(group), **style) for (_, label), group in series]
    return chart(axis, measure.title, measure.unit, traces)


def draw_all(data: Database, *measures: Measure) -> list[Chart]:
    return [one for measure in measures if (one := draw(data, measure))]


def share_colors(charts: list[Chart]) -> None:
    """Give each name the same color in all these charts, unless another name in a chart has it already."""
    assigned: dict[str, str] = {}
    for traces in (one.figure['data'] for one in charts if one.figure):
        free = list(PALETTE)
        for one in sorted(traces, key=lambda one: one['name'] not in assigned):
            color = assigned[one['name']] if assigned.get(one['name']) in free else None
            color = color or min(free, key=lambda color: color in assigned.values())
            assigned.setdefault(one['name'], color)
            free.remove(color)
            one['marker'] = {'color': color}


def throughput(data: Database) -> list[Chart]:
    data.query("""
        create table throughput as
        select slot, topic, direction, sum(bytes) as bytes, sum(records) as records from topic_traffic group by all
    """)
    found = []
    for direction, unit in itertools.product(('produced', 'fetched'), ('bytes', 'records')):
        title, condition = f'{unit.title()} {direction} by topic', f"direction = '{direction}' and {unit} > 0"
        found += draw_all(data, Measure(title, f'{unit}/s', f'slot, topic, {unit}', 'throughput', condition))
    share_colors(found)
    return found + draw_all(data, EXCHANGES)


def latency(data: Database) -> list[Chart]:
    """One chart for each of the busiest pairs of API and broker. Those that carry records come first.

    A pair with one bar has only its row in the table of response times.
    """
    points = data.query(f"""
        with busiest as (
            select api, broker, row_number() over (order by sum(records) > 0 desc, count(*) desc, api, broker) as rank
            from exchanges where response_ms is not null group by api, broker having min(slot) < max(slot)
            qualify rank <= {MAX_LATENCY_CHARTS})
        select rank, api, broker, slot, percentile(response_ms, 0.5) as p50, percentile(response_ms, 0.99) as p99,
            {', '.join(f'avg({part}) as {part}' for part in TIME_PARTS)}
        from exchanges join busiest using (api, broker) where response_ms is not null
        group by rank, api, broker, slot order by rank, slot
    """)
    found, axis = [], data.axis
    for (api, broker), group in itertools.groupby(points, lambda point: (point['api'], point['broker'])):
        series = list(group)
        colors = PALETTE[1], PALETTE[2], PALETTE[4], PALETTE[3]
        traces = [
            trace(axis, label, series, part, marker={'color': color}, **BAR)
            for (part, label), color in zip(TIME_PARTS.items(), colors, strict=True)
        ]
        traces.append(trace(axis, 'p50', series, 'p50', marker={'color': '#222', 'size': 4}, **POINTS))
        traces.append(trace(axis, 'p99', series, 'p99', marker={'color': NEUTRAL, 'symbol': 'diamond-open'}, **POINTS))
        found.append(chart(axis, f'{api} at {broker}', 'ms', traces))
    return found


def lag(data: Database) -> list[Chart]:
    return draw_all(data, COMMIT_LAG, LAG)


def errors(data: Database) -> list[Chart]:
    return draw_all(data, ERRORS)


def rebalances(data: Database) -> list[Chart]:
    return draw_all(data, REBALANCES)
