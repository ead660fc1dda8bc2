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
 * A JUnit extension that starts a registry for a test class and injects it into parameters of type {@code EmbeddedRegistry}.
 *
 * <p>The registry stops after all after-all callbacks have run, because Spring closes the application in one of them.
 */
final class RegistryExtension implements BeforeAllCallback, ParameterResolver {

    private static final ConcurrentMap<Class<?>, EmbeddedRegistry> RUNNING = new ConcurrentHashMap<>();

    /** Stops the registry. Implements the deprecated interface because JUnit 5.12, which Spring Boot 3 uses, closes no other type. */
    @SuppressWarnings("deprecation")
    private record Cleanup(Class<?> testClass, boolean borrowed) implements ExtensionContext.Store.CloseableResource {
        @Override
        public void close() {
            EmbeddedRegistry registry = RUNNING.remove(testClass);
            if (registry != null && !borrowed) {
                registry.close();
            }
        }
    }

    /** Returns the registry of a test class and its nested classes. Starts it on first use, which may be by Spring before JUnit. */
    static EmbeddedRegistry registryOf(Class<?> testClass) {
        return RUNNING.computeIfAbsent(outermost(testClass), unused -> EmbeddedRegistry.start());
    }

    /** Returns the outermost class of a nested test. A static nested class counts as a separate test class. */
    static Class<?> outermost(Class<?> testClass) {
        Class<?> enclosing = testClass.getEnclosingClass();
        return enclosing == null || Modifier.isStatic(testClass.getModifiers()) ? testClass : outermost(enclosing);
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        Class<?> testClass = outermost(context.getRequiredTestClass());
        context.getStore(Namespace.create(RegistryExtension.class))
                .getOrComputeIfAbsent(testClass, unused -> new Cleanup(testClass, borrow(testClass, context)));
        registryOf(testClass);
    }

    /** Makes an inherited nested test share the registry of the class in which it runs. Returns true if a registry is now shared. */
    private static boolean borrow(Class<?> declaring, ExtensionContext context) {
        return context.getParent()
                .flatMap(ExtensionContext::getTestClass)
                .map(enclosing -> RUNNING.get(outermost(enclosing)))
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
