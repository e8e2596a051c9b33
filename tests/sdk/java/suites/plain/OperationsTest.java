package plain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import compat.kafka.CompatException;
import compat.kafka.CompatKafka;
import compat.kafka.FaultRule;
import compat.kafka.KafkaOptions;
import compat.kafka.KafkaRecord;
import compat.kafka.Message;
import compat.kafka.TestKafka;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import shop.Shop;

@CompatKafka(topics = {"orders", "prices"})
class OperationsTest {
    @Test
    void resetEmptiesTopicsAndEndsFaults(TestKafka kafka) {
        kafka.send("orders", Message.of("old"));
        kafka.send("prices", Message.of("kept"));
        kafka.addFault(FaultRule.answer("INVALID_RECORD").api("Produce"));
        assertTrue(assertThrows(AssertionError.class, () -> kafka.reset("prices")).getMessage().contains("never hit"));
        Shop.kcat(kafka.bootstrapServers(), "-P -t orders", "new");
        assertEquals("new", kafka.expectCount("orders", 1).get(0).value());
        kafka.expectCount("prices", 1);
    }

    @Test
    void topicIsEmptiedAndDeleted(TestKafka kafka) {
        kafka.send("orders", Message.of("old"));
        kafka.emptyTopic("orders");
        assertEquals(List.of(), kafka.read("orders"));
        kafka.deleteTopic("orders");
        assertThrows(CompatException.class, () -> kafka.emptyTopic("orders"));
    }

    @Test
    void viewHasOnlyNewRecords(TestKafka kafka) {
        kafka.send("orders", Message.of("old"));
        TestKafka later = kafka.fromNow("orders").fromNow("missing");
        kafka.send("orders", Message.of("new"));
        kafka.send("missing", Message.of("new"));
        assertEquals(later.expectCount("orders", 1), later.read("orders"));
        later.expectCount("missing", 1);
        later.expectNoRecord("orders", Message.of("old"), Duration.ZERO);
        assertThrows(CompatException.class, () -> later.read("prices"));
    }

    @Test
    void largeTopicIsScannedInPagesAndCountedLazily(TestKafka kafka) {
        Shop.kcat(kafka.bootstrapServers(), "-P -t orders", ("x".repeat(900_000) + "\n").repeat(40));
        Message third = Message.any().where(found -> found.offset() > 0).where(found -> found.offset() % 2 == 0);
        assertEquals(2, kafka.expectRecord("orders", third).offset());
        Message throwing = third.where(found -> Long.parseLong(found.key()) > 0);
        assertThrows(NumberFormatException.class, () -> kafka.expectRecord("orders", throwing));

        List<KafkaRecord> used = kafka.expectCount("orders", 40);
        List<KafkaRecord> unused = kafka.expectCount("orders", 40);
        kafka.send("orders", Message.of("later"));
        assertEquals(39, used.get(39).offset());
        kafka.emptyTopic("orders");
        assertEquals(40, unused.size());
        assertThrows(CompatException.class, () -> unused.get(0));
    }

    @Test
    void largeCountOutlivesARestoreAndItsCluster(TestKafka kafka) {
        String lines = ("x".repeat(900_000) + "\n").repeat(40);
        TestKafka.Snapshot empty = kafka.snapshot();
        Shop.kcat(kafka.bootstrapServers(), "-P -t orders", lines);
        List<KafkaRecord> first = kafka.expectCount("orders", 40);
        kafka.restore(empty);
        assertEquals(39, first.get(39).offset());

        Shop.kcat(kafka.bootstrapServers(), "-P -t orders", lines);
        List<KafkaRecord> second = kafka.expectCount("orders", 40);
        kafka.close();
        assertEquals(39, second.get(39).offset());
    }

    @Test
    @CompatKafka(settings = {"listeners=PLAINTEXT://localhost:0,DOCKER://localhost:0",
        "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,DOCKER:PLAINTEXT"})
    void listenerHasItsOwnAddress(TestKafka kafka) {
        String address = kafka.listener("docker").bootstrapServers();
        assertNotEquals(kafka.bootstrapServers(), address);
        String advertisedPort = kafka.listener("docker").advertised().replaceFirst(".*:", ":");
        assertTrue(Shop.kcat(address, "-L", "").contains(advertisedPort + " (controller)"));
        assertTrue(assertThrows(CompatException.class, () -> kafka.listener("other")).getMessage().contains("DOCKER"));
    }

    @Test
    void missedFaultFailsTheClose() {
        TestKafka kafka = TestKafka.create(KafkaOptions.defaults());
        kafka.addFault(FaultRule.drop().api("Produce"));
        assertTrue(assertThrows(AssertionError.class, kafka::close).getMessage().contains("Produce"));
        assertThrows(CompatException.class, kafka::brokers);
    }

    @Test
    void warningFailsOnlyWithWarningsAsErrors(TestKafka passing) {
        TestKafka failing = TestKafka.create(KafkaOptions.defaults().warningsAsErrors());
        for (TestKafka kafka : List.of(passing, failing)) {
            kafka.send("orders", Message.of("{\"id\":1}"));
            kafka.expectNoRecord("orders", Message.of("{}"), Duration.ZERO);
        }
        assertTrue(assertThrows(AssertionError.class, failing::close).getMessage().contains("compared as text"));
    }

    @Test
    void optionalFaultGivesNoWarning(TestKafka kafka) {
        kafka.addFault(FaultRule.drop().api("Produce").optional());
        assertEquals(List.of(), kafka.warnings());
    }

    @Test
    void attachingNeedsCompatRun() {
        assertTrue(assertThrows(CompatException.class, TestKafka::attach).getMessage().contains("compat run"));
    }
}
