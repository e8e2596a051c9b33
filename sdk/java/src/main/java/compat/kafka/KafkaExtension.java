package compat.kafka;

import compat.kafka.internal.JupiterTests;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;

/** The JUnit extension behind {@link CompatKafka}. */
final class KafkaExtension
        implements BeforeEachCallback, BeforeAllCallback, TestInstancePreConstructCallback, ParameterResolver, AfterEachCallback,
                AfterAllCallback {
    private static final ExtensionContext.Namespace NAMESPACE = ExtensionContext.Namespace.create(KafkaExtension.class);

    /** JUnit closes a stored CloseableResource before 5.13, and a stored AutoCloseable since then. */
    @SuppressWarnings("deprecation")
    private record Owned(TestKafka kafka) implements ExtensionContext.Store.CloseableResource, AutoCloseable {
        @Override
        public void close() {
            kafka.close();
        }
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        JupiterTests.begin(context);
        startIfShared(context);
    }

    /** With the lifecycle PER_CLASS, Spring starts its context before {@link #beforeAll}. */
    @Override
    public void preConstructTestInstance(TestInstanceFactoryContext factory, ExtensionContext context) {
        JupiterTests.begin(context);
        startIfShared(context);
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == TestKafka.class && JupiterTests.compatKafka(context).isPresent();
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        CompatKafka annotation = JupiterTests.compatKafka(context).orElseThrow();
        if (annotation.shared()) {
            return open(annotation);
        }
        ExtensionContext.Store store = context.getStore(NAMESPACE);
        Owned owned = store.get(keyOf(annotation), Owned.class);
        if (owned == null) {
            // The cluster keeps the names, so that they also hold on the test's other threads.
            KafkaOptions options = options(annotation).allow(JupiterTests.allowed(context).toArray(String[]::new));
            owned = new Owned(annotation.attach() ? open(annotation) : TestKafka.create(options));
            store.put(keyOf(annotation), owned);
        }
        return owned.kafka();
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        JupiterTests.begin(context);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        try {
            JupiterTests.compatKafka(context).ifPresent(annotation -> finish(context, annotation));
        } finally {
            JupiterTests.end(context);
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        JupiterTests.end(context);
    }

    private static void finish(ExtensionContext context, CompatKafka annotation) {
        Owned owned = context.getStore(NAMESPACE).get(keyOf(annotation), Owned.class);
        if (owned != null) {
            JupiterTests.finish(context, owned.kafka());
        } else if (annotation.shared()) {
            JupiterTests.finish(context, open(annotation));
        }
    }

    /** Annotations that differ only in findings and warnings mean the same cluster. */
    private static Object keyOf(CompatKafka annotation) {
        return List.of(options(annotation).json(), annotation.attach());
    }

    private static void startIfShared(ExtensionContext context) {
        JupiterTests.compatKafka(context).filter(CompatKafka::shared).ifPresent(KafkaExtension::open);
    }

    /** Returns a cluster that other tests may use too. */
    private static TestKafka open(CompatKafka annotation) {
        KafkaOptions options = options(annotation);
        if (!annotation.attach()) {
            return SharedCluster.get(options);
        }
        if (annotation.shared() || !options.json().equals(KafkaOptions.defaults().brokers(1).json())) {
            throw new CompatException("@CompatKafka(attach = true) takes no options for the cluster. Pass them to compat run.");
        }
        return TestKafka.attach();
    }

    private static KafkaOptions options(CompatKafka annotation) {
        KafkaOptions options = KafkaOptions.defaults().brokers(annotation.brokers());
        for (String topic : annotation.topics()) {
            options = options.topic(Topic.named(topic).partitions(annotation.partitions()));
        }
        for (String setting : annotation.settings()) {
            String[] parts = setting.split("=", 2);
            if (parts.length != 2) {
                throw new CompatException("A setting of @CompatKafka must be NAME=VALUE: " + setting);
            }
            options = options.setting(parts[0].strip(), parts[1].strip());
        }
        for (String path : annotation.seed()) {
            options = options.seed(Path.of(path));
        }
        if (!annotation.release().isEmpty()) {
            options = options.release(annotation.release());
        }
        return annotation.port() == 0 ? options : options.port(annotation.port());
    }
}
