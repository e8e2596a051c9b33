package compat.kafka;

import java.util.List;

/** Spring caches its contexts between test classes, so their cluster lives as long as the JVM. */
final class SharedCluster {
    /** An application's consumer or producer address would win over the general one, so all are set. */
    private static final List<String> ADDRESS_PROPERTIES = List.of(
            "spring.kafka.bootstrap-servers",
            "spring.kafka.consumer.bootstrap-servers",
            "spring.kafka.producer.bootstrap-servers",
            "spring.kafka.streams.bootstrap-servers",
            "spring.embedded.kafka.brokers",
            "compat.bootstrap-servers");
    private static TestKafka kafka;
    private static Json startedWith;

    private SharedCluster() {
    }

    static synchronized TestKafka get(KafkaOptions options) {
        if (kafka == null) {
            kafka = TestKafka.create(options);
            startedWith = options.json();
            ADDRESS_PROPERTIES.forEach(name -> System.setProperty(name, kafka.bootstrapServers()));
            System.setProperty("spring.kafka.properties.schema.registry.url", kafka.schemaRegistryUrl());
            System.setProperty("compat.schema-registry-url", kafka.schemaRegistryUrl());
        }
        if (!startedWith.equals(options.json())) {
            throw new CompatException("The shared cluster has the options " + startedWith + ", but this test asks for " + options.json()
                    + ". Put one @CompatKafka(shared = true) on a base class.");
        }
        return kafka;
    }
}
