"""Kafka clusters for tests. Use the pytest fixture `kafka`, or `with TestKafka() as kafka`."""

from ._kafka import Fault, TestKafka
from ._patterns import ANY
from ._server import CompatError
from ._values import Broker, Listener, Position, Record, Request
from ._warnings import CompatWarning

__all__ = [
    "ANY",
    "Broker",
    "CompatError",
    "CompatWarning",
    "Fault",
    "Listener",
    "Position",
    "Record",
    "Request",
    "TestKafka",
]
