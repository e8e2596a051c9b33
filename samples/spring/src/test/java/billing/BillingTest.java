package billing;

import compat.kafka.FaultRule;
import compat.kafka.Message;
import compat.kafka.TestKafka;
import compat.kafka.spring.EmbeddedKafka;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest
@EmbeddedKafka(topics = {"orders", "invoices"})
class BillingTest {
    @Autowired
    private TestKafka kafka;

    @Test
    void orderIsInvoicedOnceAfterARetry() {
        kafka.addFault(FaultRule.answer("NOT_LEADER_OR_FOLLOWER").api("Produce").topic("invoices").times(1));

        kafka.send("orders", Message.of("2 apples").key("42"));

        kafka.expectRecord("invoices", Message.of("invoice for 2 apples").key("42"));
        kafka.expectCaughtUp("billing", "orders");
        kafka.expectCount("invoices", 1);
    }
}
