package compat.kafka.spring;

import compat.kafka.internal.SpringProperties;
import compat.kafka.internal.Warnings;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.BeanPostProcessor;

/** Names the clients whose address no property replaces. It only warns, because a test may never use such a client. */
final class OtherBrokerWarnings implements BeanPostProcessor {
    private static final String LOCAL_ADDRESS = "(?i)(\\w+://)?(localhost|127\\.0\\.0\\.1|0\\.0\\.0\\.0|\\[::1]):\\d+";

    private final List<Class<?>> clientTypes = Stream.of("DefaultKafkaProducerFactory", "DefaultKafkaConsumerFactory", "KafkaAdmin")
            .flatMap(name -> OptionalClasses.find("org.springframework.kafka.core." + name).stream())
            .toList();
    private final EmbeddedCluster cluster;

    OtherBrokerWarnings(EmbeddedCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        return bean;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        List<String> others = clientTypes.stream()
                .filter(type -> type.isInstance(bean))
                .flatMap(type -> addresses(type, bean))
                .filter(address -> !isOfCluster(address))
                .toList();
        if (!others.isEmpty()) {
            Warnings.print("The bean " + name + " uses the brokers " + others + ", but @EmbeddedKafka is at "
                    + cluster.kafka().bootstrapServers() + ". Give it ${" + SpringProperties.EMBEDDED_BROKERS
                    + "}, name its property in bootstrapServersProperty, or remove Kafka's @ServiceConnection.");
        }
        return bean;
    }

    private static Stream<String> addresses(Class<?> type, Object client) {
        Object value;
        try {
            Method getter = OptionalClasses.method(type, "getConfigurationProperties");
            value = ((Map<?, ?>) OptionalClasses.call(getter, client)).get("bootstrap.servers");
        } catch (RuntimeException notReady) {
            // The getter calls the application's supplier of addresses, which may work only later.
            return Stream.empty();
        }
        Stream<?> items = value instanceof Collection<?> list ? list.stream() : Stream.ofNullable(value);
        return items.flatMap(item -> Stream.of(String.valueOf(item).split(","))).map(String::strip);
    }

    private boolean isOfCluster(String address) {
        return List.of(cluster.kafka().bootstrapServers().split(",")).contains(address)
                || address.matches(LOCAL_ADDRESS) && cluster.ports().anyMatch(port -> address.endsWith(":" + port));
    }
}
