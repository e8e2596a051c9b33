"""Tests as a user of 0.4.0 wrote them. Do not adapt them to a later release."""

import subprocess

from compat_kafka import TestKafka


def test_seeded_key_keeps_its_partition() -> None:
    with TestKafka(seed="prices") as kafka:
        seeded = kafka.expect_record("prices", key="a")
        subprocess.run(["sh", "application.sh", kafka.bootstrap_servers, "keys"], check=True)
        assert kafka.send("prices", "new", key="a").partition == seeded.partition


def test_absence_before_a_retry() -> None:
    with TestKafka(topics={"orders": 1}) as kafka:
        fault = kafka.add_fault("Produce", answer="NOT_ENOUGH_REPLICAS", times=1)
        with subprocess.Popen(["sh", "application.sh", kafka.bootstrap_servers, "retry"]):
            fault.expect_hits()
            kafka.expect_no_record("orders", within=0.2)
            kafka.expect_record("orders", "lamp")


def test_large_count_outlives_a_restore() -> None:
    with TestKafka() as kafka:
        empty = kafka.snapshot()
        for _ in range(34):
            kafka.send("scans", "x" * 1_000_000)
        records = kafka.expect_count("scans", 34)
        kafka.restore(empty)
        assert records[33].offset == 33
