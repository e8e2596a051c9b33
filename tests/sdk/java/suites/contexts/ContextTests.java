package contexts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import compat.kafka.CompatException;
import compat.kafka.CompatKafka;
import compat.kafka.Message;
import compat.kafka.TestKafka;
import compat.kafka.spring.EmbeddedKafka;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.core.env.Environment;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.condition.EmbeddedKafkaCondition;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestPropertySource;
import shop.Shop;
import shop.SpringBootTest;

/** These classes run in one JVM, in the order of their names and in reverse. Only BrokenListenerTest fails. */
final class ContextTests {
    private ContextTests() {
    }

    private static void expectInvoice(TestKafka kafka) {
        UUID order = UUID.randomUUID();
        kafka.send("orders", Message.of(order));
        kafka.expectRecord("invoices", Message.of(order));
    }

    @SpringBootTest
    @EmbeddedKafka(topics = {"orders", "invoices"})
    abstract static class CachedContext {
        private static String firstAddress;

        @Autowired
        TestKafka kafka;

        @Test
        void listenerAnswers() {
            expectInvoice(kafka);
            kafka.close();
            expectInvoice(kafka);
        }

        @Test
        void equalAnnotationsShareTheClusterAndItsSystemProperties() {
            firstAddress = firstAddress == null ? kafka.bootstrapServers() : firstAddress;
            assertEquals(firstAddress, kafka.bootstrapServers());
            for (String name : List.of("spring.kafka.bootstrap-servers", "spring.embedded.kafka.brokers", "compat.bootstrap-servers")) {
                assertEquals(firstAddress, System.getProperty(name));
            }
        }
    }

    static class AnsweringListenerTest extends CachedContext {
    }

    @EmbeddedKafka(topics = {"orders", "invoices"})
    static class WorkingListenerTest extends CachedContext {
    }

    @SpringBootTest
    @EmbeddedKafka(topics = {"orders", "invoices"})
    @TestPropertySource(properties = "billing.broken=true")
    static class BrokenListenerTest {
        @Test
        void listenerAnswers(TestKafka kafka) {
            kafka.expectBalanced("billing", 1);
            expectInvoice(kafka.within(Duration.ofSeconds(1)));
        }
    }

    @EmbeddedKafka(topics = "orders", bootstrapServersProperty = "shop.brokers")
    @SpringBootTest
    @TestPropertySource(properties = {
        "shop.brokers=${DECOY}",
        "spring.kafka.consumer.bootstrap-servers=${DECOY}",
        "spring.kafka.producer.properties[bootstrap.servers]=${DECOY}",
        "spring.kafka.consumer.properties.schema.registry.url=http://${DECOY}",
        "spring.kafka.producer.properties[schema.registry.url]=https://${DECOY}"})
    static class ConfiguredAddressesTest {
        @Test
        void clusterWins(TestKafka kafka, @Autowired Environment environment) {
            expectInvoice(kafka);
            assertEquals(kafka.bootstrapServers(), environment.getProperty("shop.brokers"));
            assertEquals(kafka.bootstrapServers(), System.getProperty("shop.brokers"));
            assertEquals(kafka.schemaRegistryUrl(), environment.getProperty("spring.kafka.consumer.properties.schema.registry.url"));
            assertEquals(kafka.schemaRegistryUrl(), environment.getProperty("spring.kafka.producer.properties[schema.registry.url]"));
            assertEquals(kafka.schemaRegistryUrl(), environment.getProperty("spring.kafka.streams.properties.schema.registry.url"));
            assertNull(environment.getProperty("spring.kafka.properties.schema.registry.url"));
        }
    }

    @SpringBootTest
    @EmbeddedKafka(topics = "orders")
    @DirtiesContext(classMode = DirtiesContext.ClassMode.AFTER_EACH_TEST_METHOD)
    static class DirtyContextTest {
        private static TestKafka last;

        @RepeatedTest(2)
        void recordsEndWithTheContext(TestKafka kafka) {
            expectInvoice(kafka);
            kafka.expectCount("orders", 1);
            last = kafka;
        }

        @AfterAll
        static void clusterIsClosed() {
            assertThrows(CompatException.class, last::brokers);
        }
    }

    @EmbeddedKafka(topics = "orders", partitions = 1)
    @SpringBootTest
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    static class InjectionTest {
        private final TestKafka kafka;

        @Autowired
        @Qualifier("embeddedKafka")
        EmbeddedKafkaBroker broker;

        @Autowired
        InjectionTest(TestKafka kafka) {
            this.kafka = kafka;
        }

        @Test
        void everyFormGetsTheSameCluster(TestKafka plain, EmbeddedKafkaBroker plainBroker, @Autowired EmbeddedKafkaBroker wired) {
            assertSame(kafka, plain);
            assertSame(broker, plainBroker);
            assertSame(broker, wired);
            assertEquals(kafka.bootstrapServers(), broker.getBrokersAsString());
            assertNull(EmbeddedKafkaCondition.getBroker());
        }

        @Nested
        @SpringBootTest
        class Inner {
            @Test
            void enclosingAnnotationApplies(TestKafka inner, EmbeddedKafkaBroker innerBroker) {
                assertEquals(1, innerBroker.getPartitionsPerTopic());
                expectInvoice(inner);
            }
        }
    }

    @SpringBootTest
    @EmbeddedKafka(topics = {"${shop.topic}", "refunds", "orders"}, partitions = 3)
    @TestPropertySource(properties = "shop.topic=refunds")
    static class OtherTopicsTest {
        @Test
        void placeholdersAndPartitionsApply(TestKafka kafka, EmbeddedKafkaBroker broker) {
            assertEquals(Set.of("refunds", "orders"), broker.getTopics());
            expectInvoice(kafka);
            String metadata = Shop.kcat(kafka.bootstrapServers(), "-L", "");
            assertTrue(metadata.contains("\"refunds\" with 3 partitions"), metadata);
            assertTrue(metadata.contains("\"invoices\" with 3 partitions"), metadata);
        }
    }

    @CompatKafka(shared = true)
    static class ClosedSharedClusterTest {
        @Test
        void sharedClusterSurvivesAndSetsItsPropertiesAgain(TestKafka kafka) {
            assertEquals(kafka.bootstrapServers(), System.getProperty("spring.kafka.bootstrap-servers"));
            assertEquals(kafka.schemaRegistryUrl(), System.getProperty("spring.kafka.properties.schema.registry.url"));
            kafka.send("orders", Message.of("paid"));
            kafka.close();
        }
    }

    static class SharedClusterTest extends ClosedSharedClusterTest {
    }
}
