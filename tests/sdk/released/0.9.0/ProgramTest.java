import compat.kafka.KafkaOptions;
import compat.kafka.Message;
import compat.kafka.TestKafka;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests as a user of 0.9.0 wrote them. Do not adapt them to a later release. */
class ProgramTest {
    @Test
    void strictAbsenceByKeyPassesBesideReplacedTextWithoutAKey() {
        try (TestKafka kafka = TestKafka.create(KafkaOptions.defaults().strict())) {
            kafka.send("alerts", Message.of("caf\uFFFD"));
            kafka.expectNoRecord("alerts", Message.any().key("7"), Duration.ZERO);
        }
    }
}
