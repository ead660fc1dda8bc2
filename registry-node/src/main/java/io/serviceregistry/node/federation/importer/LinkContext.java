package io.serviceregistry.node.federation.importer;

import io.serviceregistry.node.mirror.RemotePosition;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * The settings and services that all links of a node share.
 *
 * @param localBootstrapId supplies the bootstrap id of the local cluster
 * @param tls the source of the node's own certificate. Its trusted CAs are never used for a remote
 * @param thread the single thread that runs all links; it never blocks
 * @param random used only on {@code thread}
 */
public record LinkContext(
        String localClusterId,
        LongSupplier localBootstrapId,
        Duration staleAfter,
        NodeTls tls,
        ScheduledExecutorService thread,
        Clock clock,
        RandomGenerator random) {
    private static final Duration MAX_READ_INTERVAL = Duration.ofSeconds(5);

    /** Returns the interval of the linearizable reads that determine the age of a mirror. */
    long readIntervalNanos() {
        return Math.min(MAX_READ_INTERVAL.toNanos(), staleAfter.toNanos() / 3);
    }

    boolean isLocalCluster(RemotePosition remote) {
        return remote.clusterId().equals(localClusterId) && remote.bootstrapId() == localBootstrapId.getAsLong();
    }

    /** Runs a task on the thread of the links, unless the node has stopped. */
    void execute(Runnable task) {
        var unused = schedule(task, 0);
    }

    /** Like {@link #execute}, after a delay. */
    Future<?> schedule(Runnable task, long delayNanos) {
        try {
            return thread.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.completedFuture(null);
        }
    }
}
