package io.serviceregistry.bench.load;

import java.util.concurrent.ThreadFactory;

/** Factories of daemon threads, which do not prevent the JVM from exiting. */
public final class BackgroundThreads {
    private BackgroundThreads() {}

    /** Returns a factory of daemon threads with the given name. */
    public static ThreadFactory named(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }
}
