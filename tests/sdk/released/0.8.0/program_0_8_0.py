"""Tests as a user of 0.8.0 wrote them. Do not adapt them to a later release."""

from compat_kafka import TestKafka


def test_strict_absence_passes_beside_another_type_and_an_unread_input() -> None:
    with TestKafka(strict=True) as kafka:
        kafka.send("alerts", {"orderId": "7"})
        kafka.send("orders", "unread")
        kafka.expect_no_record("alerts", {"orderId": 7}, within=0)
