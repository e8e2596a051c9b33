"""Kafka clusters for tests. Use the pytest fixture `kafka`, or `with TestKafka() as kafka`."""

from ._kafka import Fault, TestKafka
from ._server import CompatError, CompatWarning
from ._values import Broker, Listener, Position, Record, Request

__all__ = ["Broker", "CompatError", "CompatWarning", "Fault", "Listener", "Position", "Record", "Request", "TestKafka"]
