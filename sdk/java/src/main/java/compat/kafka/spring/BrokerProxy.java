package compat.kafka.spring;

import compat.kafka.internal.Warnings;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;

/** Implements EmbeddedKafkaBroker of the project's own spring-kafka-test. */
final class BrokerProxy implements InvocationHandler {
    private static final String PACKAGE = "org.springframework.kafka.test.";
    private static final String TYPE = PACKAGE + "EmbeddedKafkaBroker";
    private static final List<String> CLASSES = List.of(PACKAGE + "EmbeddedKafkaKraftBroker", PACKAGE + "EmbeddedKafkaZKBroker");
    private static final String TOO_OLD = "EmbeddedKafkaBroker is a class before spring-kafka-test 3.1, so it cannot be injected. "
            + "Upgrade, or inject compat.kafka.TestKafka.";

    private final EmbeddedCluster cluster;
    private final BrokerTopics topics;

    private BrokerProxy(EmbeddedCluster cluster, BrokerTopics topics) {
        this.cluster = cluster;
        this.topics = topics;
    }

    static Optional<Object> create(EmbeddedCluster cluster, BrokerTopics topics) {
        Class<?> type = OptionalClasses.find(TYPE).orElse(null);
        if (type == null) {
            return Optional.empty();
        }
        if (!type.isInterface()) {
            Warnings.print(TOO_OLD);
            return Optional.empty();
        }
        return Optional.of(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, new BrokerProxy(cluster, topics)));
    }

    static boolean isBroker(Class<?> type) {
        return type.getName().equals(TYPE);
    }

    /** A proxy can implement only an interface. */
    static void refuseBrokerClass(Class<?> injected) {
        if (isBroker(injected) && !injected.isInterface()) {
            throw new IllegalStateException(TOO_OLD);
        }
        if (CLASSES.contains(injected.getName())) {
            throw new IllegalStateException(EmbeddedKafka.class.getName() + " cannot inject the class " + injected.getSimpleName()
                    + ". Inject the interface EmbeddedKafkaBroker, or compat.kafka.TestKafka to stop and start brokers.");
        }
    }

    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        return switch (method.getName()) {
            case "getBrokersAsString" -> cluster.kafka().bootstrapServers();
            case "getPartitionsPerTopic" -> cluster.annotation().partitions();
            case "getTopics" -> topics.names();
            case "addTopicsWithResults" -> topics.addWithResults((Object[]) arguments[0]);
            case "addTopics" -> {
                topics.add((Object[]) arguments[0]);
                yield null;
            }
            case "consumeFromAnEmbeddedTopic", "consumeFromEmbeddedTopics", "consumeFromAllEmbeddedTopics" -> {
                boolean seekToEnd = arguments.length > 1 && Boolean.TRUE.equals(arguments[1]);
                List<String> names = topics.requireKnown(topicsToConsume(arguments[arguments.length - 1]));
                new Subscription(method.getParameterTypes()[0], arguments[0]).start(names, seekToEnd);
                yield null;
            }
            case "destroy" -> {
                cluster.close();
                yield null;
            }
            // These have no effect on Spring's broker either, once it runs.
            case "kafkaPorts", "brokerProperties", "brokerListProperty", "adminTimeout" -> proxy;
            case "afterPropertiesSet" -> null;
            case "equals" -> proxy == arguments[0];
            case "hashCode" -> System.identityHashCode(proxy);
            case "toString" -> "Compat at " + cluster.kafka().bootstrapServers();
            default -> invokeUnknown(proxy, method, arguments);
        };
    }

    private List<String> topicsToConsume(Object lastArgument) {
        if (lastArgument instanceof String name) {
            return List.of(name);
        }
        return lastArgument instanceof String[] names ? List.of(names) : List.copyOf(topics.names());
    }

    private static Object invokeUnknown(Object proxy, Method method, Object[] arguments) throws Throwable {
        if (method.isDefault()) {
            return InvocationHandler.invokeDefault(proxy, method, arguments);
        }
        throw new UnsupportedOperationException("compat-kafka lacks EmbeddedKafkaBroker." + method.getName() + ". Use TestKafka.");
    }
}
