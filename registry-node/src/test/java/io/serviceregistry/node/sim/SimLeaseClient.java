package io.serviceregistry.node.sim;

import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.command.DeregisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.replication.WritePriority;
import java.util.TreeMap;

/**
 * A simulated client that registers an instance and renews its lease every TTL/3, failing over to another node after TTL/9. At random it
 * updates its metadata, pauses, or deregisters.
 */
final class SimLeaseClient {
    /** The leader needs 1.5 s to notice that a replica is lost, which the shortest TTLs would not survive. */
    static final long EXTRA_TTL_ON_REPLICAS_MILLIS = 3_000;

    private static final long[] TTLS = {1_500, 2_000, 3_000, 4_500};
    private static final long[] REMOVALS = {0, 1_000, 3_000};
    private static final long NO_LEASE = 0;

    private final SimCluster cluster;
    private final SimWorld world;
    private final SimConnection connection;
    private final SimInvariantChecker checker;
    private final InstanceSpec spec;
    private long leaseId;
    private long updates;
    private long generation;
    private long renewedNanos;

    SimLeaseClient(SimCluster cluster, SimClientCalls calls, int number) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.checker = cluster.checker();
        this.connection = new SimConnection(cluster, calls, "client-" + number);
        this.spec = InstanceSpec.builder(InstanceKey.of("default", "service-" + number % 3, "i-" + number))
                .weight(1)
                .ttlMillis(TTLS[world.below(TTLS.length)]
                        + (cluster.replicas().isEmpty() ? 0 : EXTRA_TTL_ON_REPLICAS_MILLIS))
                .removeAfterMillis(REMOVALS[world.below(REMOVALS.length)])
                .build();
    }

    /** Registers the instance unconditionally, replacing any previous lease. */
    void start() {
        if (cluster.isQuiet()) {
            return;
        }
        generation++;
        register(Condition.NONE, 0);
    }

    private void register(Condition condition, long previousLeaseId) {
        long ownGeneration = generation;
        connection.write(
                WritePriority.REGISTRATION,
                new RegisterInstance(spec, condition, previousLeaseId),
                result -> {
                    if (generation != ownGeneration) {
                        return;
                    }
                    if (result.outcome() instanceof CommandOutcome.Registered registered) {
                        updateWithLease(leaseId); // a stale process that still uses the old lease
                        leaseId = registered.leaseId();
                        checker.onRenewingStarted(leaseId, world.nowNanos());
                        renew(ownGeneration, world.nowNanos());
                        world.after(world.between(500, 3_000), () -> actRandomly(ownGeneration));
                    } else {
                        restart();
                    }
                },
                this::restart);
    }

    private void renew(long ownGeneration, long dueNanos) {
        if (generation != ownGeneration) {
            return;
        }
        long lease = leaseId;
        long startNanos = world.nowNanos();
        connection.call(
                spec.ttlMillis() * SimWorld.MILLI / 9,
                target -> {
                    checker.renewalReached(target, lease);
                    return target.renew(lease);
                },
                result -> {
                    checker.renewed(lease, result);
                    renewedNanos = Math.max(renewedNanos, startNanos);
                    if (generation == ownGeneration && result.outcome() instanceof CommandOutcome.Renewed renewed) {
                        if (renewed.unknown().contains(lease)) {
                            checker.onRenewingStopped(lease);
                            generation++;
                            register(Condition.PREVIOUS_LEASE, lease);
                        } else if (renewed.replaced().contains(lease)) {
                            restart();
                        } else {
                            long nextNanos = startNanos + spec.ttlMillis() * SimWorld.MILLI / 3;
                            world.after(nextNanos - world.nowNanos(), () -> renew(ownGeneration, nextNanos));
                        }
                    }
                },
                failure -> {
                    // Wait the full TTL/9 even after a fast failure, so that retries do not overload a struggling
                    // cluster.
                    long nextNanos = startNanos + spec.ttlMillis() * SimWorld.MILLI / 9;
                    world.after(Math.max(0, nextNanos - world.nowNanos()), () -> renew(ownGeneration, dueNanos));
                });
    }

    private void actRandomly(long ownGeneration) {
        if (generation != ownGeneration) {
            return;
        }
        world.after(world.between(500, 3_000), () -> actRandomly(ownGeneration));
        switch (world.below(8)) {
            case 0 -> {
                stop();
                world.after(pauseNanos(), this::resume);
            }
            case 1 -> {
                stop();
                connection.write(WritePriority.LEAVE, new DeregisterInstance(spec.key(), leaseId));
                world.after(world.between(500, 5_000), this::start);
            }
            default -> updateWithLease(leaseId);
        }
    }

    /** Updates the metadata of the instance, using the given lease. */
    private void updateWithLease(long lease) {
        if (lease == NO_LEASE) {
            return;
        }
        TreeMap<String, String> metadata = new TreeMap<>();
        metadata.put("value", String.valueOf(++updates));
        connection.write(
                WritePriority.REGISTRATION,
                new UpdateInstance(
                        spec.key(), lease, UpdateInstance.ANY, null, metadata, null, UpdateInstance.KEEP_WEIGHT));
    }

    /** Returns the length of a pause. It usually ends around the lease deadline, so that a renewal races with the expiry. */
    private long pauseNanos() {
        long expiryNanos = renewedNanos + spec.ttlMillis() * SimWorld.MILLI + world.between(-20, 150);
        return world.oneIn(3) || expiryNanos < world.nowNanos()
                ? world.between(500, 8_000)
                : expiryNanos - world.nowNanos();
    }

    /** Resumes after a pause, with the old lease, whether or not it has expired. */
    private void resume() {
        if (!cluster.isQuiet()) {
            generation++;
            renew(generation, world.nowNanos());
            long ownGeneration = generation;
            world.after(world.between(500, 3_000), () -> actRandomly(ownGeneration));
        }
    }

    private void stop() {
        generation++;
        checker.onRenewingStopped(leaseId);
    }

    private void restart() {
        stop();
        world.after(world.between(100, 1_000), this::start);
    }

    /** Stops renewing and updating for good. */
    void shutDown() {
        stop();
    }
}
