"""Kafka clusters for tests. Use the pytest fixture `kafka`, or `with TestKafka() as kafka`."""

from ._kafka import Fault, TestKafka
from ._server import CompatError
from ._values import Broker, Position, Record, Request

__all__ = ["Broker", "CompatError", "Fault", "Position", "Record", "Request", "TestKafka"]
