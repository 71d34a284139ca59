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

MAX_SERIES = 9  # One more series combines all others, and takes the last color of the palette.
MAX_LATENCY_CHARTS = 8
MAX_LEGEND_LENGTH = 80
MAX_TICKS = 4
# Red and amber are kept for errors and warnings.
PALETTE = '#4c78a8', '#72b7b2', '#8e6bb8', '#54a24b', '#9ecae9', '#1f3f66', '#b5cf6b', '#c9b8e3', '#1b7f79', '#a7adb5'
SEVERITY_COLORS = {'error': '#c62828', 'warning': '#d98a00'}
NEUTRAL = '#586473'
TIME_PARTS = {'send_ms': 'Send', 'queue_ms': 'Queue', 'broker_ms': 'Broker', 'receive_ms': 'Receive'}
TIME_PART_COLORS = {'send_ms': PALETTE[1], 'queue_ms': PALETTE[2], 'broker_ms': PALETTE[4], 'receive_ms': PALETTE[3]}
BAND_OPACITY = '18'  # as the last two hexadecimal digits of a color
BAR = {'type': 'bar'}
POINTS = {'type': 'scatter', 'mode': 'markers'}
LINE = {'type': 'scatter', 'mode': 'lines+markers', 'marker': {'size': 4}}


@dataclasses.dataclass
class Chart:
    """A Plotly figure with its title. A chart that would have only one bar has the `rows` of a table instead."""

    title: str
    figure: dict[str, Any] | None
    rows: list[Row] = dataclasses.field(default_factory=list)


@dataclasses.dataclass(frozen=True)
class Measure:
    """What a chart shows, as the parts of a query. Each name that the query returns becomes a series."""

    title: str
    unit: str
    columns: str  # SQL expressions for the slot, the name and the value
    view: str
    condition: str = 'true'
    aggregate: str = 'sum'  # sums are drawn as stacked bars, and maximums as lines
    subject: tuple[str, ...] = ()  # the columns that must match a finding, if the chart is drawn for one
    is_rate: bool = False  # values are divided by the captured seconds of their slot


SUBJECT = 'client', 'client_id', 'broker'
EXCHANGES = Measure(
    title='Exchanges by API', unit='exchanges', columns='slot, api, 1', view='exchanges', subject=SUBJECT, is_rate=True
)
ERRORS = Measure(
    title='Responses by error code',
    unit='responses',
    columns='slot, unnest(failures(errors, routine)), 1',
    view='exchanges',
    subject=(*SUBJECT, 'topic'),
)
LAG = Measure(
    title='Highest lag',
    unit='offsets',
    columns="slot, concat(client_id, ' (', client, '): ', topic, ' at ', broker), lag",
    view='topic_traffic',
    aggregate='max',
    subject=('client', 'client_id', 'topic'),
)
COMMIT_LAG = Measure(
    title='Commit lag by group (lower bound)',  # It leaves out partitions whose end is not in the capture.
    unit='offsets',
    columns='slot_of(begin_ms), "group", commit_lag',
    view='outcomes',
    condition="type = 'lag'",
    aggregate='max',
    subject=('group',),
)
REBALANCES = Measure(
    title='Completed rebalances by group',
    unit='rebalances',
    columns='slot, "group", 1',
    view='rebalances',
    subject=('group',),
)


def trace(axis: TimeAxis, name: str, points: list[Row], column: str = 'value', **style: Any) -> dict[str, Any]:
    """Return Plotly's description of one series, whose values are in a column of the points."""
    values: dict[int, float | None] = {}  # by slot
    for point in points:
        value = point[column]
        values[point['slot']] = None if value is None else round(value, 3)
    if style.get('mode') == LINE['mode']:
        for begin, _ in axis.breaks():
            values[begin] = None  # Plotly interrupts a line at a missing value.
        values = dict(sorted(values.items()))
    result = {
        # Plotly interprets tags and entities in names.
        'name': html.escape(formatting.name(name, MAX_LEGEND_LENGTH), quote=False),
        'x': [axis.date(slot + 0.5) for slot in values],
        'y': list(values.values()),
        **style,
    }
    if axis.breaks():  # x is then not the true time, so the tooltip must not show it
        result['customdata'] = [axis.clock(axis.time_of(slot)) for slot in values]
        result['hovertemplate'] = '%{customdata}: %{y}'
    if style['type'] == 'bar':
        result['width'] = axis.width_ms
    return result


def band(axis: TimeAxis, begin: float, end: float, **style: Any) -> dict[str, Any]:
    """Return a rectangle between two positions that is as high as the chart."""
    return {'type': 'rect', 'x0': axis.date(begin), 'x1': axis.date(end), 'yref': 'paper', 'y0': 0, 'y1': 1, **style}


def mark(axis: TimeAxis, marked: Chart, begin_ms: int, end_ms: int, severity: str) -> None:
    """Shade the time of a finding in a chart."""
    if not marked.figure:
        return
    color = SEVERITY_COLORS.get(severity, NEUTRAL)
    style = {'name': 'finding', 'fillcolor': color + BAND_OPACITY, 'line': {'color': color, 'width': 1}}
    shape = band(axis, axis.position(begin_ms), axis.position(end_ms), **style)
    marked.figure['layout']['shapes'].append(shape)


