"""Starts a broker, sends it a record, reads the record back, and stops the broker."""

import argparse
import os
import signal
import socket
import subprocess
import sys
import time
import uuid
from contextlib import suppress
from pathlib import Path

# The start includes the first build.
START_SECONDS = 20 * 60
COMMAND_SECONDS = 120


def is_listening(port: int) -> bool:
    try:
        with socket.create_connection(("127.0.0.1", port), timeout=5):
            return True
    except OSError:
        return False


def wait_for_start(broker: subprocess.Popen[bytes], port: int) -> None:
    deadline = time.monotonic() + START_SECONDS
    while not is_listening(port):
        if broker.poll() is not None:
            sys.exit(f"error: the broker exited with code {broker.returncode} before it opened port {port}")
        if time.monotonic() > deadline:
            sys.exit(f"error: the broker did not open port {port} within {START_SECONDS} s")
        time.sleep(0.2)


def send_and_read(client: Path, port: int) -> None:
    if sys.platform == "win32":
        client = client.with_suffix(".exe")
    value = uuid.uuid4().hex
    topic = ["round-trip", "-b", f"localhost:{port}"]
    subprocess.run([str(client), "send", *topic, value], check=True, timeout=COMMAND_SECONDS)
    records = subprocess.check_output([str(client), "read", *topic], timeout=COMMAND_SECONDS)
    if value.encode() not in records:
        sys.exit(f"error: sent {value}, but read {records!r}")
    print("The broker served the record.")


def stop(broker: subprocess.Popen[bytes]) -> None:
    """Stops the whole process tree, because the broker is a child of `dotnet run`."""
    if sys.platform == "win32":
        subprocess.run(["taskkill", "/T", "/F", "/PID", str(broker.pid)], check=False)
    else:
        with suppress(ProcessLookupError):
            os.killpg(broker.pid, signal.SIGTERM)
    broker.wait(COMMAND_SECONDS)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("port", type=int, help="the port that the broker opens")
    parser.add_argument("client", type=Path, help="the compat program that sends and reads")
    parser.add_argument("command", nargs=argparse.REMAINDER, help="the command that runs the broker")
    options = parser.parse_args()
    if is_listening(options.port):
        sys.exit(f"error: port {options.port} is in use. Stop the program that listens there.")

    broker = subprocess.Popen(options.command, stdin=subprocess.DEVNULL, start_new_session=True)
    try:
        wait_for_start(broker, options.port)
        send_and_read(options.client.resolve(), options.port)
    finally:
        stop(broker)


if __name__ == "__main__":
    main()
