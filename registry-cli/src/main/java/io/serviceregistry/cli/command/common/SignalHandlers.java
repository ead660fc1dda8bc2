package io.serviceregistry.cli.command.common;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;

/** Installs handlers for signals that would otherwise terminate the JVM. */
public final class SignalHandlers {
    private SignalHandlers() {}

    /**
     * Runs the action on SIGHUP, which operators send to make a daemon reload. Installs no handler if the process runs in a terminal, where
     * SIGHUP means that the terminal was closed.
     */
    public static void handleHangUp(Runnable action) {
        if (!Boolean.getBoolean("registryctl.error-tty")) {
            handle("HUP", action);
        }
    }

    /** Runs the action when the process receives the signal. The name has no SIG prefix. */
    public static void handle(String name, Runnable action) {
        try {
            // sun.misc.Signal is the only way to handle a signal. It is called by reflection, because javac's warning
            // about it cannot be suppressed.
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            MethodHandle run = MethodHandles.publicLookup()
                    .findVirtual(Runnable.class, "run", MethodType.methodType(void.class))
                    .bindTo(action);
            signal.getMethod("handle", signal, handler)
                    .invoke(
                            null,
                            signal.getConstructor(String.class).newInstance(name),
                            MethodHandleProxies.asInterfaceInstance(
                                    handler, MethodHandles.dropArguments(run, 0, signal)));
        } catch (ReflectiveOperationException ignored) {
            // The platform does not have this signal, or the JVM runs with -Xrs.
        }
    }
}
