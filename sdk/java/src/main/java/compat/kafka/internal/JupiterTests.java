package compat.kafka.internal;

import compat.kafka.CompatException;
import compat.kafka.CompatKafka;
import compat.kafka.TestKafka;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/** What both JUnit extensions do for a test. This class is not part of the API. */
public final class JupiterTests {
    private static final String STRICT = "compat.strict";

    private JupiterTests() {
    }

    /** Returns the annotation of the test method, or else that of the nearest class. */
    public static Optional<CompatKafka> compatKafka(ExtensionContext context) {
        return AnnotationSupport.findAnnotation(context.getElement(), CompatKafka.class)
                .or(() -> context.getParent().flatMap(JupiterTests::compatKafka));
    }

    /** Reports the test's warnings, and what the brokers saw if it failed. */
    public static void finish(ExtensionContext context, TestKafka kafka) {
        List<String> warnings = warnings(kafka);
        for (String warning : warnings) {
            context.publishReportEntry("compat.warning", warning);
            // Maven does not show report entries.
            Warnings.print(context.getRequiredTestClass().getName() + "." + context.getRequiredTestMethod().getName() + ": " + warning);
        }
        if (context.getExecutionException().isPresent()) {
            System.err.println(kafka.report());
        } else if (isStrict(context) && !warnings.isEmpty()) {
            throw new AssertionError(String.join("\n", warnings));
        }
    }

    private static List<String> warnings(TestKafka kafka) {
        try {
            return kafka.warnings();
        } catch (CompatException error) {
            return List.of("The cluster's warnings cannot be read. " + error.getMessage());
        }
    }

    private static boolean isStrict(ExtensionContext context) {
        String value = context.getConfigurationParameter(STRICT).orElse("false").strip();
        if (!value.matches("(?i)true|false")) {
            throw new IllegalArgumentException(STRICT + " must be true or false, and not " + value + ".");
        }
        return Boolean.parseBoolean(value) || compatKafka(context).filter(CompatKafka::strict).isPresent();
    }
}
