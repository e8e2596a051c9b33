package orders;

import java.util.function.BiConsumer;

/** Publishes each order under its id. In a real application, the publisher is a Kafka producer. */
record Checkout(BiConsumer<String, Order> publisher) {
    record Order(int id, String status) {
    }

    void place(int id) {
        publisher.accept(String.valueOf(id), new Order(id, "new"));
    }
}
