"""Tests of a producer and a consumer that use confluent-kafka."""

import json

import pytest
from billing import run_billing
from compat_kafka import TestKafka
from confluent_kafka import Producer


def publish_order(bootstrap_servers: str, order_id: int) -> None:
    producer = Producer({"bootstrap.servers": bootstrap_servers, "enable.idempotence": True})
    producer.produce("orders", json.dumps({"id": order_id, "status": "new"}), key=str(order_id))
    assert producer.flush(30) == 0


@pytest.mark.kafka(topics={"orders": 1})
def test_order_is_stored_once_when_the_response_is_lost(kafka: TestKafka) -> None:
    fault = kafka.add_fault("Produce", topic="orders", lose_answer=True, times=1)

    publish_order(kafka.bootstrap_servers, 42)

    fault.expect_hits()
    kafka.expect_record("orders", {"id": 42})
    kafka.expect_count("orders", 1)


@pytest.mark.kafka(topics={"orders": 1, "invoices": 1})
def test_commit_follows_the_invoice(kafka: TestKafka) -> None:
    refusal = kafka.add_fault("Produce", topic="invoices", answer="TOPIC_AUTHORIZATION_FAILED")
    kafka.send("orders", {"id": 42})

    with run_billing(kafka.bootstrap_servers):
        refusal.expect_hits()
    assert not kafka.committed("billing", "orders"), "committed without an invoice"

    refusal.remove()
    with run_billing(kafka.bootstrap_servers):
        kafka.expect_caught_up("billing", "orders")
    kafka.expect_record("invoices", {"id": 42})


@pytest.mark.kafka(topics={"orders": 1, "invoices": 1})
def test_cancelled_order_gets_no_invoice(kafka: TestKafka) -> None:
    kafka.send("orders", "cancelled")
    kafka.send("orders", "paid")

    with run_billing(kafka.bootstrap_servers):
        kafka.expect_record("invoices", "paid")
    kafka.expect_count("invoices", 1)
