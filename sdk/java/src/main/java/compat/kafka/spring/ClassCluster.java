package compat.kafka.spring;

import java.lang.reflect.Field;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/** The cluster of a class without a Spring context. JUnit closes a CloseableResource before 5.13, and an AutoCloseable since then. */
@SuppressWarnings("deprecation")
final class ClassCluster implements ExtensionContext.Store.CloseableResource, AutoCloseable {
    private static final ExtensionContext.Namespace NAMESPACE = ExtensionContext.Namespace.create(ClassCluster.class);

    private final EmbeddedCluster cluster;
    private final ThreadLocal<Object> currentBroker;
    private final Object enclosingBroker;

    private ClassCluster(EmbeddedKafka annotation) {
        currentBroker = OptionalClasses.find("org.springframework.kafka.test.condition.EmbeddedKafkaCondition")
                .map(ClassCluster::brokerOfCondition)
                .orElseGet(ThreadLocal::new);
        enclosingBroker = currentBroker.get();
        cluster = EmbeddedCluster.start(annotation, UnaryOperator.identity());
        cluster.createRemainingTopics(UnaryOperator.identity());
        currentBroker.set(cluster.broker().orElse(null));
    }

    /** Starts the cluster at first use. A nested class uses that of its enclosing class, unless its annotation differs. */
    static Optional<EmbeddedCluster> of(ExtensionContext context) {
        Optional<EmbeddedKafka> annotation = context.getTestClass().flatMap(ClassCluster::annotation);
        if (annotation.isEmpty() || context.getTestMethod().isPresent()) {
            return context.getParent().flatMap(ClassCluster::of);
        }
        ExtensionContext.Store store = context.getStore(NAMESPACE);
        return Optional.of(store.getOrComputeIfAbsent(annotation.get(), ClassCluster::new, ClassCluster.class).cluster);
    }

    @Override
    public void close() {
        currentBroker.set(enclosingBroker);
        cluster.close();
    }

    private static Optional<EmbeddedKafka> annotation(Class<?> testClass) {
        if (OptionalClasses.find("org.springframework.core.annotation.AnnotatedElementUtils").isPresent()) {
            return SpringAnnotations.find(testClass, EmbeddedKafka.class);
        }
        return AnnotationSupport.findAnnotation(testClass, EmbeddedKafka.class);
    }

    /** Tests call the static EmbeddedKafkaCondition.getBroker(), which has no setter. */
    @SuppressWarnings("unchecked")
    private static ThreadLocal<Object> brokerOfCondition(Class<?> condition) {
        return (ThreadLocal<Object>) OptionalClasses.access(() -> {
            Field field = condition.getDeclaredField("BROKERS");
            field.setAccessible(true);
            return field.get(null);
        });
    }
}
