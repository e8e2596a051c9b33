"""The application of the guide's test. It sends in the background, as a service does."""

import json
import os

from confluent_kafka import Producer

producers = []


def publish_order(bootstrap_servers: str, order_id: int) -> None:
    producer = Producer({"bootstrap.servers": bootstrap_servers, "enable.idempotence": "BROKEN" not in os.environ})
    producer.produce("orders", json.dumps({"id": order_id}))
    producers.append(producer)
