"""The fixture `kafka`, its marker, and the brokers' report for a failed test."""

from __future__ import annotations

from collections.abc import Generator, Iterator
from typing import Any

import pytest

from ._kafka import TestKafka


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addini("kafka_warnings_as_errors", "every Kafka warning fails a test", type="bool", default=False)


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "kafka(**options): the arguments of TestKafka for the fixture `kafka`")


@pytest.fixture
def kafka(request: pytest.FixtureRequest) -> Iterator[TestKafka]:
    """A Kafka cluster for this test. `@pytest.mark.kafka(brokers=3)` sets its options."""
    options: dict[str, Any] = {}
    # The closest marker comes first, and its options win.
    for marker in request.node.iter_markers("kafka"):
        if marker.args:
            raise TypeError("The marker kafka takes only keyword arguments, such as brokers=3")
        options = {**marker.kwargs, **options}
    options.setdefault("warnings_as_errors", request.config.getini("kafka_warnings_as_errors"))
    with TestKafka(**options) as cluster:
        # A fixture that skips the test keeps this one out of the test's arguments.
        request.node.compat_kafka = cluster
        yield cluster


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, Any, None]:
    report = (yield).get_result()
    # This also finds the clusters of the project's own fixtures.
    values = {"kafka": getattr(item, "compat_kafka", None), **(getattr(item, "funcargs", None) or {})}
    for name, value in values.items():
        if not isinstance(value, TestKafka):
            continue
        value._is_skipped = report.skipped and report.when != "teardown"
        if report.failed and report.when != "teardown":
            report.sections.append((f"Kafka report ({name})", value.report()))
