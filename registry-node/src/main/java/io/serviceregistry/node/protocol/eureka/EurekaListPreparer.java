package io.serviceregistry.node.protocol.eureka;

import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.net.listener.ProtocolServer;
import io.serviceregistry.node.protocol.common.ApiErrors;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares the full list as soon as the node serves reads, and then regularly. Every client fetches that list when it starts, and on a busy
 * node, encoding all of it can take longer than a client waits.
 *
 * @param thread is shut down when the node stops
 * @param preparation normally {@link EurekaRoutes#prepareFullList}
 */
public record EurekaListPreparer(ScheduledExecutorService thread, Supplier<CompletableFuture<Void>> preparation)
        implements ProtocolServer {
    private static final Logger LOG = LoggerFactory.getLogger(EurekaListPreparer.class);

    /** Shorter than the time after which the cached parts of the list expire. */
    private static final Duration INTERVAL = Duration.ofSeconds(30);

    private static final Duration INTERVAL_WHILE_NOT_SERVING = Duration.ofSeconds(1);

    @Override
    public void start() {
        thread.execute(this::prepare);
    }

    @Override
    public void close(Duration timeout) {
        thread.shutdownNow();
    }

    private void prepare() {
        var unused = preparation
                .get()
                .thenApply(done -> INTERVAL)
                .exceptionally(this::delayAfter)
                .thenApply(delay -> thread.schedule(this::prepare, delay.toMillis(), TimeUnit.MILLISECONDS));
    }

    private Duration delayAfter(Throwable failure) {
        if (ApiErrors.cause(failure) instanceof NotServingException) {
            return INTERVAL_WHILE_NOT_SERVING;
        }
        if (!thread.isShutdown()) {
            LOG.warn("Failed to prepare the full Eureka list", failure);
        }
        return INTERVAL;
    }
}
