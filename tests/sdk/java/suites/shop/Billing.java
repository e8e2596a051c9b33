package shop;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.annotation.PropertySource;
import org.springframework.core.env.Environment;
import org.springframework.stereotype.Component;

/** A Spring application whose listener writes an invoice for each order. Like Spring Boot, it prefers a client's own address. */
@Component
@PropertySource("classpath:shop/application.properties")
public class Billing implements DisposableBean {
    private final Process listener;

    public Billing(Environment environment) throws IOException {
        String consumer = environment.resolveRequiredPlaceholders("${spring.kafka.consumer.bootstrap-servers}");
        String producer = environment.resolveRequiredPlaceholders(
                "${spring.kafka.producer.properties[bootstrap.servers]:${spring.kafka.bootstrap-servers}}");
        boolean broken = environment.getProperty("billing.broken", Boolean.class, Shop.BROKEN);

        // kcat connects in the background. A decoy must also notice a context that ends at once.
        String[] address = consumer.split("[:,]");
        new Socket(address[0], Integer.parseInt(address[1])).close();
        listener = Shop.start(consumer, "-G billing -X auto.offset.reset=earliest orders", new byte[0]);
        Thread thread = new Thread(() -> listener.inputReader().lines()
                .filter(order -> !broken)
                .forEach(order -> Shop.start(producer, "-P -t invoices", order.getBytes(StandardCharsets.UTF_8))));
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void destroy() {
        listener.toHandle().destroyForcibly();
    }
}
