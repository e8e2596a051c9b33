package plain;

import static org.junit.jupiter.api.Assertions.assertEquals;

import compat.kafka.Message;
import compat.kafka.TestKafka;
import compat.kafka.spring.EmbeddedKafka;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

@EmbeddedKafka(topics = "orders", brokerPropertiesLocation = "file:suites/embedded/broker.properties",
        brokerProperties = "num.partitions=1")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WithoutSpringTest {
    private final String address = System.getProperty("spring.embedded.kafka.brokers");

    @BeforeAll
    void sendOrder(TestKafka kafka) {
        kafka.send("orders", Message.of("paid").partition(1));
    }

    @Nested
    class Inner {
        @Test
        void classHasOneCluster(TestKafka kafka) {
            assertEquals(address, kafka.bootstrapServers());
            assertEquals(1, kafka.read("orders").size());
        }
    }
}
