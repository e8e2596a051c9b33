"""Tests as a user of 0.9.0 wrote them. Do not adapt them to a later release."""

from compat_kafka import TestKafka


def test_strict_absence_by_key_passes_beside_replaced_text_without_a_key() -> None:
    with TestKafka(strict=True) as kafka:
        kafka.send("alerts", "caf\ufffd")
        kafka.expect_no_record("alerts", key="7", within=0)
