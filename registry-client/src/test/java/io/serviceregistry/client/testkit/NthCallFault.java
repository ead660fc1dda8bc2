package io.serviceregistry.client.testkit;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;

/**
 * Makes the n-th method call throw once, counted across all wrapped interfaces. If the fault was not {@link #wasInjected injected}, the code
 * under test made fewer calls.
 */
public final class NthCallFault {

    private final int failingCall;
    private int calls;
    private boolean armed;

    public NthCallFault(int failingCall) {
        this.failingCall = failingCall;
    }

    /** Starts counting calls. Calls made during construction are excluded, because their exceptions would reach the test. */
    public void arm() {
        armed = true;
    }

    /** Returns true once the selected call has thrown. */
    public boolean wasInjected() {
        return calls > failingCall;
    }

    /** Returns a proxy of an interface whose calls are counted and may throw. */
    public <P> P wrap(Class<P> type, P real) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, given) -> {
                    if (armed && calls++ == failingCall) {
                        throw new IllegalStateException("step " + failingCall + ", " + method.getName());
                    }
                    try {
                        return method.invoke(real, given);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }
}
