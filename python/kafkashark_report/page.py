"""Fills in the HTML template.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import posixpath

import jinja2
import plotly.offline

from kafkashark import __version__
from kafkashark.base.content_policy import source_hash

from . import charts, formatting, stories, tables


def render(**content: object) -> str:
    environment = jinja2.Environment(
        loader=jinja2.PackageLoader('kafkashark_report'),
        autoescape=True,
        undefined=jinja2.StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
    )
    filters = formatting.name, formatting.names, formatting.number, formatting.size, formatting.time, posixpath.basename
    environment.filters.update({function.__name__: function for function in filters})
    scripts = [plotly.offline.get_plotlyjs(), environment.get_template('draw.js').render()]
    return environment.get_template('report.html').render(
        version=__version__,
        scripts=scripts,
        script_hashes=' '.join(f"'{source_hash(script)}'" for script in scripts),
        time_parts=charts.TIME_PARTS,
        first_rows=tables.FIRST_CLIENT_ROWS,
        max_rows=tables.MAX_ROWS,
        max_slowest_per_api=tables.MAX_SLOWEST_PER_API,
        max_story_rows=stories.MAX_ROWS,
        **content,
    )
