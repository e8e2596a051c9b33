package misuse;

import static org.junit.jupiter.api.Assertions.assertEquals;

import compat.kafka.CompatKafka;
import compat.kafka.TestKafka;
import compat.kafka.spring.EmbeddedKafka;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestPropertySource;
import shop.SpringBootTest;

/** Uses of CompatKafka under Spring. They pass, and all but FirstContextTest get a warning. */
final class MisleadingTests {
    private MisleadingTests() {
    }

    @SpringBootTest
    abstract static class Base {
        @Test
        void clusterRuns(TestKafka kafka) {
            assertEquals(1, kafka.brokers().size());
        }
    }

    @Order(1)
    @CompatKafka
    static class UnsharedTest extends Base {
    }

    @Order(2)
    @CompatKafka(shared = true)
    static class LoadedEarlierTest extends Base {
    }

    @Order(3)
    @CompatKafka(shared = true)
    @TestPropertySource(properties = "spring.kafka.bootstrap-servers=${DECOY}")
    static class OverriddenTest extends Base {
    }

    @Order(4)
    @CompatKafka(shared = true)
    @TestPropertySource(properties = "billing.broken=false")
    @DirtiesContext
    static class FirstContextTest extends Base {
    }

    @Order(5)
    static class AfterDirtyContextTest extends FirstContextTest {
    }

    @Order(6)
    @CompatKafka(shared = true)
    @TestPropertySource(properties = "billing.broken=true")
    static class SecondContextTest extends Base {
    }

    @Order(7)
    @SpringBootTest
    @EmbeddedKafka
    static class MethodTest {
        @Test
        @CompatKafka(brokers = 2)
        void methodHasItsOwnCluster(TestKafka kafka) {
            assertEquals(2, kafka.brokers().size());
        }
    }
}
