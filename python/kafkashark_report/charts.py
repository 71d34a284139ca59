"""The charts: a query for each, and its Plotly description.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import dataclasses
import html
import itertools
from typing import Any

from plotly import colors

from . import formatting
from .database import Database, Row

MAX_SERIES = 9  # with one for all others, as many as the palette has colors
MAX_LATENCY_CHARTS = 8
MAX_LEGEND_LENGTH = 80
TIME_PARTS = {'send_ms': 'Send', 'queue_ms': 'Queue', 'broker_ms': 'Broker', 'receive_ms': 'Receive'}
BAR = {'type': 'bar'}
POINTS = {'type': 'scatter', 'mode': 'markers'}
LINE = {'type': 'scatter', 'mode': 'lines+markers', 'marker': {'size': 4}}


@dataclasses.dataclass
class Chart:
    title: str
    figure: dict[str, Any]


def trace(name: str, points: list[Row], column: str = 'value', **style: Any) -> dict[str, Any]:
    return {
        # Plotly interprets tags and entities in names.
        'name': html.escape(formatting.name(name, MAX_LEGEND_LENGTH), quote=False),
        'x': [formatting.time(point['time_ms']) for point in points],
        'y': [point[column] and round(point[column], 3) for point in points],
        **style,
    }


def chart(data: Database, title: str, unit: str, traces: list[dict[str, Any]]) -> Chart:
    span = data.totals['begin_ms'] - data.interval_ms, data.totals['end_ms'] + data.interval_ms
    layout = {
        'xaxis': {'type': 'date', 'range': list(map(formatting.time, span)), 'ticks': 'outside', 'automargin': True},
        'yaxis': {
            'title': {'text': unit, 'standoff': 8},
            'rangemode': 'tozero',
            'exponentformat': 'SI',
            'automargin': True,
        },
        'legend': {'orientation': 'h', 'y': 1.02, 'yanchor': 'bottom', 'traceorder': 'normal'},
        'showlegend': True,
        'barmode': 'stack',
        'hovermode': 'x unified',
        'hoverlabel': {'namelength': -1},
        'colorway': colors.qualitative.T10,
        'margin': {'l': 60, 'r': 30, 't': 10, 'b': 40},
        'modebar': {'orientation': 'v'},
    }
    sized = [one | {'width': data.interval_ms} if one['type'] == 'bar' else one for one in traces]
    return Chart(title, {'data': sized, 'layout': layout})


def by_name(data: Database, title: str, unit: str, source: str, aggregate: str = 'sum') -> list[Chart]:
    """Chart a query of (time_ms, name, value): sums as stacked bars, maximums as lines. No chart if it has no rows."""
    points = data.query(f"""
        with points as materialized (
            select time_ms, coalesce(name, '(unknown)') as name, {aggregate}(value) as value
            from ({source}) source(time_ms, name, value) where value is not null group by all),
        ranks as (
            select name, least(row_number() over (order by {aggregate}(value) desc, name), {MAX_SERIES} + 1) as rank,
                if(rank > {MAX_SERIES}, concat('(', count(*) over () - {MAX_SERIES}, ' more)'), name) as label
            from points group by name)
        select rank, label, time_ms, {aggregate}(value) as value from points join ranks using (name)
        group by all order by rank, time_ms
    """)
    series = itertools.groupby(points, lambda point: (point['rank'], point['label']))
    traces = [trace(label, list(group)) | (BAR if aggregate == 'sum' else LINE) for (_, label), group in series]
    return [chart(data, title, unit, traces)] if traces else []


def share_colors(charts: list[Chart]) -> None:
    """Give each name the same color in all these charts."""
    traces = [one for chart in charts for one in chart.figure['data']]
    palette = itertools.cycle(colors.qualitative.T10 + colors.qualitative.Dark24)
    assigned = {name: next(palette) for name in dict.fromkeys(one['name'] for one in traces)}
    for one in traces:
        one['marker'] = {'color': assigned[one['name']]}


def throughput(data: Database) -> list[Chart]:
    seconds = data.interval_ms / 1000
    data.query("""
        create table throughput as
        select time_ms, topic, direction, sum(bytes) as bytes, sum(records) as records from topic_traffic group by all
    """)
    found = []
    for direction, unit in itertools.product(('produced', 'fetched'), ('bytes', 'records')):
        source = f"select time_ms, topic, {unit} / {seconds} from throughput where direction = '{direction}'"
        found += by_name(data, f'{unit.title()} {direction} by topic', f'{unit}/s', f'{source} and {unit} > 0')
    share_colors(found)
    source = f'select time_ms, api, count(*) / {seconds} from exchanges group by all'
    return found + by_name(data, 'Exchanges by API', 'exchanges/s', source)


def latency(data: Database) -> list[Chart]:
    """One chart for each of the busiest pairs of API and broker. Those that carry records come first."""
    points = data.query(f"""
        with busiest as (
            select api, broker, row_number() over (order by sum(records) > 0 desc, count(*) desc, api, broker) as rank
            from exchanges where response_ms is not null group by api, broker qualify rank <= {MAX_LATENCY_CHARTS})
        select rank, api, broker, time_ms, percentile(response_ms, 0.5) as p50, percentile(response_ms, 0.99) as p99,
            {', '.join(f'avg({part}) as {part}' for part in TIME_PARTS)}
        from exchanges join busiest using (api, broker) where response_ms is not null
        group by rank, api, broker, time_ms order by rank, time_ms
    """)
    found = []
    for (api, broker), group in itertools.groupby(points, lambda point: (point['api'], point['broker'])):
        series = list(group)
        traces = [trace(label, series, part, opacity=0.7, **BAR) for part, label in TIME_PARTS.items()]
        traces.append(trace('p50', series, 'p50', marker={'color': '#222', 'size': 4}, **POINTS))
        traces.append(trace('p99', series, 'p99', marker={'color': '#7b3fa0', 'symbol': 'diamond-open'}, **POINTS))
        found.append(chart(data, f'{api} at {broker}', 'ms', traces))
    return found


def lag(data: Database) -> list[Chart]:
    source = """
        select time_ms, concat(client_id, ' (', client, '): ', topic, ' at ', broker), max(lag) from topic_traffic
        group by time_ms, client_id, client, topic, broker
    """
    return by_name(data, 'Highest lag by consumer, topic and broker', 'offsets', source, 'max')


def errors(data: Database) -> list[Chart]:
    return by_name(data, 'Responses by error code', 'responses', 'select time_ms, unnest(errors), 1 from exchanges')


def rebalances(data: Database) -> list[Chart]:
    source = 'select min(time_ms), "group", 1 from exchanges where rebalance is not null group by broker, 2, rebalance'
    return by_name(data, 'Completed rebalances by group', 'rebalances', source)
