package io.serviceregistry.client.internal.member;

import io.serviceregistry.client.internal.call.NodeSelector;
import io.serviceregistry.client.internal.call.NodeTransport;
import io.serviceregistry.client.internal.concurrent.SerialScheduler;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.StatusRequest;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Moves a client that has failed over back to the first node of its ring, once that node is ready. Each client's ring has a random order,
 * so the clients spread evenly again after restarts, and over new members, without knowing the load of the nodes.
 *
 * <p>Runs on the scheduler's thread and never blocks.
 */
public final class NodeRebalancer {
    /** Checks are one to two such intervals apart, so that a node gets its clients back gradually. */
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(45);

    /** A node that needs longer to connect and respond is too busy for more clients. */
    private static final long STATUS_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final NodeSelector selector;
    private final NodeTransport transport;
    private final SerialScheduler scheduler;
    private final RandomGenerator random;
    private final Consumer<String> moveRenewals;
    private final AtomicBoolean started = new AtomicBoolean();
    private volatile boolean stopped;

    public NodeRebalancer(
            NodeSelector selector,
            NodeTransport transport,
            SerialScheduler scheduler,
            RandomGenerator random,
            Consumer<String> moveRenewals) {
        this.selector = selector;
        this.transport = transport;
        this.scheduler = scheduler;
        this.random = random;
        this.moveRenewals = moveRenewals;
    }

    /** Starts the periodic checks, unless they have been started. Thread-safe. */
    public void start() {
        if (started.compareAndSet(false, true)) {
            scheduleCheck();
        }
    }

    /** Stops the checks. Thread-safe. */
    public void stop() {
        stopped = true;
    }

    private void scheduleCheck() {
        Optional<String> before = preferredNode();
        scheduler.schedule(INTERVAL_NANOS + random.nextLong(INTERVAL_NANOS), () -> {
            if (stopped) {
                return;
            }
            scheduleCheck();
            String first = selector.ring().get(0);
            // A client that has just failed over stays, because the cluster may still be recovering.
            if (before.isPresent()
                    && before.equals(preferredNode())
                    && !before.get().equals(first)) {
                moveIfReady(first);
            }
        });
    }

    private Optional<String> preferredNode() {
        return selector.preference().map(NodeSelector.Preference::node);
    }

    private void moveIfReady(String node) {
        var unused = transport
                .send(
                        node,
                        AdminServiceGrpc.getStatusMethod(),
                        StatusRequest.getDefaultInstance(),
                        STATUS_TIMEOUT_NANOS)
                .thenAccept(status -> scheduler.execute(() -> {
                    if (status.getReady() && selector.isOfCurrentCluster(status.getHeader())) {
                        selector.markHealthy(node);
                        selector.prefer(node);
                        moveRenewals.accept(node);
                    }
                }));
    }
}
