package io.serviceregistry.node.boot;

import io.serviceregistry.node.fault.FaultHandler;
import io.serviceregistry.node.fault.FaultKind;
import io.serviceregistry.node.fault.FaultReport;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops an embedded node after a fatal error, without exiting the JVM of the application. */
final class EmbeddedFaults implements FaultHandler {
    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedFaults.class);

    private final CompletableFuture<String> first = new CompletableFuture<>();

    @Override
    public void onFault(FaultKind kind, String what, @Nullable Throwable cause) {
        if (first.complete(FaultReport.line(what, cause))) {
            LOG.error("Stopping the embedded registry after a fatal error ({}): {}", kind, what, cause);
        }
    }

    /** Returns the description of the first fatal error, or empty if there was none. */
    Optional<String> first() {
        return Optional.ofNullable(first.getNow(null));
    }

    /** Runs {@code stop} after the first fatal error. Uses a new thread, because the shutdown may need the thread that failed. */
    void onFirst(Runnable stop) {
        var unused = first.thenRun(
                () -> NodeThreads.named("embedded-fault").newThread(stop).start());
    }
}
