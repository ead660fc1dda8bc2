package io.serviceregistry.cli.command;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;

/** SIGHUP, by which operators ask a daemon to reload, and at which Java ends. */
final class HangUp {
    private HangUp() {}

    /** Runs this instead of ending; but not at a terminal, where the signal means that the window is closed. */
    static void survive(Runnable instead) {
        if (Boolean.getBoolean("registryctl.error-tty")) {
            return;
        }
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
                            signal.getConstructor(String.class).newInstance("HUP"),
                            MethodHandleProxies.asInterfaceInstance(
                                    handler, MethodHandles.dropArguments(run, 0, signal)));
        } catch (ReflectiveOperationException ignored) {
            // This system has no such signal, or Java runs with -Xrs.
        }
    }
}
