"""Tests as a user of 0.5.0 wrote them. Do not adapt them to a later release."""

import re
import subprocess

import pytest
from compat_kafka import ANY, TestKafka

LIBRDKAFKA_PARTITION = 3


@pytest.mark.kafka(topics={"prices": 6}, strict=True)
def test_keys_patterns_and_reset(kafka: TestKafka) -> None:
    subprocess.run(["sh", "application.sh", kafka.bootstrap_servers, "keys"], check=True)
    before = kafka.end_offsets("prices")
    assert kafka.send("prices", {"cents": 5}, key="a").partition == LIBRDKAFKA_PARTITION
    kafka.send("prices", None, key="a")
    assert kafka.expect_record("prices", None, key="a").value is None
    assert kafka.expect_record("prices", ANY, key=re.compile("a")).value is not None
    kafka.expect_no_record("prices", lambda price: price.get("error"), since=before, within=0)
    kafka.reset()
    kafka.expect_count("prices", 0, since=before)


def test_unwanted_retry_fails() -> None:
    with pytest.raises(AssertionError, match="lamp"), TestKafka(topics={"orders": 1}) as kafka:
        fault = kafka.add_fault("Produce", answer="NOT_ENOUGH_REPLICAS", times=1)
        with subprocess.Popen(["sh", "application.sh", kafka.bootstrap_servers, "retry"]):
            fault.expect_hits()
            kafka.expect_no_record("orders", lambda item: item == "lamp", within=0.2)
