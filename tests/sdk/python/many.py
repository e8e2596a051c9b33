"""The tests of benchmark.py. Each writes one line about its server."""

import json
import os
from pathlib import Path

import pytest
from compat_kafka import TestKafka
from compat_kafka._server import shared_server
from confluent_kafka import Producer


@pytest.mark.kafka(topics={"orders": 1})
@pytest.mark.parametrize("number", range(int(os.environ["BENCHMARK_TESTS"])))
def test_order(kafka: TestKafka, number: int) -> None:
    producer = Producer({"bootstrap.servers": kafka.bootstrap_servers, "linger.ms": 0})
    producer.list_topics("orders", timeout=30)
    producer.produce("orders", str(number))
    assert [record.value for record in kafka.expect_count("orders", 1)] == [str(number)]
    assert producer.flush(30) == 0

    server = Path(f"/proc/{shared_server().process.pid}")
    resident_pages = int((server / "statm").read_text().split()[1])
    sample = {
        "megabytes": resident_pages * os.sysconf("SC_PAGESIZE") / 1e6,
        "descriptors": len(os.listdir(server / "fd")),
    }
    with Path(os.environ["BENCHMARK_SAMPLES"], server.name).open("a") as samples:
        print(json.dumps(sample), file=samples)
