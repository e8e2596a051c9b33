package compat.kafka.spring;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Optional;
import org.springframework.core.annotation.AnnotatedElementUtils;

/** Finds a test's annotation by Spring's rules, which merge the attributes of composed annotations. It needs spring-core. */
final class SpringAnnotations {
    /** This search follows NestedTestConfiguration. It exists since Spring 5.3. */
    private static final Optional<Method> TEST_SEARCH = OptionalClasses.find("org.springframework.test.context.TestContextAnnotationUtils")
            .map(type -> OptionalClasses.method(type, "findMergedAnnotation", Class.class, Class.class));

    private SpringAnnotations() {
    }

    static <A extends Annotation> Optional<A> find(Class<?> testClass, Class<A> type) {
        if (TEST_SEARCH.isPresent()) {
            return Optional.ofNullable(type.cast(OptionalClasses.call(TEST_SEARCH.get(), null, testClass, type)));
        }
        A found = AnnotatedElementUtils.findMergedAnnotation(testClass, type);
        boolean isInner = testClass.isMemberClass() && !Modifier.isStatic(testClass.getModifiers());
        return found == null && isInner ? find(testClass.getEnclosingClass(), type) : Optional.ofNullable(found);
    }
}
