"""Compares a reset beside a paused consumer with one beside a running consumer. It needs confluent-kafka."""

import argparse
import os
import statistics
import sys
import time
from contextlib import closing
from pathlib import Path

from compat_kafka import TestKafka
from confluent_kafka import Consumer

FETCH_WAIT_MS = 10
MAX_RATIO = 1.1


def take(consumer: Consumer) -> None:
    record = consumer.poll(30)
    if record is None or record.value() != b"read":
        sys.exit("The consumer has missed a record")


def time_reset(kafka: TestKafka, consumer: Consumer, is_paused: bool) -> float:
    kafka.send("orders", "read")
    take(consumer)
    if is_paused:
        consumer.pause(consumer.assignment())
    # The last fetch ends meanwhile.
    time.sleep(3 * FETCH_WAIT_MS / 1000)
    kafka.send("orders", "unread" if is_paused else "read")
    if not is_paused:
        take(consumer)
    start = time.perf_counter()
    kafka.reset()
    seconds = time.perf_counter() - start
    consumer.resume(consumer.assignment())
    return seconds


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary", type=Path, help="the program compat")
    parser.add_argument("--rounds", type=int, default=50, help="the resets of each kind")
    arguments = parser.parse_args()
    os.environ["COMPAT_BINARY"] = str(arguments.binary.resolve())
    with TestKafka(topics={"orders": 1}, warnings_as_errors=True) as kafka:
        settings = {"group.id": "billing", "auto.offset.reset": "earliest", "fetch.wait.max.ms": FETCH_WAIT_MS}
        with closing(Consumer({"bootstrap.servers": kafka.bootstrap_servers, **settings})) as consumer:
            consumer.subscribe(["orders"])
            times = [time_reset(kafka, consumer, is_paused=index % 2 == 1) for index in range(2 * arguments.rounds)]
    running, paused = statistics.median(times[::2]), statistics.median(times[1::2])
    print(f"Median: {paused * 1000:.1f} ms beside a paused consumer, and {running * 1000:.1f} ms otherwise")
    sys.exit(0 if paused <= running * MAX_RATIO else 1)


if __name__ == "__main__":
    main()
