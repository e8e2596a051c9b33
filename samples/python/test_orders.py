"""Tests of a producer and a consumer that use confluent-kafka."""

import json

import pytest
from compat_kafka import TestKafka
from confluent_kafka import Consumer, Producer

pytestmark = pytest.mark.kafka(topics={"orders": 1})


def publish_order(bootstrap_servers: str, order_id: int) -> None:
    producer = Producer({"bootstrap.servers": bootstrap_servers, "enable.idempotence": True})
    producer.produce("orders", json.dumps({"id": order_id, "status": "new"}), key=str(order_id))
    assert producer.flush(30) == 0


def read_order(bootstrap_servers: str) -> object:
    consumer = Consumer(
        {"bootstrap.servers": bootstrap_servers, "group.id": "billing", "auto.offset.reset": "earliest"}
    )
    consumer.subscribe(["orders"])
    message = consumer.poll(30)
    consumer.close()
    return json.loads(message.value())


def test_order_is_stored_once_when_the_response_is_lost(kafka: TestKafka) -> None:
    fault = kafka.add_fault("Produce", topic="orders", lose_answer=True, times=1)

    publish_order(kafka.bootstrap_servers, 42)

    fault.expect_hits()
    kafka.expect_record("orders", {"id": 42})
    kafka.expect_count("orders", 1)


def test_consumer_commits_the_order_that_it_read(kafka: TestKafka) -> None:
    kafka.send("orders", {"id": 42})

    assert read_order(kafka.bootstrap_servers) == {"id": 42}

    kafka.expect_caught_up("billing", "orders")
