package orders;

import static org.junit.jupiter.api.Assertions.assertEquals;

import compat.kafka.CompatKafka;
import compat.kafka.Message;
import compat.kafka.TestKafka;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Your own producers and consumers connect to {@code kafka.bootstrapServers()}. */
class OrdersTest {
    @Test
    @CompatKafka(brokers = 3, topics = "orders")
    void orderSurvivesAKilledLeader(TestKafka kafka) {
        Checkout checkout = new Checkout((key, order) -> kafka.send("orders", Message.of(order).key(key)));
        checkout.place(42);

        kafka.kill(kafka.leader("orders", 0));

        assertEquals("42", kafka.expectRecord("orders", Message.of(Map.of("id", 42))).key());
    }
}
