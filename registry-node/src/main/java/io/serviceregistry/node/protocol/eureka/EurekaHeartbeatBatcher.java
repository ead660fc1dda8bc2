package io.serviceregistry.node.protocol.eureka;

import com.linecorp.armeria.common.HttpStatus;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.lease.Lease;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Batches concurrent Eureka heartbeats, so that each node writes two log entries per second and not one per renewal tick. A heartbeat is
 * still acknowledged only after its commit. Eureka clients send heartbeats from a background thread, by default every 30 seconds, so the
 * delay is harmless.
 *
 * <p>A heartbeat is not delayed if it is the only one in progress, or if its lease could expire soon. Thread-safe and non-blocking.
 */
final class EurekaHeartbeatBatcher {
    static final Duration WINDOW = Duration.ofMillis(500);

    /** Minimum remaining lease time for a heartbeat to be delayed. It leaves time for many retries on other nodes. */
    static final Duration MIN_REMAINING = Duration.ofSeconds(30);

    /** Maximum heartbeats per batch. Bounds the memory of waiting requests; at this size, the log entry adds little to their cost. */
    static final int MAX_BATCH = 256;

    /** Decides whether the renewal of an instance's lease starts immediately or with a later batch. */
    interface RenewalPolicy {
        RenewalPolicy IMMEDIATE = (instance, renewal) -> renewal.get();

        CompletableFuture<HttpStatus> renew(Instance instance, Supplier<CompletableFuture<HttpStatus>> renewal);
    }

    /** A heartbeat in progress, whose lease renewal starts when {@code due} completes. */
    private record Heartbeat(CompletableFuture<Void> due, CompletableFuture<HttpStatus> result) {}

    private final Supplier<AuthorizedReadView> currentView;
    private final Map<InstanceKey, Heartbeat> inProgress = new HashMap<>();
    private CompletableFuture<Void> batch = CompletableFuture.completedFuture(null);
    private int batchSize;

    EurekaHeartbeatBatcher(Supplier<AuthorizedReadView> currentView) {
        this.currentView = currentView;
    }

    /** Returns the batching policy for one heartbeat. {@code afterWindow} must run a task after the {@link #WINDOW} has elapsed. */
    RenewalPolicy policyFor(InstanceKey key, Executor afterWindow) {
        return (instance, renewal) -> canWait(instance) ? add(key, afterWindow, renewal) : renewal.get();
    }

    /**
     * Starts the instance's delayed heartbeat, if any, and completes when it has finished. A cancellation must not overtake it: the
     * heartbeat would get 404, and the client would re-register while it shuts down.
     */
    CompletableFuture<Void> flush(InstanceKey key) {
        Heartbeat heartbeat;
        synchronized (this) {
            heartbeat = inProgress.get(key);
        }
        if (heartbeat == null) {
            return CompletableFuture.completedFuture(null);
        }
        heartbeat.due().complete(null);
        return heartbeat.result().handle((status, failure) -> null);
    }

    private boolean canWait(Instance instance) {
        AuthorizedReadView view = currentView.get();
        Lease lease = view.leaseOf(instance).orElse(null);
        return lease != null
                && !instance.expired()
                && view.ageMillis().isPresent()
                && view.remainingMillis(lease).orElse(Long.MAX_VALUE)
                                - view.ageMillis().getAsLong()
                        >= MIN_REMAINING.toMillis();
    }

    private CompletableFuture<HttpStatus> add(
            InstanceKey key, Executor afterWindow, Supplier<CompletableFuture<HttpStatus>> renewal) {
        Heartbeat heartbeat;
        boolean full;
        synchronized (this) {
            if (batch.isDone() && !inProgress.isEmpty()) {
                CompletableFuture<Void> next = new CompletableFuture<>();
                afterWindow.execute(() -> next.complete(null));
                batch = next;
                batchSize = 0;
            }
            full = ++batchSize >= MAX_BATCH;
            heartbeat = new Heartbeat(batch, new CompletableFuture<>());
            inProgress.put(key, heartbeat);
        }
        var unused = heartbeat.due().thenCompose(due -> renewal.get()).whenComplete((status, failure) -> {
            synchronized (this) {
                inProgress.remove(key, heartbeat);
            }
            if (failure == null) {
                heartbeat.result().complete(status);
            } else {
                heartbeat.result().completeExceptionally(failure);
            }
        });
        if (full) {
            heartbeat.due().complete(null);
        }
        return heartbeat.result();
    }
}
