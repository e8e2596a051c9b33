package compat.kafka.internal;

import java.util.List;

/** The properties that receive a cluster's addresses. This class is not part of the API. */
public final class SpringProperties {
    public static final String SPRING_BROKERS = "spring.kafka.bootstrap-servers";
    public static final String EMBEDDED_BROKERS = "spring.embedded.kafka.brokers";
    public static final String COMPAT_BROKERS = "compat.bootstrap-servers";
    public static final String SPRING_REGISTRY = "spring.kafka.properties.schema.registry.url";
    public static final String COMPAT_REGISTRY = "compat.schema-registry-url";

    /** An application's consumer or producer address would win over the general one, so all are set. */
    public static final List<String> BROKERS = List.of(
            SPRING_BROKERS,
            "spring.kafka.consumer.bootstrap-servers",
            "spring.kafka.producer.bootstrap-servers",
            "spring.kafka.streams.bootstrap-servers",
            EMBEDDED_BROKERS,
            COMPAT_BROKERS);

    private SpringProperties() {
    }
}
