package compat.kafka.spring;

import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.weaving.LoadTimeWeaverAware;
import org.springframework.instrument.classloading.LoadTimeWeaver;

/**
 * Runs an action after every DynamicPropertyRegistrar, and before the application's ordinary beans exist.
 * Spring has no callback for that moment, but it creates the LoadTimeWeaverAware beans then.
 */
final class AfterRegistrars implements LoadTimeWeaverAware {
    AfterRegistrars(Runnable action) {
        action.run();
    }

    static void run(ConfigurableApplicationContext context, Runnable action) {
        RootBeanDefinition definition = new RootBeanDefinition(AfterRegistrars.class);
        definition.setRole(BeanDefinition.ROLE_INFRASTRUCTURE);
        // Ahead-of-time processing cannot generate code for the action. The customizer adds the bean again when the test runs.
        definition.setAttribute("aotProcessingIgnoreRegistration", true);
        definition.getConstructorArgumentValues().addIndexedArgumentValue(0, action);
        ((BeanDefinitionRegistry) context.getBeanFactory()).registerBeanDefinition(AfterRegistrars.class.getName(), definition);
    }

    @Override
    public void setLoadTimeWeaver(LoadTimeWeaver weaver) {
        // Nothing is woven.
    }
}
