package compat.kafka.spring;

import compat.kafka.CompatException;
import compat.kafka.TestKafka;
import compat.kafka.Topic;
import compat.kafka.internal.Warnings;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;

/** The listed and added topics of an EmbeddedKafkaBroker. A request for a topic is its name, or a NewTopic of Kafka's client. */
final class BrokerTopics {
    private static final int BROKER_DEFAULT = -1;

    private final TestKafka kafka;
    private final BrokerSettings settings;
    private final int partitionsPerTopic;
    private final Set<String> names;

    BrokerTopics(TestKafka kafka, BrokerSettings settings, int partitionsPerTopic, List<String> listed) {
        this.kafka = kafka;
        this.settings = settings;
        this.partitionsPerTopic = partitionsPerTopic;
        names = new LinkedHashSet<>(listed);
    }

    synchronized Set<String> names() {
        return new LinkedHashSet<>(names);
    }

    synchronized List<String> requireKnown(List<String> topics) {
        List<String> unknown = topics.stream().filter(topic -> !names.contains(topic)).toList();
        if (!unknown.isEmpty()) {
            throw new IllegalStateException("The topics " + unknown + " are not in the embedded topic list " + names
                    + ". Add them to @EmbeddedKafka, or call addTopics.");
        }
        return topics;
    }

    /** Adds a topic of the annotation, which allows duplicates. */
    synchronized void addListed(String name) {
        if (names.contains(name)) {
            return;
        }
        Exception failure = addWithResults(new String[] {name}).get(name);
        if (!names.contains(name)) {
            throw new IllegalArgumentException("@EmbeddedKafka cannot create the topic " + name + ".", failure);
        }
    }

    void add(Object[] requests) {
        for (Exception failure : addWithResults(requests).values()) {
            if (failure != null) {
                throw kafkaException("KafkaException", Throwable.class, failure);
            }
        }
    }

    synchronized Map<String, Exception> addWithResults(Object[] requests) {
        Map<String, Topic> topics = new LinkedHashMap<>();
        for (Object request : requests) {
            if (request instanceof String name) {
                topics.put(name, Topic.named(name).partitions(partitionsPerTopic).replicas(settings.count()));
                continue;
            }
            String name = (String) property(request, "name");
            if (names.contains(name) || topics.containsKey(name)) {
                throw new IllegalArgumentException("The topic already exists: " + name);
            }
            topics.put(name, describe(name, request));
        }
        Map<String, Exception> results = new LinkedHashMap<>();
        topics.forEach((name, topic) -> results.put(name, create(name, topic)));
        return results;
    }

    /** Returns the failure, or null. A topic that the application created first can also be consumed afterwards. */
    private Exception create(String name, Topic topic) {
        try {
            kafka.createTopic(topic);
            names.add(name);
            return null;
        } catch (CompatException error) {
            if (!error.getMessage().contains("already exists")) {
                return new ExecutionException(error);
            }
            names.add(name);
            return new ExecutionException(kafkaException("errors.TopicExistsException", String.class, error.getMessage()));
        }
    }

    private Topic describe(String name, Object newTopic) {
        int partitions = numberOrDefault(newTopic, "numPartitions", "num.partitions");
        int replicas = numberOrDefault(newTopic, "replicationFactor", "default.replication.factor");
        if (property(newTopic, "replicasAssignments") instanceof Map<?, ?> assignments) {
            partitions = assignments.size();
            replicas = assignments.values().stream().mapToInt(brokers -> ((List<?>) brokers).size()).max().orElse(0);
            Warnings.print("The replicasAssignments of " + name + " set only its numbers of partitions and replicas. "
                    + "Broker ids start at 1, and TestKafka.moveLeader selects a leader.");
        }
        if (replicas > settings.count()) {
            throw new IllegalArgumentException(
                    "The replication factor of " + name + " is " + replicas + ", but count of @EmbeddedKafka is " + settings.count() + ".");
        }
        Topic topic = Topic.named(name).partitions(partitions).replicas(replicas);
        Map<?, ?> configs = (Map<?, ?>) Objects.requireNonNullElse(property(newTopic, "configs"), Map.of());
        for (Map.Entry<?, ?> config : configs.entrySet()) {
            topic = topic.setting((String) config.getKey(), config.getValue());
        }
        return topic;
    }

    private int numberOrDefault(Object newTopic, String property, String setting) {
        int number = ((Number) property(newTopic, property)).intValue();
        return number == BROKER_DEFAULT ? Integer.parseInt(settings.values().getOrDefault(setting, "1")) : number;
    }

    private static Object property(Object newTopic, String name) {
        return OptionalClasses.call(OptionalClasses.method(newTopic.getClass(), name), newTopic);
    }

    private static <T> RuntimeException kafkaException(String name, Class<T> parameter, T argument) {
        String type = "org.apache.kafka.common." + name;
        return (RuntimeException) OptionalClasses.access(
                () -> OptionalClasses.loader().loadClass(type).getConstructor(parameter).newInstance(argument));
    }
}
