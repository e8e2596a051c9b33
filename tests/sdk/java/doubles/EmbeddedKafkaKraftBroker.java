package org.springframework.kafka.test;

public abstract class EmbeddedKafkaKraftBroker implements EmbeddedKafkaBroker {
}
