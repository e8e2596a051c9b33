package billing;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;

/** Writes an invoice for each order. */
@SpringBootApplication
public class BillingApplication {
    private final KafkaTemplate<String, String> template;

    BillingApplication(KafkaTemplate<String, String> template) {
        this.template = template;
    }

    public static void main(String[] arguments) {
        SpringApplication.run(BillingApplication.class, arguments);
    }

    @KafkaListener(topics = "orders")
    public void bill(ConsumerRecord<String, String> order) {
        // Spring commits the order's offset after this method returns, so the invoice must be stored first.
        template.send("invoices", order.key(), "invoice for " + order.value()).join();
    }
}
