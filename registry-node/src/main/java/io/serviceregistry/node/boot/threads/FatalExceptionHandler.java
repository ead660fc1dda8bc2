package io.serviceregistry.node.boot.threads;

import io.serviceregistry.node.fault.FaultHandler;
import io.serviceregistry.node.fault.FaultKind;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports every uncaught exception as a fatal error, because a node that has lost a thread would still appear healthy. During shutdown the
 * exception is only logged, because a thread may then fail when another component has already stopped.
 */
public final class FatalExceptionHandler implements Thread.UncaughtExceptionHandler {
    private static final Logger LOG = LoggerFactory.getLogger(FatalExceptionHandler.class);

    private final FaultHandler faults;
    private volatile boolean shuttingDown;

    public FatalExceptionHandler(FaultHandler faults) {
        this.faults = faults;
    }

    /** Marks the node as shutting down. Later uncaught exceptions are only logged. */
    public void shuttingDown() {
        shuttingDown = true;
    }

    /** Ends a shutdown after which the process starts another node. Uncaught exceptions are fatal again. */
    public void restarting() {
        shuttingDown = false;
    }

    @Override
    public void uncaughtException(Thread thread, Throwable failure) {
        if (shuttingDown) {
            LOG.warn("Uncaught exception in thread {} during shutdown", thread.getName(), failure);
        } else {
            faults.onFault(FaultKind.BROKEN_INVARIANT, "uncaught exception in thread " + thread.getName(), failure);
        }
    }
}
