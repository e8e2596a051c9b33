package org.springframework.test.context.junit.jupiter;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestInstancePostProcessor;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationContext;
import org.springframework.test.context.TestContextManager;

/** Connects JUnit to the real TestContextManager, because Spring 4.3 has no such extension. */
public class SpringExtension implements TestInstancePostProcessor, BeforeEachCallback, AfterEachCallback, AfterAllCallback,
        ParameterResolver {
    public static ApplicationContext getApplicationContext(ExtensionContext junit) {
        return manager(junit).getTestContext().getApplicationContext();
    }

    @Override
    public void postProcessTestInstance(Object instance, ExtensionContext junit) throws Exception {
        manager(junit).prepareTestInstance(instance);
    }

    @Override
    public void beforeEach(ExtensionContext junit) throws Exception {
        manager(junit).beforeTestMethod(junit.getRequiredTestInstance(), junit.getRequiredTestMethod());
    }

    @Override
    public void afterEach(ExtensionContext junit) throws Exception {
        manager(junit).afterTestMethod(junit.getRequiredTestInstance(), junit.getRequiredTestMethod(), null);
    }

    @Override
    public void afterAll(ExtensionContext junit) throws Exception {
        manager(junit).afterTestClass();
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext junit) {
        return parameter.isAnnotated(Autowired.class) || parameter.getDeclaringExecutable().isAnnotationPresent(Autowired.class);
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext junit) {
        return getApplicationContext(junit).getBean(parameter.getParameter().getType());
    }

    private static TestContextManager manager(ExtensionContext junit) {
        return junit.getRoot().getStore(ExtensionContext.Namespace.GLOBAL)
                .getOrComputeIfAbsent(junit.getRequiredTestClass(), TestContextManager::new, TestContextManager.class);
    }
}
