package twins;

import static org.junit.jupiter.api.Assertions.assertEquals;

import compat.kafka.CompatKafka;
import compat.kafka.FaultRule;
import compat.kafka.Message;
import compat.kafka.TestKafka;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import shop.Shop;

/** Each test passes for the correct application, and fails for its broken twin. */
@CompatKafka(topics = "orders", partitions = 2)
class AssertionsTest {
    private static final Duration BRIEFLY = Duration.ofMillis(50);

    private TestKafka kafka;
    private Process listener;

    private static String either(String correct, String broken) {
        return Shop.BROKEN ? broken : correct;
    }

    private void produce(String lines) {
        Shop.kcat(kafka.bootstrapServers(), "-P -t orders -p 0 -K = -Z", lines);
    }

    private void consumeTwoOrders() {
        produce("1=new\n2=new");
        Shop.kcat(kafka.bootstrapServers(), "-G billing -X auto.offset.reset=earliest -c " + either("2", "1") + " orders", "");
    }

    private void listen(String group) {
        listener = Shop.start(kafka.bootstrapServers(), "-G " + group + " orders", new byte[0]);
        kafka.within(Duration.ofSeconds(30)).expectMembers(group, 1);
    }

    /** The application has acted before each assertion, so the twin need not wait long. */
    @BeforeEach
    void limitWaiting(TestKafka cluster) {
        kafka = Shop.BROKEN ? cluster.within(Duration.ofSeconds(3)) : cluster;
    }

    @AfterEach
    void stopListener() {
        if (listener != null) {
            listener.destroyForcibly();
        }
    }

    @Test
    void content() {
        produce(either("1=paid", "1=cancelled"));
        kafka.expectRecord("orders", Message.of("paid").key("1"));
    }

    @Test
    void predicate() {
        produce(either("1=20", "1=-20"));
        kafka.expectRecord("orders", Message.any().where(order -> Integer.parseInt(order.value()) > 0));
    }

    @Test
    void tombstone() {
        produce(either("1=new\n1=", "1=new\n1=deleted"));
        kafka.expectRecord("orders", Message.tombstone().key("1"));
    }

    @Test
    void noKey() {
        produce(either("paid", "customer=paid"));
        kafka.expectRecord("orders", Message.of("paid").noKey());
    }

    @Test
    void partition() {
        Shop.kcat(kafka.bootstrapServers(), "-P -t orders -p " + either("1", "0"), "paid");
        kafka.expectRecord("orders", Message.of("paid").partition(1));
    }

    @Test
    void newRecord() {
        produce("1=paid");
        TestKafka later = kafka.fromNow("orders");
        produce(either("2=paid", "2=cancelled"));
        later.expectRecord("orders", Message.of("paid"));
    }

    @Test
    void absentNumberKey() {
        produce("\0".repeat(7) + either("\1", "\2") + "=leaked");
        kafka.expectNoRecord("orders", Message.any().key(2L), BRIEFLY);
    }

    @Test
    void absentByPredicate() {
        produce(either("1=20", "1=-20"));
        kafka.expectNoRecord("orders", Message.any().where(order -> order.value().startsWith("-")), BRIEFLY);
    }

    @Test
    void absentInMissingTopic() {
        Shop.kcat(kafka.bootstrapServers(), "-P -t " + either("refunds", "refnuds"), "paid");
        kafka.expectNoRecord("refunds", Message.of("cancelled"), BRIEFLY);
    }

    @Test
    void count() {
        produce(either("1=paid", "1=paid\n1=again"));
        kafka.expectCount("orders", 1);
    }

    @Test
    void commit() {
        consumeTwoOrders();
        kafka.expectCommit("billing", "orders", 0, 2);
    }

    @Test
    void caughtUp() {
        consumeTwoOrders();
        kafka.expectCaughtUp("billing", "orders");
    }

    @Test
    void members() {
        listen(either("billing", "biling"));
        kafka.expectMembers("billing", 1);
    }

    @Test
    void balanced() {
        listen(either("billing", "biling"));
        kafka.expectBalanced("billing", 1);
        produce("1=next");
        assertEquals("next", listener.inputReader().lines().findFirst().orElseThrow());
    }

    @Test
    void hits() {
        TestKafka.Fault fault = kafka.addFault(FaultRule.delay(BRIEFLY).api("Produce").topic("orders"));
        Shop.kcat(kafka.bootstrapServers(), "-P -t " + either("orders", "ordres"), "paid");
        kafka.expectHits(fault, 1);
    }
}
