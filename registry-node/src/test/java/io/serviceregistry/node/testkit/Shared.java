package io.serviceregistry.node.testkit;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Marks a parameter of a test constructor or {@code @BeforeAll} method as a fixture shared by all test classes. The fixture is created on
 * first use with its no-argument constructor, and closed after the last test.
 */
@Target(ElementType.PARAMETER)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(Shared.Resolver.class)
public @interface Shared {

    /** A shared fixture that tests may disturb. */
    interface Restorable {
        /** Undoes the faults and settings of a test. Called after each test that has received the fixture. */
        void restore() throws Exception;
    }

    /** Resolves a shared fixture parameter, creating the fixture on first use. */
    final class Resolver implements ParameterResolver, AfterEachCallback {
        private final Set<Restorable> restorable = ConcurrentHashMap.newKeySet();

        @Override
        public void afterEach(ExtensionContext context) throws Exception {
            for (Restorable fixture : restorable) {
                fixture.restore();
            }
        }

        @Override
        public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
            return parameter.isAnnotated(Shared.class);
        }

        @Override
        public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
            // Not the root store: with more than one fork, Surefire executes each class separately, with a new root
            // context.
            Object fixture = context.getStore(
                            ExtensionContext.StoreScope.LAUNCHER_SESSION, ExtensionContext.Namespace.GLOBAL)
                    .getOrComputeIfAbsent(parameter.getParameter().getType());
            if (fixture instanceof Restorable disturbed) {
                restorable.add(disturbed);
            }
            return fixture;
        }
    }
}
