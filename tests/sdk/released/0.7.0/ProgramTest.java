import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import compat.kafka.CompatKafka;
import compat.kafka.KafkaOptions;
import compat.kafka.Message;
import compat.kafka.TestKafka;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests as a user of 0.7.0 wrote them. Do not adapt them to a later release. */
@CompatKafka(topics = "prices", warningsAsErrors = true)
class ProgramTest {
    @Test
    void resetGivesNoWarning(TestKafka kafka) {
        kafka.send("prices", Message.of("old"));
        kafka.reset();
        kafka.expectCount("prices", 0);
    }

    @Test
    void advisoryWarningFailsOnlyOnRequest() {
        compareText(KafkaOptions.defaults().strict());
        AssertionError failure = assertThrows(AssertionError.class, () -> compareText(KafkaOptions.defaults().warningsAsErrors()));
        assertTrue(failure.getMessage().contains("compared as text"));
    }

    private static void compareText(KafkaOptions options) {
        try (TestKafka kafka = TestKafka.create(options)) {
            kafka.send("prices", Message.of("{\"cents\":5}"));
            kafka.expectNoRecord("prices", Message.of("{}"), Duration.ZERO);
        }
    }
}
