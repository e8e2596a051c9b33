"""Patterns, warnings, shared clusters and large counts."""

import copy
import re
import subprocess
import sys
import warnings
from datetime import datetime, timedelta
from types import MappingProxyType
from typing import Any
from unittest import mock

import pytest
from compat_kafka import ANY, CompatError, CompatWarning, TestKafka


class Pending:
    def __await__(self) -> Any:
        yield


@pytest.mark.parametrize(
    "pattern",
    [{"id": lambda _: True}, [re.compile("1")], {1}, datetime.min, mock.ANY, dict, float("nan"), lambda _: Pending()],
)
def test_pattern_is_refused(kafka: TestKafka, pattern: Any) -> None:
    kafka.send("orders", {"id": 1})
    with pytest.raises((TypeError, ValueError), match=r"JSON|predicate"):
        kafka.expect_record("orders", pattern)
    with pytest.raises((TypeError, ValueError), match=r"JSON|predicate"):
        kafka.expect_no_record("orders", pattern, within=0)


def test_patterns_select_their_record(kafka: TestKafka) -> None:
    kafka.send("orders", None, key="1")
    kafka.send("orders", {"id": 2}, key="2")
    kafka.send("orders", "text")
    assert kafka.send("orders", 7, value_format="int").offset == 3
    assert kafka.expect_record("orders", lambda order: order["id"] == 2).offset == 1
    assert kafka.expect_record("orders", MappingProxyType({"id": 2})).offset == 1
    assert kafka.expect_record("orders", key=lambda key: key == "2").offset == 1
    assert kafka.expect_record("orders", lambda value: value == "text").offset == 2
    assert kafka.expect_record("orders", no_key=True).offset == 2
    assert kafka.expect_record("orders", 7, value_format="int").value_bytes == b"\0\0\0\7"
    with pytest.raises(KeyError):
        kafka.expect_no_record("orders", lambda order: order["di"], within=0)


def test_none_hides_no_record(kafka: TestKafka) -> None:
    kafka.send("users", "active", key="1")
    kafka.expect_no_record("users", tombstone=True, within=0)
    with pytest.raises(AssertionError, match="active"):
        kafka.expect_no_record("users", None, key=None, within=0)
    with pytest.raises(AssertionError, match="no_key"):
        kafka.expect_record("users", key=None)


def test_none_beside_a_key_names_any(kafka: TestKafka) -> None:
    kafka.send("users", "active", key="1")
    with pytest.raises(AssertionError, match="ANY"):
        kafka.expect_record("users", None, key="1", within=0)


def test_absence_fails_for_a_predicate_that_returns_nothing(kafka: TestKafka) -> None:
    def is_failed(order: Any) -> None:
        order["status"].startswith("failed")

    kafka.send("orders", {"status": "failed"})
    kafka.expect_no_record("orders", lambda order: order.get("error") or None, within=0)
    with pytest.raises(AssertionError, match="is_failed returns nothing"):
        kafka.expect_no_record("orders", is_failed, within=0)


def test_absence_warns_of_a_predicate_on_binary_data(kafka: TestKafka) -> None:
    kafka.send("orders", b"\x1f\x8b", key="1")
    kafka.expect_no_record("orders", key=re.compile("2"), where=lambda record: record.value_bytes == b"", within=0)
    with warnings.catch_warnings():
        warnings.simplefilter("error", CompatWarning)
        kafka.check_warnings()
    kafka.expect_no_record("orders", re.compile("failed"), within=0)
    with pytest.warns(CompatWarning, match="has read the value as text"):
        kafka.check_warnings()


def test_fixture_bypasses_a_recorder_of_http() -> None:
    # vcrpy replaces this class inside a cassette, which may be where the package is first imported.
    program = "import http.client; http.client.HTTPConnection = None; import compat_kafka as k; k.TestKafka().close()"
    subprocess.run([sys.executable, "-c", program], check=True)


def test_none_without_a_key_is_a_finding(kafka: TestKafka) -> None:
    kafka.send("users", "active", key="1")
    assert kafka.expect_record("users", ANY, key="1").value == "active"
    with pytest.raises(AssertionError, match="tombstone=True"):
        kafka.expect_record("users", None)


@pytest.mark.kafka(allow="other-form")
def test_marker_allows_a_finding(kafka: TestKafka) -> None:
    kafka.send("users", "active", key="1")
    assert kafka.expect_record("users", None).value == "active"


@pytest.mark.filterwarnings("error::compat_kafka.CompatWarning")
def test_filter_that_names_the_warning_raises_it(kafka: TestKafka) -> None:
    kafka.expect_count("unused", 0)
    with pytest.raises(CompatWarning, match="no topic unused"):
        kafka.check_warnings()


def test_missing_topic(kafka: TestKafka) -> None:
    """test_packages.py expects this warning in pytest's output."""
    kafka.expect_count("unused", 0)


def test_missed_fault_fails_but_keeps_the_first_failure() -> None:
    with pytest.raises(AssertionError, match="never hit"), TestKafka() as kafka:
        kafka.add_fault("Produce", drop=True)
    with pytest.raises(KeyError), TestKafka() as kafka:
        kafka.add_fault("Produce", drop=True)
        raise KeyError
    with TestKafka() as kafka:
        kafka.add_fault("Produce", drop=True, optional=True)
    with TestKafka(allow=["missed-fault"]) as kafka:
        kafka.add_fault("Produce", drop=True)


