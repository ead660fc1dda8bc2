package io.serviceregistry.client.internal.lease;

import java.lang.Thread.UncaughtExceptionHandler;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Determines whether the JVM is exiting because of a crash. Thread-safe.
 *
 * <p>The JVM passes neither the cause nor the exit code to a shutdown hook, but the stack of the thread that runs the hooks shows what
 * started the shutdown. It is a crash if the last thread has ended after {@code main} threw, or if a handler of an uncaught exception has
 * called {@code System.exit}. A signal is never a crash, even if {@code main} threw earlier and other threads kept serving. Nor is any
 * other call of {@code System.exit}, because its argument may be 0.
 *
 * <p>A reason names only the type of an exception, because its message may contain secrets.
 */
public final class JvmExitCause {
    private static final String SHUTDOWN = "java.lang.Shutdown.";

    private static volatile @Nullable MainFailure mainFailure;
    private static volatile @Nullable Departure cause;
    private static @Nullable MainHandler handler; // guarded by the class
    private static int observers; // guarded by the class

    private record MainFailure(Thread thread, Departure crash) {}

    /** Records the exception of the main thread, and passes it on. */
    private record MainHandler(Thread main, UncaughtExceptionHandler next) implements UncaughtExceptionHandler {
        @Override
        public void uncaughtException(Thread thread, Throwable failure) {
            try {
                mainFailure =
                        new MainFailure(thread, uncaught(failure.getClass().getName(), thread));
            } finally {
                next.uncaughtException(thread, failure);
            }
        }
    }

    private JvmExitCause() {}

    /** Starts to observe the main thread. Each call must be followed by one of {@link #stopObserving}. */
    public static synchronized void startObserving() {
        if (observers++ > 0) {
            return;
        }
        try {
            Thread main = findMainThread();
            UncaughtExceptionHandler next = main == null ? null : main.getUncaughtExceptionHandler();
            if (main != null && next != null) {
                handler = new MainHandler(main, next);
                main.setUncaughtExceptionHandler(handler);
            }
        } catch (SecurityException e) {
            handler = null; // an exception of main then looks like its return
        }
    }

    /** Restores the main thread's handler after the last observer, so that it retains no class loader of an undeployed application. */
    public static synchronized void stopObserving() {
        MainHandler installed = handler;
        if (--observers == 0 && installed != null) {
            handler = null;
            if (installed.equals(installed.main().getUncaughtExceptionHandler())) {
                installed.main().setUncaughtExceptionHandler(installed.next());
            }
        }
    }

    /** Returns what a registration reports if the current thread closes it now. Cheap unless the JVM is exiting. */
    static Departure current() {
        if (!isExiting()) {
            MainFailure failure = mainFailure;
            // The application's own handler may close the registration.
            return failure != null && failure.thread().equals(Thread.currentThread())
                    ? failure.crash()
                    : Departure.PLANNED;
        }
        Departure known = cause;
        if (known == null) {
            known = inspectShutdown();
            cause = known;
        }
        return known;
    }

    /** Returns true once the JVM has begun to run its shutdown hooks. */
    public static boolean isExiting() {
        try {
            Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
            return false;
        } catch (IllegalStateException e) {
            return true;
        } catch (SecurityException e) {
            return false;
        }
    }

    private static Departure inspectShutdown() {
        for (Map.Entry<Thread, StackTraceElement[]> thread :
                Thread.getAllStackTraces().entrySet()) {
            List<String> methods = Arrays.stream(thread.getValue())
                    .map(frame -> frame.getClassName() + '.' + frame.getMethodName())
                    .toList();
            if (methods.contains(SHUTDOWN + "runHooks")) {
                return startedBy(thread.getKey(), methods);
            }
        }
        return Departure.PLANNED; // a virtual thread has called System.exit
    }

    private static Departure startedBy(Thread thread, List<String> methods) {
        MainFailure failure = mainFailure;
        if (methods.contains(SHUTDOWN + "shutdown")) { // the last thread has ended
            return failure == null ? Departure.PLANNED : failure.crash();
        }
        if (methods.contains("java.lang.Thread.dispatchUncaughtException")) {
            return failure != null && failure.thread().equals(thread) ? failure.crash() : uncaught("exception", thread);
        }
        int caller = methods.indexOf("java.lang.System.exit") + 1;
        return caller > 0 && caller < methods.size()
                ? new Departure("System.exit in " + methods.get(caller), false)
                : Departure.PLANNED;
    }

    private static Departure uncaught(String type, Thread thread) {
        return Departure.crash("uncaught " + type + " in thread " + thread.getName());
    }

    private static @Nullable Thread findMainThread() {
        ThreadGroup root = Thread.currentThread().getThreadGroup();
        while (root.getParent() != null) {
            root = root.getParent();
        }
        Thread[] threads = new Thread[2 * root.activeCount() + 1];
        return Arrays.stream(threads, 0, root.enumerate(threads))
                .filter(thread -> thread.getName().equals("main"))
                .findFirst()
                .orElse(null);
    }
}
