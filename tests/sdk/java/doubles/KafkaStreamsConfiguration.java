package org.springframework.kafka.config;

import java.util.Map;

public record KafkaStreamsConfiguration(Map<String, Object> asProperties) {
}
