package io.serviceregistry.client.testkit;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;

/**
 * Makes the n-th method call throw once, counted across all wrapped interfaces. If the fault was not {@link #happened injected}, the code
 * under test made fewer calls.
 */
public final class Mishap {

    private final int at;
    private int steps;
    private boolean begun;

    public Mishap(int at) {
        this.at = at;
    }

    /** Starts counting calls. Calls made during construction are excluded, because their exceptions would reach the test. */
    public void begin() {
        begun = true;
    }

    /** Returns true once the selected call has thrown. */
    public boolean happened() {
        return steps > at;
    }

    /** Returns a proxy of an interface whose calls are counted and may throw. */
    public <P> P before(Class<P> port, P real) {
        return port.cast(Proxy.newProxyInstance(
                port.getClassLoader(), new Class<?>[] {port}, (proxy, method, given) -> {
                    if (begun && steps++ == at) {
                        throw new IllegalStateException("step " + at + ", " + method.getName());
                    }
                    try {
                        return method.invoke(real, given);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }
}
