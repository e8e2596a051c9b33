package org.springframework.kafka.test;

import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;

/** The signatures of spring-kafka-test 3.3 and 4. */
public interface EmbeddedKafkaBroker extends InitializingBean, DisposableBean {
    String getBrokersAsString();

    int getPartitionsPerTopic();

    Set<String> getTopics();

    void addTopics(String... names);

    void addTopics(NewTopic... topics);

    Map<String, Exception> addTopicsWithResults(String... names);

    Map<String, Exception> addTopicsWithResults(NewTopic... topics);

    void consumeFromAnEmbeddedTopic(Consumer<?, ?> client, String name);

    void consumeFromAnEmbeddedTopic(Consumer<?, ?> client, boolean seekToEnd, String name);

    void consumeFromEmbeddedTopics(Consumer<?, ?> client, String... names);

    void consumeFromEmbeddedTopics(Consumer<?, ?> client, boolean seekToEnd, String... names);

    void consumeFromAllEmbeddedTopics(Consumer<?, ?> client);

    void consumeFromAllEmbeddedTopics(Consumer<?, ?> client, boolean seekToEnd);

    EmbeddedKafkaBroker kafkaPorts(int... numbers);

    EmbeddedKafkaBroker brokerProperties(Map<String, String> settings);

    EmbeddedKafkaBroker brokerListProperty(String name);

    EmbeddedKafkaBroker adminTimeout(int seconds);
}
