package org.springframework.kafka.core;

public record KafkaTemplate(DefaultKafkaProducerFactory producerFactory) {
}
