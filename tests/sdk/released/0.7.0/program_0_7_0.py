"""Tests as a user of 0.7.0 wrote them. Do not adapt them to a later release."""

import pytest
from compat_kafka import CompatWarning, TestKafka


def compare_text(kafka: TestKafka) -> None:
    with kafka:
        kafka.send("prices", {"cents": 5})
        kafka.expect_no_record("prices", "{}", within=0)


@pytest.mark.kafka(topics={"prices": 1}, warnings_as_errors=True)
def test_reset_gives_no_warning(kafka: TestKafka) -> None:
    kafka.send("prices", "old")
    kafka.reset()
    kafka.expect_count("prices", 0)


def test_advisory_warning_fails_only_on_request() -> None:
    with pytest.warns(CompatWarning, match="compared as text"):
        compare_text(TestKafka(strict=True))
    with pytest.raises(AssertionError, match="compared as text"):
        compare_text(TestKafka(warnings_as_errors=True))