def test_skipped_test_need_not_use_its_fault(kafka: TestKafka) -> None:
    kafka.add_fault("Produce", drop=True)
    pytest.skip("the database is missing")


def test_warning_fails_only_with_warnings_as_errors() -> None:
    def compare_text(**options: Any) -> None:
        with TestKafka(**options) as kafka:
            kafka.send("orders", {"id": 1})
            kafka.expect_no_record("orders", "{}", within=0)

    with pytest.warns(CompatWarning, match="compared as text"):
        compare_text()
    with pytest.raises(AssertionError, match="compared as text"):
        compare_text(warnings_as_errors=True)


@pytest.mark.kafka(warnings_as_errors=True)
def test_marker_makes_a_warning_fail(kafka: TestKafka) -> None:
    kafka.send("orders", {"id": 1})
    with pytest.raises(AssertionError, match="compared as text"):
        kafka.expect_no_record("orders", "{}", within=0)
        kafka.check_warnings()


def test_reset_empties_topics_and_reports(kafka: TestKafka) -> None:
    kafka.send("orders", "old")
    kafka.send("countries", "NL")
    kafka.add_fault("Produce", drop=True)
    with pytest.raises(AssertionError, match="never hit"):
        kafka.reset(keep=["countries"])
    assert (len(kafka.read("orders")), len(kafka.read("countries"))) == (0, 1)
    kafka.empty_topic("countries")
    assert kafka.read("countries") == []
    kafka.delete_topic("countries")
    kafka.expect_count("countries", 0)
    with pytest.warns(CompatWarning, match="countries"):
        kafka.check_warnings()


def test_large_count_reads_only_the_counted_records_at_first_use(kafka: TestKafka) -> None:
    kafka.send("large", "before")
    before = kafka.end_offsets("large")
    for _ in range(35):
        kafka.send("large", "x" * 1_000_000)
    used, unused = (kafka.expect_count("large", 35, since=before) for _ in range(2))
    kafka.send("large", "after")
    assert [record.offset for record in used] == list(range(1, 36))
    assert kafka.expect_record("large", where=lambda record: record.offset == 5).offset == 5
    kafka.empty_topic("large")
    assert len(unused) == 35
    with pytest.raises(CompatError, match="are gone"):
        list(unused)


def test_large_count_outlives_a_restore(kafka: TestKafka) -> None:
    empty = kafka.snapshot()
    for _ in range(35):
        kafka.send("large", "x" * 1_000_000)
    records = kafka.expect_count("large", 35)
    kafka.restore(empty)
    assert records[34].offset == 34


def test_large_count_outlives_its_cluster() -> None:
    with TestKafka() as kafka:
        for _ in range(35):
            kafka.send("large", "x" * 1_000_000)
        records = kafka.expect_count("large", 35)
    assert records[-1].offset == 34
    assert isinstance(records, list)
    original = copy.copy(records)
    records.reverse()
    assert records.pop().offset == 0
    del records[2:]
    assert [record.offset for record in original[:1] + records + 2 * records] == [0, 34, 33, 34, 33, 34, 33]
    assert (len(records), len(original)) == (2, 35)


@pytest.mark.kafka(
    settings={
        "listeners": "PLAINTEXT://localhost:0,DOCKER://localhost:0",
        "advertised.listeners": "PLAINTEXT://localhost:0,DOCKER://127.0.0.1:0",
        "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,DOCKER:PLAINTEXT",
    }
)
def test_listeners_have_their_own_addresses(kafka: TestKafka) -> None:
    assert kafka.listeners["PLAINTEXT"].bootstrap_servers == kafka.bootstrap_servers
    assert kafka.listeners["DOCKER"].advertised.startswith("127.0.0.1:")
    assert kafka.for_containers().bootstrap_servers != kafka.bootstrap_servers
    assert kafka.for_containers().schema_registry_url.startswith("http://127.0.0.1:")


def test_attaching_needs_compat_run_and_no_options() -> None:
    with pytest.raises(CompatError, match="compat run -- COMMAND"):
        TestKafka(attach=True)
    with pytest.raises(TypeError, match="only allow"):
        TestKafka(attach=True, brokers=3)


def test_guide_sends_and_goes_back(kafka: TestKafka) -> None:
    schema = {"type": "record", "name": "Order", "fields": [{"name": "id", "type": "int"}]}
    kafka.send("orders", {"id": 42}, key="42")
    before = kafka.snapshot()
    kafka.register_schema("orders-value", schema)
    kafka.send("orders", {"id": 1}, value_subject="orders-value")
    assert [record.value_bytes for record in kafka.read("orders")] == [b'{"id":42}', b"\0\0\0\0\1\2"]
    assert kafka.schema_registry_url.startswith("http://")
    kafka.restore(before)
    assert [record.key_bytes for record in kafka.read("orders")] == [b"42"]


def test_guide_advances_the_clock(kafka: TestKafka) -> None:
    kafka.create_topic("prices", settings={"retention.ms": 60_000})
    kafka.send("prices", "old")
    kafka.advance_clock(timedelta(minutes=10))
    kafka.expect_count("prices", 0)


@pytest.mark.kafka(topics={"orders": 1})
def test_guide_kills_a_leader(kafka: TestKafka) -> None:
    kafka.kill(kafka.leader("orders"))
    assert [broker.running for broker in kafka.brokers()] == [False]
