package compat.kafka.spring;

import compat.kafka.internal.SpringProperties;
import compat.kafka.internal.Warnings;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.aop.SpringProxy;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.util.ReflectionUtils;

/** Names the clients whose address no property replaces. It only warns, because a test may never use such a client. */
final class OtherBrokerWarnings implements BeanPostProcessor {
    private static final String PACKAGE = "org.springframework.kafka.core.";
    private static final String LOCAL_ADDRESS = "(?i)(\\w+://)?(localhost|127\\.0\\.0\\.1|0\\.0\\.0\\.0|\\[::1]):\\d+";
    /** Each type's method that returns its settings. */
    private static final Map<String, String> GETTERS = Map.of(
            PACKAGE + "DefaultKafkaProducerFactory", "getConfigurationProperties",
            PACKAGE + "DefaultKafkaConsumerFactory", "getConfigurationProperties",
            PACKAGE + "KafkaAdmin", "getConfigurationProperties",
            "org.springframework.kafka.config.KafkaStreamsConfiguration", "asProperties");

    private final List<Class<?>> clientTypes = GETTERS.keySet().stream()
            .flatMap(name -> OptionalClasses.find(name).stream())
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
        Set<Object> held = Collections.newSetFromMap(new IdentityHashMap<>());
        collect(bean, held);
        List<String> others = clientTypes.stream()
                .flatMap(type -> held.stream().filter(type::isInstance).flatMap(client -> addresses(type, client)))
                .filter(address -> !isOfCluster(address))
                .distinct()
                .toList();
        if (!others.isEmpty()) {
            Warnings.print("The bean " + name + " uses the brokers " + others + ", but @EmbeddedKafka is at "
                    + cluster.kafka().bootstrapServers() + ". Give it ${" + SpringProperties.EMBEDDED_BROKERS
                    + "}, name its property in bootstrapServersProperty, or remove Kafka's @ServiceConnection.");
        }
        return bean;
    }

    /** A template, a listener container or a service may hold a factory that is not a bean. Not all of them have a getter. */
    private static void collect(Object holder, Set<Object> held) {
        // A call of a proxy would create its lazy or scoped bean.
        if (holder == null || holder instanceof SpringProxy || !held.add(holder)) {
            return;
        }
        try {
            ReflectionUtils.doWithFields(holder.getClass(), field -> collect(field.get(holder), held), OtherBrokerWarnings::mayHoldClient);
        } catch (IllegalStateException | NoClassDefFoundError absentType) {
            // The fields cannot be listed if one has the type of an absent library.
        }
    }

    private static boolean mayHoldClient(Field field) {
        return field.getType().getName().startsWith(PACKAGE) && field.trySetAccessible();
    }

    private static Stream<String> addresses(Class<?> type, Object client) {
        Object value;
        try {
            Method getter = OptionalClasses.method(type, GETTERS.get(type.getName()));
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
