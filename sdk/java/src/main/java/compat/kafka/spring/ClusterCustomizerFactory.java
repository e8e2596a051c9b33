package compat.kafka.spring;

import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.util.ReflectionUtils;

/** Spring finds this class in META-INF/spring.factories, and calls it for every test class. */
final class ClusterCustomizerFactory implements ContextCustomizerFactory {
    private static final String ORIGINAL = "org.springframework.kafka.test.context.EmbeddedKafka";
    private static final List<String> INJECTING = List.of("Autowired", "Inject", "Resource");

    @Override
    public ContextCustomizer createContextCustomizer(Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
        EmbeddedKafka annotation = SpringAnnotations.find(testClass, EmbeddedKafka.class).orElse(null);
        if (annotation == null) {
            return new StartAddress();
        }
        Optional<Class<?>> original = OptionalClasses.find(ORIGINAL);
        if (original.flatMap(type -> SpringAnnotations.find(testClass, type.asSubclass(Annotation.class))).isPresent()) {
            throw new IllegalStateException(testClass.getName() + " has both " + EmbeddedKafka.class.getName() + " and " + ORIGINAL
                    + ". Also change the import in its base classes and composed annotations.");
        }
        ReflectionUtils.doWithFields(testClass, ClusterCustomizerFactory::checkInjection);
        return new ClusterCustomizer(annotation);
    }

    private static void checkInjection(Field field) {
        if (Arrays.stream(field.getAnnotations()).anyMatch(annotation -> INJECTING.contains(annotation.annotationType().getSimpleName()))) {
            BrokerProxy.refuseBrokerClass(field.getType());
        }
    }
}
