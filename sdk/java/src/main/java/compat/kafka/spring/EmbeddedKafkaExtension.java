package compat.kafka.spring;

import compat.kafka.TestKafka;
import compat.kafka.internal.JupiterTests;
import java.util.Optional;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.BeforeTestExecutionCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;

/** The JUnit extension behind {@link EmbeddedKafka}. */
final class EmbeddedKafkaExtension
        implements ExecutionCondition, BeforeAllCallback, BeforeEachCallback, ParameterResolver, BeforeTestExecutionCallback,
                AfterTestExecutionCallback, AfterEachCallback, AfterAllCallback {
    private static final ExtensionContext.Namespace NAMESPACE = ExtensionContext.Namespace.create(EmbeddedKafkaExtension.class);

    /** Conditions run before the constructor and all callbacks, whatever the order of the annotations. */
    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        JupiterTests.markEmbedded(context);
        if (JupiterSpring.of(context).isEmpty()) {
            ClassCluster.of(context).ifPresent(EmbeddedCluster::setSystemProperties);
        }
        return ConditionEvaluationResult.enabled("@EmbeddedKafka disables no test");
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        JupiterTests.begin(context);
    }

    /** Another cluster may have set the properties since Spring cached this context. */
    @Override
    public void beforeEach(ExtensionContext context) {
        JupiterTests.begin(context);
        cluster(context).ifPresent(EmbeddedCluster::setSystemProperties);
    }

    /** JUnit refuses a parameter that two extensions claim. */
    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        BrokerProxy.refuseBrokerClass(type);
        boolean isOurs = BrokerProxy.isBroker(type) || type == TestKafka.class && JupiterTests.compatKafka(context).isEmpty();
        return isOurs && JupiterSpring.of(context).filter(spring -> spring.claims(parameter, context)).isEmpty();
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        EmbeddedCluster cluster = cluster(context).orElseThrow(() -> new ParameterResolutionException(
                "The Spring context has no cluster. Put @EmbeddedKafka on " + context.getRequiredTestClass().getName() + "."));
        return parameter.getParameter().getType() == TestKafka.class ? cluster.kafka() : cluster.broker().orElseThrow();
    }

    /** The test may close its context, so the cluster is looked up first. */
    @Override
    public void beforeTestExecution(ExtensionContext context) {
        cluster(context).ifPresent(cluster -> context.getStore(NAMESPACE).put(EmbeddedCluster.class, cluster));
    }

    /** By the time of afterEach, DirtiesContext may have closed the cluster. */
    @Override
    public void afterTestExecution(ExtensionContext context) {
        EmbeddedCluster cluster = context.getStore(NAMESPACE).get(EmbeddedCluster.class, EmbeddedCluster.class);
        if (cluster != null) {
            JupiterTests.finish(context, cluster.kafka());
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        JupiterTests.end(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        JupiterTests.end(context);
    }

    private static Optional<EmbeddedCluster> cluster(ExtensionContext context) {
        Optional<JupiterSpring> spring = JupiterSpring.of(context);
        return spring.isPresent() ? spring.get().cluster(context) : ClassCluster.of(context);
    }
}
