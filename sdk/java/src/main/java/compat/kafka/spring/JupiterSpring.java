package compat.kafka.spring;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.commons.support.AnnotationSupport;
import org.springframework.context.ApplicationContext;

/** Spring's own JUnit extension, which exists since Spring 5. */
record JupiterSpring(Class<?> extension) {
    /** Returns nothing if the test runs without that extension. */
    static Optional<JupiterSpring> of(ExtensionContext context) {
        return OptionalClasses.find("org.springframework.test.context.junit.jupiter.SpringExtension")
                .map(JupiterSpring::new)
                .filter(spring -> spring.isRegistered(context));
    }

    /** Loads the test's context, unless Spring has cached it. */
    Optional<EmbeddedCluster> cluster(ExtensionContext context) {
        Method getter = OptionalClasses.method(extension, "getApplicationContext", ExtensionContext.class);
        return ClusterCustomizer.clusterOf((ApplicationContext) OptionalClasses.call(getter, null, context));
    }

    boolean claims(ParameterContext parameter, ExtensionContext context) {
        ParameterResolver resolver = (ParameterResolver) OptionalClasses.access(() -> extension.getConstructor().newInstance());
        return resolver.supportsParameter(parameter, context);
    }

    private boolean isRegistered(ExtensionContext context) {
        return context.getTestClass().stream().flatMap(JupiterSpring::extensions).anyMatch(extension::isAssignableFrom)
                || context.getParent().filter(this::isRegistered).isPresent();
    }

    private static Stream<Class<?>> extensions(Class<?> testClass) {
        return Stream.concat(
                AnnotationSupport.findRepeatableAnnotations(testClass, ExtendWith.class).stream()
                        .flatMap(with -> Arrays.stream(with.value())),
                AnnotationSupport.findAnnotatedFields(testClass, RegisterExtension.class).stream().map(Field::getType));
    }
}
