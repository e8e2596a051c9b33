package scenarios;

import static org.junit.jupiter.api.Assertions.assertEquals;

import compat.kafka.CompatKafka;
import compat.kafka.Message;
import compat.kafka.TestKafka;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Spring starts its context when it prepares the test instance. With PER_CLASS, that is before any beforeAll callback. */
@CompatKafka(shared = true, topics = "orders", settings = "num.partitions=2")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SharedTest {
    private final String address = System.getProperty("spring.kafka.bootstrap-servers");

    @Test
    void addressIsSetBeforeTheInstanceExists(TestKafka kafka) {
        assertEquals(kafka.bootstrapServers(), address);
    }

    @Nested
    class Later {
        @Test
        void clusterOutlivesATest(TestKafka kafka) {
            assertEquals(kafka.bootstrapServers(), address);
            kafka.send("orders", Message.of("paid"));
        }
    }
}
