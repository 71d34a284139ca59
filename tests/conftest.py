"""Fixtures for all pytest files. ctest runs each tests/AREA/test_NAME.py as the test AREA-NAME.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import gc
import os
import re
import shutil
import sys
import tempfile
from pathlib import Path

import pytest

import commands
import kafkatest
import merged
import sampling

SESSION_FOLDER = pytest.StashKey[str]()
# The modules that scripts/deps --python installs. If any other one is missing, that is a mistake in a test.
PACKAGES = 'confluent_kafka|dask|distributed|duckdb|fsspec|hatchling|jinja2|moto|playwright|plotly|pyarrow|shtab|tqdm'


@pytest.hookimpl(tryfirst=True)
def pytest_configure(config):
    """In pytest's default folder, a session can crash when a parallel one removes the link `pytest-current`."""
    if not config.option.basetemp:
        config.option.basetemp = tempfile.mkdtemp(prefix='pytest-')
        config.stash[SESSION_FOLDER] = config.option.basetemp


@pytest.fixture(scope='session', autouse=True)
def plugin_loaded():
    """Without the plugin, the tests would check Wireshark's built-in dissector."""
    try:
        kafkatest.require_plugin()
    except SystemExit as error:
        pytest.exit(str(error), returncode=1)


@pytest.fixture(scope='module', autouse=True)
def without_garbage():
    """kafkatest makes the collector rare, so the temporary files of earlier modules would still be open."""
    gc.collect()


@pytest.fixture(scope='session')
def build_dir():
    return Path(kafkatest.BUILD)


@pytest.fixture
def finished_build(build_dir, tmp_path):
    """A build folder with only the plugin. Unlike the real one, it has no fetched tools that would hide a mock."""
    folder = tmp_path / 'finished-build'
    shutil.copytree(build_dir / 'plugins', folder / 'plugins')
    shutil.copy(build_dir / 'VERSION', folder)
    return folder


@pytest.fixture(scope='session')
def require_tool():
    """require_tool(NAME) returns the path of a program. If it is missing, the test is skipped, or fails in CI."""
    return lambda name: shutil.which(name) or pytest.skip(f'{name} is not installed')


@pytest.fixture(scope='session')
def python_packages():
    """Skips a test that needs more Python packages than pytest, unless the build has them."""
    commands.require_environment()


@pytest.fixture(scope='session')
def all_captures(tmp_path_factory):
    """The path of one file with all sample captures, one after another."""
    return merged.write(tmp_path_factory.mktemp('all') / 'all.pcapng')


def pytest_collection_modifyitems(config, items):
    if sampling.is_wanted():
        left_out = sampling.left_out(items)
        config.hook.pytest_deselected(items=left_out)
        items[:] = [item for item in items if item not in left_out]


def fail_skip_in_ci(report):
    if kafkatest.IN_CI and report.skipped and not hasattr(report, 'wasxfail'):
        report.outcome = 'failed'
        report.longrepr = f'{report.longrepr[2]} (a failure, because CI=true)'


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_makereport():
    report = yield
    fail_skip_in_ci(report)
    return report


def change_to_the_python_of_the_build(config):
    """Starts the run again in the environment that has the packages of the tests, unless it is there already."""
    python = commands.OWN_PYTHON
    if not os.path.samefile(sys.prefix, python.parents[1]):
        if capture := config.pluginmanager.get_plugin('capturemanager'):
            capture.stop_global_capturing()
        print(f'\nThis Python lacks packages of the tests. Starting again with {python}', flush=True)
        os.execv(python, [python, '-Bm', 'pytest', *config.invocation_params.args])


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_make_collect_report(collector):
    report = yield
    missing = report.failed and re.search(f"ModuleNotFoundError: No module named '({PACKAGES})'", report.longreprtext)
    if missing and commands.OWN_PYTHON.exists():
        change_to_the_python_of_the_build(collector.config)
    elif missing:
        report.outcome = 'skipped'
        report.longrepr = str(collector.path), 1, f'{missing[1]} is not installed (scripts/deps --python)'
    fail_skip_in_ci(report)
    return report


def pytest_sessionfinish(session, exitstatus):
    """Removes the temporary files unless a test has failed, and tells ctest if every test was skipped."""
    outcomes = session.config.pluginmanager.get_plugin('terminalreporter').stats
    nothing_failed = exitstatus in (pytest.ExitCode.OK, pytest.ExitCode.NO_TESTS_COLLECTED)
    if nothing_failed and SESSION_FOLDER in session.config.stash:
        shutil.rmtree(session.config.stash[SESSION_FOLDER], ignore_errors=True)
    if nothing_failed and 'skipped' in outcomes and 'passed' not in outcomes:
        session.exitstatus = kafkatest.SKIPPED
