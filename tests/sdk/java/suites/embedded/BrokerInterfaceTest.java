package embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import compat.kafka.CompatException;
import compat.kafka.TestKafka;
import compat.kafka.Topic;
import compat.kafka.spring.EmbeddedKafka;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicExistsException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.condition.EmbeddedKafkaCondition;
import shop.Shop;

/** Every method of EmbeddedKafkaBroker, in a class without a Spring context. */
@EmbeddedKafka(count = 2, partitions = 3, topics = {"orders", "invoices"}, brokerProperties = "num.partitions=4")
class BrokerInterfaceTest {
    private static final EmbeddedKafkaBroker BROKER = EmbeddedKafkaCondition.getBroker();
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);

    private final List<String> calls = new ArrayList<>();
    private ConsumerRebalanceListener listener;

    /** Returns a consumer that records its calls, and runs an action in each poll. */
    private Consumer<?, ?> consumer(Runnable poll) {
        Class<?>[] types = {Consumer.class};
        return (Consumer<?, ?>) Proxy.newProxyInstance(getClass().getClassLoader(), types, (self, method, args) -> {
            calls.add(method.getName() + " " + args[0]);
            if (method.getName().equals("subscribe")) {
                listener = (ConsumerRebalanceListener) args[1];
            } else if (method.getName().equals("poll")) {
                poll.run();
            }
            return method.getName().equals("position") ? 0L : null;
        });
    }

    private void assignInSecondPoll() {
        listener.onPartitionsRevoked(List.of());
        if (calls.size() == 3) {
            listener.onPartitionsAssigned(List.of(PARTITION));
        }
    }

    private void expectCalls(Collection<String> topics, String seek) {
        assertEquals("subscribe " + topics + "; poll PT0.1S; poll PT0.1S; " + seek, String.join("; ", calls));
        calls.clear();
    }

    private static void expectTopic(String name, int partitions, int replicas) {
        String metadata = Shop.kcat(BROKER.getBrokersAsString(), "-L -t " + name, "");
        String partition = ".*replicas: (\\d,){" + replicas + "} .*";
        assertEquals(partitions, metadata.lines().filter(line -> line.matches(partition)).count(), metadata);
        assertTrue(BROKER.getTopics().contains(name));
    }

    @Test
    void describesTheCluster(EmbeddedKafkaBroker parameter, TestKafka kafka) {
        assertEquals(BROKER, parameter);
        assertNotEquals(BROKER, kafka);
        assertEquals(System.identityHashCode(BROKER), BROKER.hashCode());
        assertTrue(BROKER.toString().contains(kafka.bootstrapServers()));
        assertEquals(kafka.bootstrapServers(), BROKER.getBrokersAsString());
        assertEquals(3, BROKER.getPartitionsPerTopic());
        BROKER.getTopics().clear();
        expectTopic("orders", 3, 2);
    }

    @Test
    void settersChangeNothing() throws Exception {
        assertSame(BROKER, BROKER.kafkaPorts(1, 2).brokerProperties(Map.of("a", "b")).brokerListProperty("unused").adminTimeout(1));
        BROKER.afterPropertiesSet();
        assertNull(System.getProperty("unused"));
        expectTopic("orders", 3, 2);
    }

    @Test
    void addsTopicsByName() {
        BROKER.addTopics("named", "named");
        expectTopic("named", 3, 2);
        KafkaException failure = assertThrows(KafkaException.class, () -> BROKER.addTopics("named"));
        assertInstanceOf(TopicExistsException.class, failure.getCause().getCause());
    }

    @Test
    void addsNewTopics() {
        BROKER.addTopics(new NewTopic("sized", 5, (short) 2), new NewTopic("defaults", -1, (short) -1),
                new NewTopic("assigned", Map.of(0, List.of(0, 1))));
        expectTopic("sized", 5, 2);
        expectTopic("defaults", 4, 1);
        expectTopic("assigned", 1, 2);
        NewTopic invalid = new NewTopic("invalid", 1, (short) 1).configs(Map.of("retention.ms", "long"));
        assertTrue(assertThrows(KafkaException.class, () -> BROKER.addTopics(invalid)).getMessage().contains("retention.ms"));
        for (NewTopic refused : List.of(new NewTopic("orders", 1, (short) 1), new NewTopic("wide", 1, (short) 3))) {
            assertThrows(IllegalArgumentException.class, () -> BROKER.addTopics(refused));
            assertThrows(IllegalArgumentException.class, () -> BROKER.addTopicsWithResults(refused));
        }
    }

    @Test
    void addsTopicsWithResults(TestKafka kafka) {
        kafka.createTopic(Topic.named("foreign"));
        Map<String, Exception> results = BROKER.addTopicsWithResults("first", "orders");
        results.putAll(BROKER.addTopicsWithResults(new NewTopic("second", 1, (short) 1), new NewTopic("foreign", 1, (short) 1)));
        assertEquals(Set.of("first", "second", "orders", "foreign"), results.keySet());
        assertNull(results.get("first"));
        assertNull(results.get("second"));
        expectTopic("first", 3, 2);
        expectTopic("second", 1, 1);
        for (String name : List.of("orders", "foreign")) {
            assertInstanceOf(TopicExistsException.class, assertInstanceOf(ExecutionException.class, results.get(name)).getCause());
        }
    }

    @Test
    void consumesFromTheBeginning() {
        Consumer<?, ?> consumer = consumer(this::assignInSecondPoll);
        String seek = "seekToBeginning " + List.of(PARTITION);
        BROKER.consumeFromAnEmbeddedTopic(consumer, "orders");
        expectCalls(List.of("orders"), seek);
        BROKER.consumeFromEmbeddedTopics(consumer, "invoices", "orders");
        expectCalls(List.of("invoices", "orders"), seek);
        BROKER.consumeFromAllEmbeddedTopics(consumer);
        expectCalls(BROKER.getTopics(), seek);
        BROKER.consumeFromAllEmbeddedTopics(consumer, false);
        expectCalls(BROKER.getTopics(), seek);
    }

    @Test
    void consumesFromTheEnd() {
        Consumer<?, ?> consumer = consumer(this::assignInSecondPoll);
        String seek = "seekToEnd " + List.of(PARTITION) + "; position " + PARTITION;
        BROKER.consumeFromAnEmbeddedTopic(consumer, true, "orders");
        expectCalls(List.of("orders"), seek);
        BROKER.consumeFromEmbeddedTopics(consumer, true, "invoices", "orders");
        expectCalls(List.of("invoices", "orders"), seek);
        BROKER.consumeFromAllEmbeddedTopics(consumer, true);
        expectCalls(BROKER.getTopics(), seek);
    }

    @Test
    void consumingFailsClearly() {
        Consumer<?, ?> unassigned = consumer(() -> { });
        assertThrows(IllegalStateException.class, () -> BROKER.consumeFromAnEmbeddedTopic(unassigned, "unlisted"));
        assertEquals(List.of(), calls);
        assertThrows(IllegalStateException.class, () -> BROKER.consumeFromAllEmbeddedTopics(unassigned));
        assertEquals(600, Collections.frequency(calls, "poll PT0.1S"));
        Consumer<?, ?> failing = consumer(() -> {
            throw new SecurityException();
        });
        assertThrows(SecurityException.class, () -> BROKER.consumeFromAllEmbeddedTopics(failing));
    }

    @Nested
    @EmbeddedKafka
    class OwnCluster {
        @Test
        void destroyClosesRepeatably(EmbeddedKafkaBroker own, TestKafka kafka) throws Exception {
            assertSame(own, EmbeddedKafkaCondition.getBroker());
            own.destroy();
            own.destroy();
            assertThrows(CompatException.class, kafka::brokers);
        }
    }

    @AfterAll
    static void nestedClassLeavesThisCluster() {
        assertSame(BROKER, EmbeddedKafkaCondition.getBroker());
        expectTopic("orders", 3, 2);
    }
}
