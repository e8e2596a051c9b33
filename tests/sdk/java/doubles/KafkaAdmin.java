package org.springframework.kafka.core;

import java.util.Map;
import java.util.function.Supplier;

public record KafkaAdmin(Supplier<Object> brokers) {
    public Map<String, Object> getConfigurationProperties() {
        return Map.of("bootstrap.servers", brokers.get());
    }
}
