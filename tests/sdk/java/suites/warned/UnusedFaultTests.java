package warned;

import compat.kafka.CompatKafka;
import compat.kafka.FaultRule;
import compat.kafka.TestKafka;
import compat.kafka.spring.EmbeddedKafka;
import org.junit.jupiter.api.Test;
import org.springframework.test.annotation.DirtiesContext;
import shop.SpringBootTest;

/** A fault that never hits, on each kind of cluster. */
abstract class UnusedFaultTests {
    @Test
    void addsFault(TestKafka kafka) {
        kafka.addFault(FaultRule.drop().api("Produce").topic("ordres"));
    }

    @CompatKafka
    static class OwnTest extends UnusedFaultTests {
    }

    @CompatKafka(shared = true)
    static class SharingTest extends UnusedFaultTests {
    }

    @EmbeddedKafka
    @SpringBootTest
    @DirtiesContext(classMode = DirtiesContext.ClassMode.AFTER_EACH_TEST_METHOD)
    static class ContextTest extends UnusedFaultTests {
    }
}
