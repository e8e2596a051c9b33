import static org.junit.jupiter.api.Assertions.assertEquals;

import compat.kafka.CompatKafka;
import compat.kafka.FaultRule;
import compat.kafka.KafkaRecord;
import compat.kafka.Message;
import compat.kafka.TestKafka;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests as a user of 0.4.0 wrote them. Do not adapt them to a later release. */
@CompatKafka(topics = "orders", seed = "prices")
class ProgramTest {
    @Test
    void seededKeyKeepsItsPartition(TestKafka kafka) throws Exception {
        KafkaRecord seeded = kafka.expectRecord("prices", Message.any().key("a"));
        assertEquals(0, application(kafka, "keys").waitFor());
        assertEquals(seeded.partition(), kafka.send("prices", Message.of("new").key("a")).partition());
    }

    @Test
    void absenceBeforeARetry(TestKafka kafka) throws Exception {
        TestKafka.Fault fault = kafka.addFault(FaultRule.answer("NOT_ENOUGH_REPLICAS").api("Produce").times(1));
        Process application = application(kafka, "retry");
        kafka.expectHits(fault, 1);
        kafka.expectNoRecord("orders", Message.any(), Duration.ofMillis(200));
        kafka.expectRecord("orders", Message.of("lamp"));
        assertEquals(0, application.waitFor());
    }

    @Test
    void largeCountOutlivesARestoreAndItsCluster(TestKafka kafka) {
        TestKafka.Snapshot empty = kafka.snapshot();
        List<KafkaRecord> first = fill(kafka);
        kafka.restore(empty);
        assertEquals(33, first.get(33).offset());
        List<KafkaRecord> second = fill(kafka);
        kafka.close();
        assertEquals(33, second.get(33).offset());
    }

    private static List<KafkaRecord> fill(TestKafka kafka) {
        for (int i = 0; i < 34; i++) {
            kafka.send("scans", Message.of("x".repeat(1_000_000)));
        }
        return kafka.expectCount("scans", 34);
    }

    private static Process application(TestKafka kafka, String action) throws IOException {
        return new ProcessBuilder("sh", "application.sh", kafka.bootstrapServers(), action).inheritIO().start();
    }
}
