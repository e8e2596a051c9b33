"""The application that the assertions of test_twins.py examine. With BROKEN set, it has a defect for each of them.

It prints its environment when it is ready, and ends when its standard input closes.
"""

import json
import os
import select
import sys

from confluent_kafka import Consumer, Producer
from confluent_kafka.admin import AdminClient, NewTopic

IS_BROKEN = "BROKEN" in os.environ
CLUSTER = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}


def subscribe(group: str) -> Consumer:
    consumer = Consumer({**CLUSTER, "group.id": group, "auto.offset.reset": "earliest", "enable.auto.commit": "false"})
    consumer.subscribe(["orders"])
    return consumer


def produce(producer: Producer) -> None:
    order = json.dumps({"id": 42, "status": "failed" if IS_BROKEN else "paid"})
    producer.produce("orders", order, key="42")
    producer.produce("users", "active", key="1")
    producer.produce("prices", "old")
    if IS_BROKEN:
        producer.produce("orders", order, key="42")
        producer.produce("dead-letters", "unreadable")
    else:
        producer.produce("users", None, key="1")
    assert producer.flush(60) == 0


def main() -> None:
    admin = AdminClient(CLUSTER)
    topics = [NewTopic(name, 1, 1) for name in ("orders", "users", "prices", "dead-letters")]
    for creation in admin.create_topics(topics).values():
        creation.result()
    producer = Producer({**CLUSTER, "enable.idempotence": "true"})
    produce(producer)

    shipping = subscribe("shiping" if IS_BROKEN else "shipping")
    billing = subscribe("billing")
    message = billing.poll(60)
    assert message.error() is None
    if not IS_BROKEN:
        billing.commit(message, asynchronous=False)
        billing.close()

    print(json.dumps(dict(os.environ)), flush=True)
    while not select.select([sys.stdin], [], [], 0.2)[0]:
        shipping.poll(0)
        if IS_BROKEN:
            billing.poll(0)
        else:
            producer.produce("prices", "new")
            producer.poll(0)


if __name__ == "__main__":
    main()
