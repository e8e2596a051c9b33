"""test_packages.py stops this process during its wait."""

from compat_kafka import TestKafka

with TestKafka() as kafka:
    print(kafka.bootstrap_servers, flush=True)
    kafka.expect_count("orders", 1, within=3)
