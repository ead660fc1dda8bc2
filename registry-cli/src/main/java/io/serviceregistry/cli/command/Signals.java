package io.serviceregistry.cli.command;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;

/** Handlers for signals that would otherwise end the JVM. */
final class Signals {
    private Signals() {}

    /** Runs this on SIGHUP, by which operators ask a daemon to reload; but not at a terminal, where it means that the window is closed. */
    static void surviveHangUp(Runnable instead) {
        if (!Boolean.getBoolean("registryctl.error-tty")) {
            handle("HUP", instead);
        }
    }

    /** Runs this on the signal, which is named without SIG. */
    static void handle(String name, Runnable instead) {
        try {
            // Java has no other way to a signal. By reflection, as javac's warning of it cannot be suppressed.
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            MethodHandle run = MethodHandles.publicLookup()
                    .findVirtual(Runnable.class, "run", MethodType.methodType(void.class))
                    .bindTo(instead);
            signal.getMethod("handle", signal, handler)
                    .invoke(
                            null,
                            signal.getConstructor(String.class).newInstance(name),
                            MethodHandleProxies.asInterfaceInstance(
                                    handler, MethodHandles.dropArguments(run, 0, signal)));
        } catch (ReflectiveOperationException ignored) {
            // This system has no such signal, or Java runs with -Xrs.
        }
    }
}
