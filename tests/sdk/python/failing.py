"""A test that fails on purpose, after the shell command in BEFORE_FAILURE."""

import os
import subprocess

from compat_kafka import TestKafka


def test_failing(kafka: TestKafka) -> None:
    subprocess.run(["sh", "-c", os.environ["BEFORE_FAILURE"], kafka.bootstrap_servers], check=True)
    raise AssertionError("on purpose")
