"""The plugin's verdict and problems, from one diagnosis or from several.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import dataclasses

from .database import Database, Row

MAX_PROBLEMS = 5
MAX_DIAGNOSES = 20
HEALTHY = 'No known problem found.'
# A dataset stores only the text of a headline. These are the texts that any release has stored for a healthy capture.
STORED_AS_HEALTHY = 'No known problem found.', 'No problem found.'


@dataclasses.dataclass
class Verdict:
    headline: str
    state: str  # error, warning, healthy or unknown
    problems: list[Row]
    diagnoses: list[Row]


def problems(data: Database) -> list[Row]:
    """Return the worst problems. A problem that several diagnoses report becomes one row.

    The client that suffered the worst harm is added to `clients` if that list does not name it.
    """
    return data.query(f"""
        with numbered as (
            select *, client_label(client_id, client) as harmed,
                if(contains(clients, harmed), clients, nullif(concat_ws(', ', harmed, clients), '')) as all_clients,
                row_number() over (partition by diagnosis, cause, severity, clients, brokers, topics, groups
                    order by line) as occurrence
            from outcomes where type = 'problem')
        select cause, severity, arg_min(all_clients, diagnosis) as clients, brokers, topics, groups,
            arg_min(text, diagnosis) as text, arg_min(harm, diagnosis) as harm,
            min(begin_ms) as begin_ms, max(end_ms) as end_ms, count(*) over () as total
        from numbered group by cause, severity, numbered.clients, brokers, topics, groups, occurrence
        order by severity, min(line), begin_ms, cause limit {MAX_PROBLEMS}
    """)


def diagnoses(data: Database) -> list[Row]:
    """Return the headline and the verdict's lines of each diagnosis. Those with problems come first.

    Each row also counts all diagnoses: `total`, `troubled` and `healthy`. The remaining ones reached no verdict.
    """
    return data.query(f"""
        select any_value(coalesce(ring, file)) as file, any_value(text) filter (type = 'headline') as headline,
            any_value(begin_ms) filter (type = 'headline') as begin_ms,
            any_value(end_ms) filter (type = 'headline') as end_ms,
            list(text order by line) filter (type = 'verdict') as lines,
            min(severity) filter (type = 'problem') as worst, count(*) over () as total,
            count(worst) over () as troubled, count(*) filter (headline in {STORED_AS_HEALTHY}) over () as healthy
        from outcomes where type in ('headline', 'verdict', 'problem') group by diagnosis
        order by worst nulls last, begin_ms, file limit {MAX_DIAGNOSES}
    """)


def overall_headline(first: Row) -> str:
    """Return one headline for all diagnoses, from the first row of diagnoses()."""
    total = first['total']
    troubled = first['troubled']
    healthy = first['healthy']
    if healthy == total:
        return HEALTHY
    if total == 1:
        headline: str = first['headline']
        return headline
    if troubled:
        return f'Problems in {troubled:,} of {total:,} parts that were diagnosed separately'
    if healthy:
        return f'No known problem found in {healthy:,} of {total:,} parts; no verdict on the others.'
    return 'No verdict.'


def verdict(data: Database) -> Verdict | None:
    """Return the verdict on all captures, or None if the datasets have no outcomes."""
    found = diagnoses(data)
    if not found:
        return None
    first = found[0]
    if first['worst']:
        state = first['worst']
    elif first['healthy'] == first['total']:
        state = 'healthy'
    else:
        state = 'unknown'
    return Verdict(overall_headline(first), state, problems(data), found)
