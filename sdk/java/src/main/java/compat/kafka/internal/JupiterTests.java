package compat.kafka.internal;

import compat.kafka.CompatException;
import compat.kafka.CompatKafka;
import compat.kafka.TestKafka;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/** What both JUnit extensions do for a test. This class is not part of the API. */
public final class JupiterTests {
    private static final String ALLOW = "compat.allow";
    private static final String WARNINGS_AS_ERRORS = "compat.warningsAsErrors";
    private static final String EMBEDDED = "embedded";
    private static final ExtensionContext.Namespace NAMESPACE = ExtensionContext.Namespace.create(JupiterTests.class);

    private JupiterTests() {
    }

    /** Notes that the class has a cluster without {@link CompatKafka}. */
    public static void markEmbedded(ExtensionContext context) {
        context.getStore(NAMESPACE).put(EMBEDDED, true);
    }

    /** Returns the annotation that selects the test's cluster: that of the method, or else that of the nearest class. */
    public static Optional<CompatKafka> compatKafka(ExtensionContext context) {
        List<CompatKafka> all = annotations(context);
        boolean isEmbedded = context.getStore(NAMESPACE).get(EMBEDDED) != null;
        return all.stream().filter(JupiterTests::selectsCluster).findFirst()
                .or(() -> isEmbedded ? Optional.empty() : all.stream().findFirst());
    }

    /** Returns the findings that the test and its classes allow. */
    public static List<String> allowed(ExtensionContext context) {
        Stream<String> annotated = annotations(context).stream().flatMap(annotation -> Stream.of(annotation.allow()));
        return Stream.concat(context.getConfigurationParameter(ALLOW).stream(), annotated).filter(name -> !name.isBlank()).toList();
    }

    /** Allows the findings of a test or class until {@link #end}. */
    public static void begin(ExtensionContext context) {
        AllowedFindings.set(String.join(",", allowed(context)));
    }

    /** Returns to the findings of the enclosing class. */
    public static void end(ExtensionContext context) {
        AllowedFindings.set(String.join(",", context.getParent().map(JupiterTests::allowed).orElse(List.of())));
    }

    /** Reports the test's missed faults and warnings, and what the brokers saw if it failed. */
    public static void finish(ExtensionContext context, TestKafka kafka) {
        List<String> warnings;
        boolean fails;
        try {
            warnings = kafka.warnings();
            fails = areWarningsErrors(context) && !warnings.isEmpty();
        } catch (AssertionError | CompatException error) {
            warnings = List.of(error.getMessage());
            fails = true;
        }
        for (String warning : warnings) {
            context.publishReportEntry("compat.warning", warning);
            // Maven does not show report entries.
            Warnings.print(context.getRequiredTestClass().getName() + "." + context.getRequiredTestMethod().getName() + ": " + warning);
        }
        if (context.getExecutionException().isPresent()) {
            System.err.println(kafka.report());
        } else if (fails) {
            throw new AssertionError(String.join("\n", warnings));
        }
    }

    /** Returns the annotations of the method and its classes, the nearest first. */
    private static List<CompatKafka> annotations(ExtensionContext context) {
        return Stream.iterate(context, Objects::nonNull, each -> each.getParent().orElse(null))
                .flatMap(each -> AnnotationSupport.findAnnotation(each.getElement(), CompatKafka.class).stream())
                .toList();
    }

    private static boolean selectsCluster(CompatKafka annotation) {
        boolean hasOptions = annotation.brokers() != 1 || annotation.port() != 0 || annotation.shared() || annotation.attach()
                || annotation.topics().length + annotation.settings().length + annotation.seed().length > 0
                || !annotation.release().isEmpty();
        return hasOptions || annotation.allow().length == 0 && !annotation.warningsAsErrors();
    }

    private static boolean areWarningsErrors(ExtensionContext context) {
        return isSet(context, WARNINGS_AS_ERRORS) || annotations(context).stream().anyMatch(CompatKafka::warningsAsErrors);
    }

    private static boolean isSet(ExtensionContext context, String parameter) {
        String value = context.getConfigurationParameter(parameter).orElse("false").strip();
        if (!value.matches("(?i)true|false")) {
            throw new IllegalArgumentException(parameter + " must be true or false, and not " + value + ".");
        }
        return Boolean.parseBoolean(value);
    }
}
