"""Measures the start of a further cluster, and looks for leaks in many pytest tests. A missed limit exits with 1."""

import argparse
import json
import os
import sys
import time
from contextlib import redirect_stdout
from io import StringIO
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory

from workspace import HERE, ROOT, Workspace

WRAPPER = str(ROOT / "sdk/python")
MAX_START_MS = 20
MAX_MEMORY_GROWTH = 1.15
MAX_DESCRIPTOR_GROWTH = 5


def check(is_met: bool, text: str) -> bool:
    print("ok    " if is_met else "FAILED", text, flush=True)
    return is_met


def measure_starts(count: int) -> bool:
    from compat_kafka import TestKafka

    times = []
    for _ in range(count + 1):
        start = time.perf_counter()
        with TestKafka():
            times.append((time.perf_counter() - start) * 1000)
    first, *further = times
    text = (
        f"first cluster {first:.0f} ms; {count} further: median {median(further):.1f} ms, slowest {max(further):.1f} ms"
    )
    return check(median(further) <= MAX_START_MS, text)


def check_server(file: Path) -> bool:
    """Compares the quarters of a server's tests. A port or file that stays open shows as a descriptor."""
    samples = [json.loads(line) for line in file.read_text().splitlines()]
    count = len(samples)
    if count < 4:
        return check(False, f"  a server ran only {count} tests; raise --tests")
    quarters = [samples[count * index // 4 : count * (index + 1) // 4] for index in range(4)]
    memory = [round(max(sample["megabytes"] for sample in quarter)) for quarter in quarters]
    descriptors = [min(sample["descriptors"] for sample in quarter) for quarter in quarters]
    is_level = (
        memory[3] <= max(memory[:2]) * MAX_MEMORY_GROWTH and descriptors[3] <= descriptors[1] + MAX_DESCRIPTOR_GROWTH
    )
    return check(is_level, f"  server with {count} tests, by quarter: peak MB {memory}, descriptors {descriptors}")


def run_tests(count: int, workers: int) -> bool:
    with TemporaryDirectory() as parent, TemporaryDirectory() as samples:
        workspace = Workspace(Path(parent).resolve())
        workspace.variables.update(
            COMPAT_BINARY=os.environ["COMPAT_BINARY"],
            PYTHONPATH=WRAPPER,
            PYTHONDONTWRITEBYTECODE="1",
            TMPDIR=str(workspace.home),
            BENCHMARK_TESTS=str(count),
            BENCHMARK_SAMPLES=samples,
        )
        options = ["-q", "-p", "compat_kafka.pytest_plugin", "-n", str(workers), "--basetemp", f"{parent}/pytest"]
        start = time.perf_counter()
        # This raises if a process is left.
        with redirect_stdout(StringIO()):
            code, output = workspace.attempt(sys.executable, "-m", "pytest", *options, HERE / "python/many.py")
        seconds = time.perf_counter() - start
        if code != 0:
            return check(False, output)
        files = [*workspace.home.iterdir(), *workspace.folder.iterdir()]
        results = [
            check(
                not files, f"{count} tests, workers: {workers}, {seconds:.1f} s, no process left, files left: {files}"
            )
        ]
        results += [check_server(file) for file in Path(samples).iterdir()]
        return all(results)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary", type=Path, help="the program compat")
    parser.add_argument("--tests", type=int, default=1000)
    arguments = parser.parse_args()
    os.environ["COMPAT_BINARY"] = str(arguments.binary.resolve())
    sys.path.insert(0, WRAPPER)
    results = [measure_starts(min(arguments.tests, 200)), run_tests(arguments.tests, 1), run_tests(arguments.tests, 4)]
    sys.exit(0 if all(results) else 1)


if __name__ == "__main__":
    main()