def chart(axis: TimeAxis, title: str, unit: str, traces: list[dict[str, Any]]) -> Chart:
    x_axis = {
        'type': 'date',
        'range': [axis.date(-0.5), axis.date(axis.length + 0.5)],
        'ticks': 'outside',
        'automargin': True,
    }
    if axis.breaks():
        ticks = axis.ticks(MAX_TICKS)
        x_axis['tickvals'] = [axis.date(tick.position) for tick in ticks]
        x_axis['ticktext'] = [tick.label.replace(' ', '<br>') for tick in ticks]
    layout = {
        'xaxis': x_axis,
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
        'shapes': [band(axis, begin, end, fillcolor='#e4e8ed', line={'width': 0}) for begin, end in axis.breaks()],
    }
    return Chart(title, {'data': traces, 'layout': layout})


def points_sql(measure: Measure, limit: int) -> str:
    """Return a query for the value of each series in each slot. All but the `limit` largest series become one."""
    aggregate = measure.aggregate
    return f"""
        with points as materialized (
            select slot, coalesce(name, '(unknown)') as name, {aggregate}(value) as value
            from (select {measure.columns} from {measure.view} where {measure.condition}) source(slot, name, value)
            where value is not null and slot is not null group by all),
        ranks as (
            select name, least(row_number() over (order by {aggregate}(value) desc, name), {limit} + 1) as rank,
                if(rank > {limit}, concat('(', count(*) over () - {limit}, ' more)'), name) as label
            from points group by name)
        select rank, label, slot, {aggregate}(value) as value from points join ranks using (name)
        group by all order by rank, slot
    """


def draw(
    data: Database, measure: Measure, parameters: dict[str, str] | None = None, limit: int = MAX_SERIES
) -> Chart | None:
    """Return the chart of a measure, or None if it has no value other than 0."""
    axis = data.axis
    points = data.query(points_sql(measure, limit), parameters)
    if not any(point['value'] for point in points):
        return None
    slots = {point['slot'] for point in points}
    if len(slots) == 1:
        common = {'time_ms': axis.time_of(points[0]['slot']), 'unit': measure.unit}
        return Chart(measure.title, figure=None, rows=[point | common for point in points])

    unit = measure.unit
    if measure.is_rate:
        unit += '/s'
        seconds = {slot: axis.seconds(slot) for slot in slots}
        for point in points:
            point['value'] /= seconds[point['slot']]
    style = BAR if measure.aggregate == 'sum' else LINE
    series = itertools.groupby(points, lambda point: (point['rank'], point['label']))
    traces = [trace(axis, label, list(group), **style) for (_, label), group in series]
    return chart(axis, measure.title, unit, traces)


def draw_all(data: Database, *measures: Measure) -> list[Chart]:
    charts = [draw(data, measure) for measure in measures]
    return [drawn for drawn in charts if drawn is not None]


def share_colors(charts: list[Chart]) -> None:
    """Give each name the same color in all these charts, unless another name in a chart has it already."""
    assigned: dict[str, str] = {}  # the first color of each name
    for drawn in charts:
        if not drawn.figure:
            continue
        free = list(PALETTE)  # in this chart
        known = [series for series in drawn.figure['data'] if series['name'] in assigned]
        new = [series for series in drawn.figure['data'] if series['name'] not in assigned]
        for series in known + new:
            color = assigned.get(series['name'], '')
            if color not in free:
                never_used = [candidate for candidate in free if candidate not in assigned.values()]
                color = never_used[0] if never_used else free[0]
            assigned.setdefault(series['name'], color)
            free.remove(color)
            series['marker'] = {'color': color}


def throughput(data: Database) -> list[Chart]:
    data.query("""
        create table throughput as
        select slot, topic, direction, sum(bytes) as bytes, sum(records) as records from topic_traffic group by all
    """)
    found = []
    for direction, unit in itertools.product(('produced', 'fetched'), ('bytes', 'records')):
        measure = Measure(
            title=f'{unit.title()} {direction} by topic',
            unit=unit,
            columns=f'slot, topic, {unit}',
            view='throughput',
            condition=f"direction = '{direction}' and {unit} > 0",
            is_rate=True,
        )
        found += draw_all(data, measure)
    share_colors(found)
    return found + draw_all(data, EXCHANGES)


def latency(data: Database) -> list[Chart]:
    """Return a chart for each of the busiest pairs of API and broker. Those that carry records come first.

    A pair whose exchanges are all in one slot gets no chart. It is only in the table of response times.
    """
    mean_parts = ', '.join(f'avg({part}) as {part}' for part in TIME_PARTS)
    points = data.query(f"""
        with busiest as (
            select api, broker, row_number() over (order by sum(records) > 0 desc, count(*) desc, api, broker) as rank
            from exchanges where response_ms is not null group by api, broker having min(slot) < max(slot)
            qualify rank <= {MAX_LATENCY_CHARTS})
        select rank, api, broker, slot, percentile(response_ms, 0.5) as p50, percentile(response_ms, 0.99) as p99,
            {mean_parts}
        from exchanges join busiest using (api, broker) where response_ms is not null
        group by rank, api, broker, slot order by rank, slot
    """)
    axis = data.axis
    found = []
    for (api, broker), group in itertools.groupby(points, lambda point: (point['api'], point['broker'])):
        series = list(group)
        traces = [
            trace(axis, label, series, part, marker={'color': TIME_PART_COLORS[part]}, **BAR)
            for part, label in TIME_PARTS.items()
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
