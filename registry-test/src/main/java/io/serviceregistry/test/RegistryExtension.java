package io.serviceregistry.test;

import io.serviceregistry.node.boot.EmbeddedRegistry;
import java.lang.reflect.Modifier;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Starts a registry for a test class, and gives it to whoever has a parameter for it.
 *
 * <p>It ends when JUnit has called all extensions that want to do something after the class: Spring closes the application then.
 */
final class RegistryExtension implements BeforeAllCallback, ParameterResolver {

    private static final ConcurrentMap<Class<?>, EmbeddedRegistry> RUNNING = new ConcurrentHashMap<>();

    /** What closes it. Of this type, as JUnit 5.12, the one of Spring Boot 3, closes nothing else. */
    @SuppressWarnings("deprecation")
    private record Closing(Class<?> testClass, boolean borrowed) implements ExtensionContext.Store.CloseableResource {
        @Override
        public void close() {
            EmbeddedRegistry registry = RUNNING.remove(testClass);
            if (registry != null && !borrowed) {
                registry.close();
            }
        }
    }

    /** The one of a test class, and of those nested in it. Started by whoever asks first: Spring may do so before JUnit. */
    static EmbeddedRegistry registryOf(Class<?> testClass) {
        return RUNNING.computeIfAbsent(outermost(testClass), unused -> EmbeddedRegistry.start());
    }

    /** The class that a nested test is declared in. A static class within another is a test of its own. */
    static Class<?> outermost(Class<?> testClass) {
        Class<?> around = testClass.getEnclosingClass();
        return around == null || Modifier.isStatic(testClass.getModifiers()) ? testClass : outermost(around);
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        Class<?> testClass = outermost(context.getRequiredTestClass());
        context.getStore(Namespace.create(RegistryExtension.class))
                .getOrComputeIfAbsent(testClass, unused -> new Closing(testClass, borrow(testClass, context)));
        registryOf(testClass);
    }

    /** A nested test that is inherited runs within another class than it is declared in, and has the registry of that one. */
    private static boolean borrow(Class<?> declaring, ExtensionContext context) {
        return context.getParent()
                .flatMap(ExtensionContext::getTestClass)
                .map(around -> RUNNING.get(outermost(around)))
                .map(registry -> RUNNING.putIfAbsent(declaring, registry) == null)
                .orElse(false);
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == EmbeddedRegistry.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return registryOf(context.getRequiredTestClass());
    }
}
