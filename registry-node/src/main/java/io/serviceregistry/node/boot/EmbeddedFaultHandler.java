package io.serviceregistry.node.boot;

import io.serviceregistry.node.boot.threads.NodeThreads;
import io.serviceregistry.node.fault.FaultHandler;
import io.serviceregistry.node.fault.FaultKind;
import io.serviceregistry.node.fault.FaultMessage;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops an embedded node after a fatal error, without exiting the JVM of the application. */
final class EmbeddedFaultHandler implements FaultHandler {
    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedFaultHandler.class);

    private final CompletableFuture<String> firstFault = new CompletableFuture<>();

    @Override
    public void onFault(FaultKind kind, String message, @Nullable Throwable cause) {
        if (firstFault.complete(FaultMessage.format(message, cause))) {
            LOG.error("Stopping the embedded registry after a fatal error ({}): {}", kind, message, cause);
        }
    }

    /** Returns the description of the first fatal error, or empty if there was none. */
    Optional<String> firstFault() {
        return Optional.ofNullable(firstFault.getNow(null));
    }

    /** Runs {@code stop} after the first fatal error. Uses a new thread, because the shutdown may need the thread that failed. */
    void onFirstFault(Runnable stop) {
        var unused = firstFault.thenRun(
                () -> NodeThreads.named("embedded-fault").newThread(stop).start());
    }
}
