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
        // The producer does not retry this error. Spring delivers the order again, but only if the listener waits for its send.
        var refusal = kafka.addFault(FaultRule.answer("INVALID_RECORD").api("Produce").topic("invoices").times(1));

        kafka.send("orders", Message.of("2 apples").key("42"));

        kafka.expectHits(refusal, 1);
        kafka.expectRecord("invoices", Message.of("invoice for 2 apples").key("42"));

        // One key keeps the records in order, so a duplicate would precede the next invoice.
        kafka.send("orders", Message.of("3 pears").key("42"));
        kafka.expectRecord("invoices", Message.of("invoice for 3 pears"));
        kafka.expectCount("invoices", 2);
        kafka.expectCaughtUp("billing", "orders");
    }
}
