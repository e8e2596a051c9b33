package compat.kafka.spring;

import compat.kafka.internal.SpringProperties;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.MergedContextConfiguration;

/**
 * Remembers the broker address in the system properties when a context loads. Its environment shows later changes, but its beans
 * keep the old address. All instances are equal, so Spring shares the same contexts as without them.
 */
record StartAddress() implements ContextCustomizer {
    private static final Map<ApplicationContext, String> ADDRESSES = Collections.synchronizedMap(new WeakHashMap<>());

    static boolean differs(ApplicationContext context, String address) {
        return !address.equals(ADDRESSES.getOrDefault(context, address));
    }

    @Override
    public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
        ADDRESSES.put(context, System.getProperty(SpringProperties.SPRING_BROKERS, ""));
    }
}
