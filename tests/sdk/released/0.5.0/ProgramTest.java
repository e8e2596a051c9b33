import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import compat.kafka.CompatKafka;
import compat.kafka.Message;
import compat.kafka.TestKafka;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests as a user of 0.5.0 wrote them. Do not adapt them to a later release. */
@CompatKafka(topics = "prices", partitions = 6, strict = true)
class ProgramTest {
    private static final int LIBRDKAFKA_PARTITION = 3;

    record Price(int cents) {
    }

    @Test
    void keysPatternsAndReset(TestKafka kafka) throws Exception {
        assertEquals(0, new ProcessBuilder("sh", "application.sh", kafka.bootstrapServers(), "keys").inheritIO().start().waitFor());
        TestKafka later = kafka.fromNow("prices");
        assertEquals(LIBRDKAFKA_PARTITION, kafka.send("prices", Message.of(new Price(5)).key("a")).partition());
        kafka.send("prices", Message.tombstone().key("a"));
        later.expectRecord("prices", Message.ofJson("{\"cents\": 5}"));
        assertNull(later.expectRecord("prices", Message.tombstone()).value());
        later.expectNoRecord("prices", Message.any().where(found -> !found.key().equals("a")), Duration.ZERO);
        kafka.reset();
        later.expectCount("prices", 0);
    }
}
