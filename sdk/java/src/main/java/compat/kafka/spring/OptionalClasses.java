package compat.kafka.spring;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Optional;

/** Calls libraries that the jar is not compiled against. */
final class OptionalClasses {
    private OptionalClasses() {
    }

    /** A reflective operation. */
    interface Access<T> {
        T run() throws ReflectiveOperationException;
    }

    static ClassLoader loader() {
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        return loader == null ? OptionalClasses.class.getClassLoader() : loader;
    }

    static Optional<Class<?>> find(String name) {
        try {
            return Optional.of(Class.forName(name, false, loader()));
        } catch (ClassNotFoundException absent) {
            return Optional.empty();
        }
    }

    static Method method(Class<?> type, String name, Class<?>... parameters) {
        return access(() -> type.getMethod(name, parameters));
    }

    static Object call(Method method, Object target, Object... arguments) {
        return access(() -> method.invoke(target, arguments));
    }

    /** Throws what the called code throws, as a direct call would. */
    static <T> T access(Access<T> access) {
        try {
            return access.run();
        } catch (InvocationTargetException wrapper) {
            if (wrapper.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            if (wrapper.getCause() instanceof Error cause) {
                throw cause;
            }
            throw new IllegalStateException(wrapper.getCause());
        } catch (ReflectiveOperationException error) {
            throw new IllegalStateException("compat-kafka does not support this version of Spring or Kafka's client: " + error, error);
        }
    }
}
