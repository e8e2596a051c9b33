package org.springframework.kafka.test.condition;

import org.springframework.kafka.test.EmbeddedKafkaBroker;

public class EmbeddedKafkaCondition {
    private static final ThreadLocal<EmbeddedKafkaBroker> BROKERS = new ThreadLocal<>();

    public static EmbeddedKafkaBroker getBroker() {
        return BROKERS.get();
    }
}
