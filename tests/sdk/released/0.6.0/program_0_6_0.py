"""Tests as a user of 0.6.0 wrote them. Do not adapt them to a later release."""

import subprocess

import pytest
from compat_kafka import TestKafka


@pytest.mark.kafka(topics={"prices": 1}, strict=True)
def test_count_outlives_a_restore(kafka: TestKafka) -> None:
    empty = kafka.snapshot()
    kafka.add_fault("Produce", delay=0.05, times=1)
    subprocess.run(["sh", "application.sh", kafka.bootstrap_servers, "keys"], check=True)
    records = kafka.expect_count("prices", 10)
    kafka.restore(empty)
    kafka.expect_count("prices", 0)
    assert records[9].key == "9"
