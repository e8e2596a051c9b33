package compat.kafka.spring;

import compat.kafka.CompatException;
import compat.kafka.KafkaOptions;
import compat.kafka.TestKafka;
import compat.kafka.Topic;
import compat.kafka.internal.SpringProperties;
import compat.kafka.internal.Warnings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The cluster of one Spring context, or of one class without a context. It needs neither Spring nor JUnit. */
final class EmbeddedCluster {
    /** Its lock also covers starting and closing, so that it always says which ports are held. */
    private static final List<EmbeddedCluster> RUNNING = new ArrayList<>();

    private final EmbeddedKafka annotation;
    private final TestKafka owned;
    private final TestKafka kafka;
    private final BrokerTopics brokerTopics;
    private final List<String> unresolvedTopics;
    private final Optional<Object> broker;

    private EmbeddedCluster(EmbeddedKafka annotation, BrokerSettings settings, List<String> listed, Optional<String> keyFormat) {
        this.annotation = annotation;
        unresolvedTopics = listed.stream().filter(EmbeddedCluster::hasPlaceholder).toList();
        List<String> topics = listed.stream().filter(topic -> !hasPlaceholder(topic)).toList();
        KafkaOptions options = withPort(KafkaOptions.defaults().brokers(settings.count()), settings);
        options = keyFormat.map(options::numberKeyFormat).orElse(options);
        for (String topic : topics) {
            options = options.topic(Topic.named(topic).partitions(annotation.partitions()).replicas(settings.count()));
        }
        owned = create(options, settings.values());
        kafka = owned.borrow();
        brokerTopics = new BrokerTopics(kafka, settings, annotation.partitions(), topics);
        broker = BrokerProxy.create(this, brokerTopics);
    }

    static EmbeddedCluster start(EmbeddedKafka annotation, UnaryOperator<String> placeholders) {
        BrokerSettings settings = BrokerSettings.of(annotation, placeholders);
        List<String> topics = Arrays.stream(annotation.topics()).map(placeholders).distinct().toList();
        synchronized (RUNNING) {
            EmbeddedCluster cluster = new EmbeddedCluster(annotation, settings, topics, NumberKeys.format(placeholders));
            RUNNING.add(cluster);
            cluster.setSystemProperties();
            return cluster;
        }
    }

    /** Creates the topics whose names needed a property that was added after the start. A failure closes the cluster. */
    void createRemainingTopics(UnaryOperator<String> placeholders) {
        try {
            for (String topic : unresolvedTopics) {
                String name = placeholders.apply(topic);
                if (hasPlaceholder(name)) {
                    throw new IllegalArgumentException(
                            "The topic " + name + " of @EmbeddedKafka is unresolved. Set that property in the test's Spring context.");
                }
                brokerTopics.addListed(name);
            }
        } catch (IllegalArgumentException error) {
            close();
            throw error;
        }
    }

    EmbeddedKafka annotation() {
        return annotation;
    }

    TestKafka kafka() {
        return kafka;
    }

    /** Returns the EmbeddedKafkaBroker, if the class path has that interface. */
    Optional<Object> broker() {
        return broker;
    }

    Stream<Integer> ports() {
        return Arrays.stream(kafka.bootstrapServers().split(",")).map(BrokerSettings::afterLastColon).map(Integer::valueOf);
    }

    String addressProperty() {
        String name = annotation.bootstrapServersProperty();
        return name.isBlank() ? SpringProperties.SPRING_BROKERS : name;
    }

    void setSystemProperties() {
        for (String name : List.of(addressProperty(), SpringProperties.EMBEDDED_BROKERS, SpringProperties.COMPAT_BROKERS)) {
            System.setProperty(name, kafka.bootstrapServers());
        }
    }

    void close() {
        synchronized (RUNNING) {
            RUNNING.remove(this);
            owned.close();
        }
    }

    private static boolean hasPlaceholder(String topic) {
        return topic.contains("${");
    }

    private static KafkaOptions withPort(KafkaOptions options, BrokerSettings settings) {
        if (settings.port() == 0) {
            return options;
        }
        Optional<Integer> held = RUNNING.stream()
                .flatMap(EmbeddedCluster::ports)
                .filter(port -> port >= settings.port() && port < settings.port() + settings.count())
                .findFirst();
        if (held.isEmpty()) {
            return options.port(settings.port());
        }
        Warnings.print("Another context holds port " + held.get() + ", so this @EmbeddedKafka uses a free port. A client with the fixed "
                + "address reaches the other cluster. Give it ${" + SpringProperties.EMBEDDED_BROKERS + "}, or add @DirtiesContext.");
        return options;
    }

    /** The test server refuses a misspelt setting. Kafka ignores it, so existing tests have some. */
    private static TestKafka create(KafkaOptions base, Map<String, String> settings) {
        KafkaOptions options = base;
        for (Map.Entry<String, String> setting : settings.entrySet()) {
            options = options.setting(setting.getKey(), setting.getValue());
        }
        try {
            return TestKafka.create(options);
        } catch (CompatException error) {
            Map<String, String> known = new TreeMap<>(settings);
            if (!known.keySet().removeIf(name -> error.getMessage().startsWith("Unknown configuration " + name + " "))) {
                throw error;
            }
            Warnings.print("@EmbeddedKafka ignores a broker property. " + error.getMessage());
            return create(base, known);
        }
    }
}
