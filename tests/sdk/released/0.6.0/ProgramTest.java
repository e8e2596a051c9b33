import static org.junit.jupiter.api.Assertions.assertEquals;

import compat.kafka.CompatKafka;
import compat.kafka.FaultRule;
import compat.kafka.TestKafka;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests as a user of 0.6.0 wrote them. Do not adapt them to a later release. */
@CompatKafka(topics = "prices", strict = true)
class ProgramTest {
    @Test
    void countOutlivesARestore(TestKafka kafka) throws Exception {
        var empty = kafka.snapshot();
        kafka.addFault(FaultRule.delay(Duration.ofMillis(50)).api("Produce").times(1));
        assertEquals(0, new ProcessBuilder("sh", "application.sh", kafka.bootstrapServers(), "keys").inheritIO().start().waitFor());
        var records = kafka.expectCount("prices", 10);
        kafka.restore(empty);
        kafka.expectCount("prices", 0);
        assertEquals("9", records.get(9).key());
    }
}
