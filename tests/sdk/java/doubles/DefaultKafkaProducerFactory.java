package org.springframework.kafka.core;

import java.util.Map;

public record DefaultKafkaProducerFactory(Map<String, Object> getConfigurationProperties) {
}
