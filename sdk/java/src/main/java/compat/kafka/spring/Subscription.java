package compat.kafka.spring;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Collection;
import java.util.List;

/** Subscribes a Consumer of Kafka's client, and waits for its partitions. */
final class Subscription {
    private static final int MAX_POLLS = 600;
    private static final Duration POLL_TIME = Duration.ofMillis(100);

    private final Class<?> consumerType;
    private final Object consumer;
    /** The consumer's assignment() may still be that of an earlier subscription. */
    private volatile Collection<?> assigned;

    Subscription(Class<?> consumerType, Object consumer) {
        this.consumerType = consumerType;
        this.consumer = consumer;
    }

    void start(List<String> topics, boolean seekToEnd) {
        Class<?> listenerType = load("org.apache.kafka.clients.consumer.ConsumerRebalanceListener");
        Object listener = Proxy.newProxyInstance(listenerType.getClassLoader(), new Class<?>[] {listenerType}, this::onListenerCall);
        OptionalClasses.call(OptionalClasses.method(consumerType, "subscribe", Collection.class, listenerType), consumer, topics, listener);
        for (int polls = 0; assigned == null; polls++) {
            if (polls == MAX_POLLS) {
                throw new IllegalStateException("The consumer was assigned no partitions of " + topics + " in " + MAX_POLLS + " polls.");
            }
            call("poll", Duration.class, POLL_TIME);
        }
        if (!seekToEnd) {
            call("seekToBeginning", Collection.class, assigned);
            return;
        }

        // The seek is lazy. Without a position now, the consumer would skip the test's next records.
        call("seekToEnd", Collection.class, assigned);
        Class<?> partitionType = load("org.apache.kafka.common.TopicPartition");
        assigned.forEach(partition -> call("position", partitionType, partition));
    }

    private Object onListenerCall(Object proxy, Method method, Object[] arguments) {
        return switch (method.getName()) {
            case "onPartitionsAssigned" -> {
                assigned = List.copyOf((Collection<?>) arguments[0]);
                yield null;
            }
            case "equals" -> proxy == arguments[0];
            case "hashCode" -> hashCode();
            case "toString" -> toString();
            default -> null;
        };
    }

    private void call(String name, Class<?> parameter, Object argument) {
        OptionalClasses.call(OptionalClasses.method(consumerType, name, parameter), consumer, argument);
    }

    private Class<?> load(String name) {
        return OptionalClasses.access(() -> consumerType.getClassLoader().loadClass(name));
    }
}
