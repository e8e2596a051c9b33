import compat.kafka.KafkaOptions;
import compat.kafka.Message;
import compat.kafka.TestKafka;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests as a user of 0.8.0 wrote them. Do not adapt them to a later release. */
class ProgramTest {
    @Test
    void strictAbsencePassesBesideAnotherTypeAndAnUnreadInput() {
        try (TestKafka kafka = TestKafka.create(KafkaOptions.defaults().strict())) {
            kafka.send("alerts", Message.of(Map.of("orderId", "7")));
            kafka.send("orders", Message.of("unread"));
            kafka.expectNoRecord("alerts", Message.of(Map.of("orderId", 7)), Duration.ZERO);
        }
    }
}
