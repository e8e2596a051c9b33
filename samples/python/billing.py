"""A service that writes an invoice for each order, unless it is cancelled."""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from threading import Event

from confluent_kafka import Consumer, Producer


def write_invoice(producer: Producer, order: bytes) -> bool:
    """Returns whether the broker has stored the invoice."""
    errors: list[object] = []
    producer.produce("invoices", order, on_delivery=lambda error, _: errors.append(error))
    producer.flush()
    return errors[0] is None


def bill(bootstrap_servers: str, stopping: Event) -> None:
    producer = Producer({"bootstrap.servers": bootstrap_servers, "enable.idempotence": True})
    settings = {
        "bootstrap.servers": bootstrap_servers,
        "group.id": "billing",
        "auto.offset.reset": "earliest",
        "auto.commit.interval.ms": 50,
        # By default, the client commits every order that poll has returned.
        "enable.auto.offset.store": False,
    }
    with closing(Consumer(settings)) as consumer:
        consumer.subscribe(["orders"])
        while not stopping.is_set():
            order = consumer.poll(0.1)
            if order is None or order.error():
                continue
            if order.value() != b"cancelled" and not write_invoice(producer, order.value()):
                return  # The next start reads this order again.
            consumer.store_offsets(order)


@contextmanager
def run_billing(bootstrap_servers: str) -> Iterator[None]:
    stopping = Event()
    with ThreadPoolExecutor() as threads:
        service = threads.submit(bill, bootstrap_servers, stopping)
        try:
            yield
        finally:
            stopping.set()
            service.result()
