package advisory;

import compat.kafka.CompatKafka;
import compat.kafka.Message;
import compat.kafka.TestKafka;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Both tests cause the same advisory warning. */
class AdvisoryTest {
    @Test
    @CompatKafka
    void byDefault(TestKafka kafka) {
        compareText(kafka);
    }

    @Test
    @CompatKafka(warningsAsErrors = true)
    void warningsAsErrors(TestKafka kafka) {
        compareText(kafka);
    }

    private static void compareText(TestKafka kafka) {
        kafka.send("orders", Message.of("{\"id\":1}"));
        kafka.expectNoRecord("orders", Message.of("{}"), Duration.ZERO);
    }
}
