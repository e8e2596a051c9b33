package compat.kafka;

import compat.kafka.internal.SpringProperties;

/** Spring caches its contexts between test classes, so their cluster lives as long as the JVM. */
final class SharedCluster {
    private static TestKafka kafka;
    private static Json startedWith;

    private SharedCluster() {
    }

    static synchronized TestKafka get(KafkaOptions options) {
        if (kafka == null) {
            kafka = TestKafka.create(options).borrow();
            startedWith = options.json();
        }
        if (!startedWith.equals(options.json())) {
            throw new CompatException("The shared cluster has the options " + startedWith + ", but this test asks for " + options.json()
                    + ". Put one @CompatKafka(shared = true) on a base class, or use @compat.kafka.spring.EmbeddedKafka.");
        }

        // An @EmbeddedKafka may have changed the properties since the last test.
        SpringProperties.BROKERS.forEach(name -> System.setProperty(name, kafka.bootstrapServers()));
        System.setProperty(SpringProperties.SPRING_REGISTRY, kafka.schemaRegistryUrl());
        System.setProperty(SpringProperties.COMPAT_REGISTRY, kafka.schemaRegistryUrl());
        return kafka;
    }
}
