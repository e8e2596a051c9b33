"""Measures the memory that a count of 300 MB of records adds to the test server. It needs Linux and kcat."""

import argparse
import json
import subprocess
import sys
from http.client import HTTPConnection, HTTPResponse
from pathlib import Path

RECORDS = 300_000
RECORD_BYTES = 1000
MAX_LAZY_MEGABYTES = 100
# A full response holds every record for a moment.
MAX_FULL_MEGABYTES = 250

# Each batch fills a segment. A growing segment would leave free memory, in which the count could hide.
TOPIC = {"topic": "large", "settings": {"segment.bytes": str(1 << 20)}}
PRODUCER = ["kcat", "-P", "-t", "large", "-X", "linger.ms=1000"]


def post(greeting: dict[str, str], path: str, body: dict[str, object]) -> HTTPResponse:
    connection = HTTPConnection(greeting["url"].removeprefix("http://"))
    connection.request("POST", path, json.dumps(body), {"Authorization": f"Bearer {greeting['token']}"})
    response = connection.getresponse()
    if response.status != 200:
        raise RuntimeError(response.read())
    return response


def megabytes(process: int, name: str) -> int:
    return int(Path(f"/proc/{process}/status").read_text().split(f"{name}:")[1].split()[0]) // 1024


def measure(binary: Path, is_lazy: bool) -> bool:
    with subprocess.Popen([binary, "test-server"], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as server:
        assert server.stdout
        greeting = json.loads(server.stdout.readline())
        cluster = json.load(post(greeting, "/clusters", {"topics": [TOPIC]}))
        empty = megabytes(server.pid, "VmRSS")
        lines = (b"x" * RECORD_BYTES + b"\n") * RECORDS
        subprocess.run([*PRODUCER, "-b", cluster["bootstrapServers"]], input=lines, check=True)
        before = megabytes(server.pid, "VmRSS")
        path = f"/clusters/{cluster['id']}/expect-count"
        response = post(greeting, path, {"topic": "large", "count": RECORDS, "lazy": is_lazy})
        size = sum(len(part) for part in iter(lambda: response.read(1 << 20), b""))
        added = megabytes(server.pid, "VmHWM") - before
    limit = MAX_LAZY_MEGABYTES if is_lazy else MAX_FULL_MEGABYTES
    print(f"lazy={is_lazy}: the count added {added} MB of at most {limit} MB, and returned {size >> 20} MB")
    left = max(0, before - empty - (len(lines) >> 20))
    print(f"  It may also have used the {left} MB that the loading left, so they count towards the limit")
    return added + left <= limit


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary", type=Path, help="the program compat")
    binary = parser.parse_args().binary.resolve()
    results = [measure(binary, is_lazy) for is_lazy in (True, False)]
    sys.exit(0 if all(results) else 1)


if __name__ == "__main__":
    main()
