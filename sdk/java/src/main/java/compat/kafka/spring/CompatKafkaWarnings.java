package compat.kafka.spring;

import compat.kafka.CompatKafka;
import compat.kafka.internal.SpringProperties;
import compat.kafka.internal.Warnings;
import java.lang.ref.WeakReference;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.context.ApplicationContext;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.support.AbstractTestExecutionListener;

/** Warns where {@link CompatKafka} misleads under Spring. Spring creates one for every test class, through META-INF/spring.factories. */
final class CompatKafkaWarnings extends AbstractTestExecutionListener {
    private static WeakReference<ApplicationContext> firstSharingContext;

    private final Set<String> printed = ConcurrentHashMap.newKeySet();

    @Override
    public void beforeTestMethod(TestContext test) {
        problem(test).filter(printed::add).ifPresent(problem -> Warnings.print(test.getTestClass().getName() + ": " + problem
                + " Use @" + EmbeddedKafka.class.getName() + ", which gives each context its own cluster."));
    }

    private static Optional<String> problem(TestContext test) {
        CompatKafka onMethod = AnnotatedElementUtils.findMergedAnnotation(test.getTestMethod(), CompatKafka.class);
        Optional<CompatKafka> onClass = SpringAnnotations.find(test.getTestClass(), CompatKafka.class);
        boolean classShares = onClass.filter(CompatKafka::shared).isPresent();
        if (onMethod != null && !onMethod.attach() && !(onMethod.shared() && classShares)) {
            return Optional.of("The application ignores the cluster of @CompatKafka on the method " + test.getTestMethod().getName() + ".");
        }
        if (classShares) {
            return sharingProblem(test.getApplicationContext());
        }
        return onClass.filter(annotation -> !annotation.attach())
                .map(annotation -> "The application uses its configured broker, and not the cluster of @CompatKafka.");
    }

    private static synchronized Optional<String> sharingProblem(ApplicationContext context) {
        String shared = System.getProperty(SpringProperties.COMPAT_BROKERS);
        for (String name : SpringProperties.BROKERS) {
            String value = context.getEnvironment().resolvePlaceholders("${" + name + "}");
            if (!value.equals(shared)) {
                return Optional.of(name + " is " + value + ", but the cluster of @CompatKafka is at " + shared + ".");
            }
        }
        if (StartAddress.differs(context, shared)) {
            return Optional.of("The context was loaded before the cluster of @CompatKafka, so the application uses another broker.");
        }
        if (firstSharingContext == null) {
            firstSharingContext = new WeakReference<>(context);
        }
        if (firstSharingContext.refersTo(context)) {
            return Optional.empty();
        }
        return Optional.of("A second context uses the shared cluster of @CompatKafka. "
                + "The records of the first one remain, and its listeners may answer for this one.");
    }
}
