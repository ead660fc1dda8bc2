package io.serviceregistry.node.sim;

import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.command.DeregisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.replication.NotProposedException;
import io.serviceregistry.node.replication.WritePriority;
import java.time.Duration;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A simulated client that registers an instance and renews its lease every TTL/3, failing over to another node after TTL/9. At random it
 * updates its metadata, pauses, or deregisters.
 */
final class SimLeaseClient {
    private static final long[] TTLS = {1_500, 2_000, 3_000, 4_500};
    private static final long[] REMOVALS = {0, 1_000, 3_000};
    private static final int ATTEMPTS = 5;
    private static final long NO_LEASE = 0;

    private final SimCluster cluster;
    private final SimWorld world;
    private final SimClientCalls calls;
    private final SimInvariantChecker checker;
    private final InstanceSpec spec;
    private final String clientId;
    private SimNode node;
    private long sequence;
    private long lowestUnanswered = 1;
    private long leaseId;
    private long generation;
    private long renewedNanos;

    SimLeaseClient(SimCluster cluster, SimClientCalls calls, int number) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.calls = calls;
        this.checker = cluster.checker();
        this.clientId = "client-" + number;
        this.node = cluster.anyNode();
        this.spec = InstanceSpec.builder(InstanceKey.of("default", "service-" + number % 3, "i-" + number))
                .weight(1)
                .ttlMillis(TTLS[world.below(TTLS.length)])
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
        write(WritePriority.REGISTRATION, new RegisterInstance(spec, condition, previousLeaseId), result -> {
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
        });
    }

    private void renew(long ownGeneration, long dueNanos) {
        if (generation != ownGeneration) {
            return;
        }
        long lease = leaseId;
        long startNanos = world.nowNanos();
        calls.call(
                node,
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
                    node = calls.nextNode(node);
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
                write(WritePriority.LEAVE, new DeregisterInstance(spec.key(), leaseId), result -> {});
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
        metadata.put("value", clientId + '-' + sequence);
        write(
                WritePriority.REGISTRATION,
                new UpdateInstance(
                        spec.key(), lease, UpdateInstance.ANY, null, metadata, null, UpdateInstance.KEEP_WEIGHT),
                result -> {});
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

    private void write(WritePriority priority, Command command, Consumer<CommandResult> onResult) {
        Write write = new Write(priority, command, checker.newOperation(), onResult);
        attempt(write, new RequestId(clientId, ++sequence, lowestUnanswered, RequestId.ISSUED_UNKNOWN), ATTEMPTS);
    }

    /** Sends a request, and retries it on other nodes with the same request id until it gets a response or runs out of attempts. */
    private void attempt(Write write, RequestId request, int left) {
        // The submission id is passed as a far-future deadline, which only distinguishes this attempt from others of
        // the same request.
        long submission = checker.newSubmission(write.operation());
        LoggedCommand logged = new LoggedCommand(request, submission, write.command());
        long timeoutNanos = world.between(500, 7_000);
        calls.call(
                node,
                timeoutNanos + 200 * SimWorld.MILLI,
                target -> {
                    CompletableFuture<CommandResult> done =
                            target.writes().submit(write.priority(), logged, Duration.ofNanos(timeoutNanos));
                    var unused = done.whenComplete((result, failure) -> {
                        if (failure instanceof NotProposedException) {
                            checker.notProposed(submission);
                        }
                    });
                    return done;
                },
                result -> {
                    checker.acknowledged(request, result);
                    lowestUnanswered = Math.max(lowestUnanswered, request.sequence() + 1);
                    write.onResult().accept(result);
                },
                failure -> {
                    node = calls.nextNode(node);
                    if (left > 1 && !cluster.isQuiet()) {
                        attempt(write, cluster.bug().retryId(request, () -> ++sequence), left - 1);
                    } else if (write.command() instanceof RegisterInstance) {
                        restart();
                    }
                });
    }

    /** A client operation that must take effect at most once. */
    private record Write(WritePriority priority, Command command, long operation, Consumer<CommandResult> onResult) {}
}
