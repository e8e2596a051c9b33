package compat.kafka.spring;

import java.util.Optional;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.MergedContextConfiguration;

/** Gives a context its cluster. It is part of Spring's cache key, so classes with equal annotations can share a context. */
record ClusterCustomizer(EmbeddedKafka annotation) implements ContextCustomizer {
    private static final String CLUSTER_BEAN = EmbeddedCluster.class.getName();

    static Optional<EmbeddedCluster> clusterOf(ApplicationContext context) {
        if (context == null || !context.containsBean(CLUSTER_BEAN)) {
            return Optional.empty();
        }
        return Optional.of(context.getBean(CLUSTER_BEAN, EmbeddedCluster.class));
    }

    @Override
    public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
        // The levels of a context hierarchy are one application.
        EmbeddedCluster cluster = clusterOf(context.getParent())
                .filter(inherited -> inherited.annotation().equals(annotation))
                .orElseGet(() -> start(context));
        AddressOverrides overrides = new AddressOverrides(context.getEnvironment(), cluster);
        overrides.apply();

        // Later customizers, initializers and @PropertySource add more properties before the first bean exists.
        context.addBeanFactoryPostProcessor(beans -> overrides.apply());
        AfterRegistrars.run(context, () -> {
            overrides.apply();
            cluster.createRemainingTopics(context.getEnvironment()::resolvePlaceholders);
        });
        context.getBeanFactory().addBeanPostProcessor(new OtherBrokerWarnings(cluster));
    }

    private EmbeddedCluster start(ConfigurableApplicationContext context) {
        DefaultSingletonBeanRegistry beans = (DefaultSingletonBeanRegistry) context.getBeanFactory();
        EmbeddedCluster cluster = EmbeddedCluster.start(annotation, context.getEnvironment()::resolvePlaceholders);

        // Spring disposes in reverse order, so the cluster outlives the application's clients.
        beans.registerDisposableBean(CLUSTER_BEAN, cluster::close);
        beans.registerSingleton(CLUSTER_BEAN, cluster);
        beans.registerSingleton("compatKafka", cluster.kafka());
        cluster.broker().ifPresent(broker -> beans.registerSingleton("embeddedKafka", broker));
        return cluster;
    }
}
