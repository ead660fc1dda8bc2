package io.serviceregistry.cli.chaos;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The fault that is currently injected, if any. Thread-safe: a shutdown hook waits for an injection or a revert in progress. */
final class ActiveFault {
    private @Nullable Runnable revert;
    private boolean closed;

    /** Runs an injection, which returns the action that reverts it. Throws if the run was closed. */
    synchronized void inject(Supplier<Runnable> injection) throws InterruptedException {
        if (closed) {
            throw new InterruptedException("the run was closed");
        }
        revert = injection.get();
    }

    /** Reverts the fault. If that fails, the fault stays active for the next call, because Ctrl-C also kills a running docker command. */
    synchronized void revert() {
        if (revert != null) {
            revert.run();
            revert = null;
        }
    }

    /** Reverts the fault, and rejects further injections. */
    synchronized void close() {
        closed = true;
        revert();
    }
}
