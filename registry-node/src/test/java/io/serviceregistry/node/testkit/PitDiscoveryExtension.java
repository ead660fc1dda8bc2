package io.serviceregistry.node.testkit;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.DynamicTestInvocationContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;
import org.opentest4j.TestAbortedException;

/**
 * Shortens the start of the JVMs in which PIT tests mutations. Only the Maven profile {@code mutation} enables it.
 *
 * <p>PIT starts a JVM for each mutated class, and another after each timeout. Its JUnit plugin lists the tests there by running every test
 * class that reaches the mutated class, and ignores the results. This extension aborts those tests before they create their fixtures. An
 * aborted test is still listed, and runs in full against the mutations.
 *
 * <p>The first test of each class does run, so that the classes that it uses are initialized with unmutated code. Other classes are
 * initialized under a mutation. If that fails, so do their later tests in this JVM, and PIT counts those mutations as detected.
 */
public final class PitDiscoveryExtension implements TestInstancePreConstructCallback, InvocationInterceptor {
    private final Set<Class<?>> startedClasses = new HashSet<>();

    @Override
    public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
        return ExtensionContextScope.TEST_METHOD;
    }

    @Override
    public void preConstructTestInstance(TestInstanceFactoryContext instance, ExtensionContext context) {
        // A test factory has to run, or its tests are not listed.
        boolean singleTest = context.getTestMethod()
                .filter(method -> !method.isAnnotationPresent(TestFactory.class))
                .isPresent();
        // A nested test constructs its enclosing classes first.
        boolean outermost = instance.getOuterInstance().isEmpty();
        if (singleTest && outermost && isListingTests() && !startedClasses.add(context.getRequiredTestClass())) {
            throw new TestAbortedException("PIT only lists this test");
        }
    }

    @Override
    public void interceptDynamicTest(
            Invocation<Void> invocation, DynamicTestInvocationContext test, ExtensionContext context) throws Throwable {
        if (isListingTests()) {
            invocation.skip();
        } else {
            invocation.proceed();
        }
    }

    /** Returns false while PIT measures coverage or tests a mutation. */
    private static boolean isListingTests() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().endsWith(".MutationTestMinion")
                        && frame.getMethodName().equals("findTestsForTestClasses")));
    }
}
