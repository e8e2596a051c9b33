"""Compares the time of absences on 100,000 records between two programs. It needs Linux and kcat."""

import argparse
import json
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from statistics import median

from count_benchmark import post

RECORDS = 100_000
ROUNDS = 7
MAX_RATIO = 1.2

PATTERNS: dict[str, dict[str, object]] = {
    "key": {"key": "none"},
    "member": {"value": {"id": -1}},
    "omitted member": {"value": {"error": "timeout"}},
    "key and omitted member": {"key": "none", "value": {"error": "timeout"}},
    "another type": {"value": {"id": "7"}},
    "text": {"value": "failed"},
    "JSON as text": {"value": '{"error":"timeout"}'},
    "omitted header": {"headers": {"error": "timeout"}},
}


class Topic:
    """The records in one test server."""

    def __init__(self, process: int, greeting: dict[str, str]) -> None:
        self._process = process
        self._greeting = greeting
        cluster = json.load(post(greeting, "/clusters", {"topics": [{"topic": "orders"}]}))
        self._path = f"/clusters/{cluster['id']}/expect-no-record"
        order = {"status": "paid", "customer": {"name": "Ann", "city": "Delft"}, "lines": [{"sku": "lamp", "count": 2}]}
        lines = "".join(f"{number}|{json.dumps({'id': number, **order})}\n" for number in range(RECORDS))
        producer = ["kcat", "-P", "-t", "orders", "-K", "|", "-H", "trace=1", "-b", cluster["bootstrapServers"]]
        subprocess.run(producer, input=lines.encode(), check=True)

    def time(self, pattern: dict[str, object]) -> float:
        """Returns the server's processor time for one absence in milliseconds, which other processes disturb less."""
        before = self._nanoseconds()
        post(self._greeting, self._path, {"topic": "orders", "withinMs": 0, **pattern}).read()
        return (self._nanoseconds() - before) / 1e6

    def _nanoseconds(self) -> int:
        # Linux derives a process's clock from its id.
        return time.clock_gettime_ns((~self._process << 3) | 2)


@contextmanager
def filled_topic(binary: Path) -> Iterator[Topic]:
    with subprocess.Popen([binary.resolve(), "test-server"], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as server:
        assert server.stdout
        yield Topic(server.pid, json.loads(server.stdout.readline()))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binaries", type=Path, nargs=2, help="the earlier compat, and the new one")
    ratios = []
    with ExitStack() as stack:
        topics = [stack.enter_context(filled_topic(binary)) for binary in parser.parse_args().binaries]
        for name, pattern in PATTERNS.items():
            rounds = [[topic.time(pattern) for topic in topics] for _ in range(ROUNDS)]
            earlier, later = (median(times) for times in zip(*rounds))
            ratios.append(later / earlier)
            print(f"{name}: {earlier:.0f} ms, now {later:.0f} ms, ratio {ratios[-1]:.2f}")
    sys.exit(0 if max(ratios) <= MAX_RATIO else 1)


if __name__ == "__main__":
    main()
