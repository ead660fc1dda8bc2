package io.serviceregistry.node.sim;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.DeregisterInstance;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.Outcome;
import io.serviceregistry.node.core.command.RegisterInstance;
import io.serviceregistry.node.core.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.command.Result;
import io.serviceregistry.node.core.command.UpdateInstance;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.replication.Lane;
import io.serviceregistry.node.replication.NotProposedException;
import java.time.Duration;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A simulated client that registers an instance and renews its lease every TTL/3, failing over to another node after TTL/9. At random it
 * updates its metadata, pauses, or deregisters.
 */
final class SimHolder {
    private static final long[] TTLS = {1_500, 2_000, 3_000, 4_500};
    private static final long[] REMOVALS = {0, 1_000, 3_000};
    private static final int ATTEMPTS = 5;
    private static final long NO_LEASE = 0;

    private final SimCluster cluster;
    private final SimWorld world;
    private final SimClientCalls calls;
    private final SimWitness witness;
    private final InstanceSpec spec;
    private final String clientId;
    private SimNode node;
    private long sequence;
    private long lowestUnanswered = 1;
    private long leaseId;
    private long life;
    private long renewedNanos;

    SimHolder(SimCluster cluster, SimClientCalls calls, int number) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.calls = calls;
        this.witness = cluster.witness();
        this.clientId = "client-" + number;
        this.node = cluster.anyNode();
        this.spec = InstanceSpec.builder(InstanceKey.of("default", "service-" + number % 3, "i-" + number))
                .weight(1)
                .ttlMillis(TTLS[world.below(TTLS.length)])
                .removeAfterMillis(REMOVALS[world.below(REMOVALS.length)])
                .build();
    }

    /** Registers the instance unconditionally, replacing any previous lease. */
    void begin() {
        if (cluster.isQuiet()) {
            return;
        }
        life++;
        register(Condition.NONE, 0);
    }

    private void register(Condition condition, long previousLeaseId) {
        long mine = life;
        write(Lane.REGISTRATION, new RegisterInstance(spec, condition, previousLeaseId), result -> {
            if (life != mine) {
                return;
            }
            if (result.outcome() instanceof Outcome.Registered registered) {
                sayWithLease(leaseId); // a stale process that still uses the old lease
                leaseId = registered.leaseId();
                witness.triesSince(leaseId, world.nowNanos());
                renew(mine, world.nowNanos());
                world.after(world.between(500, 3_000), () -> changeSomething(mine));
            } else {
                restart();
            }
        });
    }

    private void renew(long mine, long dueNanos) {
        if (life != mine) {
            return;
        }
        long lease = leaseId;
        long startNanos = world.nowNanos();
        calls.call(
                node,
                spec.ttlMillis() * SimWorld.MILLI / 9,
                asked -> {
                    witness.renewalReached(asked, lease);
                    return asked.renew(lease);
                },
                result -> {
                    witness.renewed(lease, result);
                    renewedNanos = Math.max(renewedNanos, startNanos);
                    if (life == mine && result.outcome() instanceof Outcome.Renewed renewed) {
                        if (renewed.unknown().contains(lease)) {
                            witness.triesNoMore(lease);
                            life++;
                            register(Condition.PREVIOUS_LEASE, lease);
                        } else if (renewed.replaced().contains(lease)) {
                            restart();
                        } else {
                            long nextNanos = startNanos + spec.ttlMillis() * SimWorld.MILLI / 3;
                            world.after(nextNanos - world.nowNanos(), () -> renew(mine, nextNanos));
                        }
                    }
                },
                failure -> {
                    // Wait the full TTL/9 even after a fast failure, so that retries do not overload a struggling
                    // cluster.
                    node = calls.after(node);
                    long nextNanos = startNanos + spec.ttlMillis() * SimWorld.MILLI / 9;
                    world.after(Math.max(0, nextNanos - world.nowNanos()), () -> renew(mine, dueNanos));
                });
    }

    private void changeSomething(long mine) {
        if (life != mine) {
            return;
        }
        world.after(world.between(500, 3_000), () -> changeSomething(mine));
        switch (world.below(8)) {
            case 0 -> {
                stop();
                world.after(silenceNanos(), this::wake);
            }
            case 1 -> {
                stop();
                write(Lane.LEAVE, new DeregisterInstance(spec.key(), leaseId), result -> {});
                world.after(world.between(500, 5_000), this::begin);
            }
            default -> sayWithLease(leaseId);
        }
    }

    /** Updates the metadata of the instance, using the given lease. */
    private void sayWithLease(long lease) {
        if (lease == NO_LEASE) {
            return;
        }
        TreeMap<String, String> metadata = new TreeMap<>();
        metadata.put("value", clientId + '-' + sequence);
        write(
                Lane.REGISTRATION,
                new UpdateInstance(
                        spec.key(), lease, UpdateInstance.ANY, null, metadata, null, UpdateInstance.KEEP_WEIGHT),
                result -> {});
    }

    /** Returns the length of a pause. It usually ends around the lease deadline, so that a renewal races with the expiry. */
    private long silenceNanos() {
        long lapseNanos = renewedNanos + spec.ttlMillis() * SimWorld.MILLI + world.between(-20, 150);
        return world.oneIn(3) || lapseNanos < world.nowNanos()
                ? world.between(500, 8_000)
                : lapseNanos - world.nowNanos();
    }

    /** Resumes after a pause, with the old lease, whether or not it has expired. */
    private void wake() {
        if (!cluster.isQuiet()) {
            life++;
            renew(life, world.nowNanos());
            long mine = life;
            world.after(world.between(500, 3_000), () -> changeSomething(mine));
        }
    }

    private void stop() {
        life++;
        witness.triesNoMore(leaseId);
    }

    private void restart() {
        stop();
        world.after(world.between(100, 1_000), this::begin);
    }

    /** Stops renewing and updating for good. */
    void fallSilent() {
        stop();
    }

    private void write(Lane lane, Command command, Consumer<Result> answered) {
        Write write = new Write(lane, command, witness.newOperation(), answered);
        attempt(write, new RequestId(clientId, ++sequence, lowestUnanswered, RequestId.ISSUED_UNKNOWN), ATTEMPTS);
    }

    /** Sends a request, and retries it on other nodes with the same request id until it gets a response or runs out of attempts. */
    private void attempt(Write write, RequestId request, int left) {
        // The submission id is passed as a far-future deadline, which only distinguishes this attempt from others of
        // the same request.
        long submission = witness.newSubmission(write.operation());
        LoggedCommand logged = new LoggedCommand(request, submission, write.command());
        long budgetNanos = world.between(500, 7_000);
        calls.call(
                node,
                budgetNanos + 200 * SimWorld.MILLI,
                asked -> {
                    CompletableFuture<Result> done =
                            asked.writes().submit(write.lane(), logged, Duration.ofNanos(budgetNanos));
                    var unused = done.whenComplete((result, failure) -> {
                        if (failure instanceof NotProposedException) {
                            witness.notProposed(submission);
                        }
                    });
                    return done;
                },
                result -> {
                    witness.acknowledged(request, result);
                    lowestUnanswered = Math.max(lowestUnanswered, request.sequence() + 1);
                    write.answered().accept(result);
                },
                failure -> {
                    node = calls.after(node);
                    if (left > 1 && !cluster.isQuiet()) {
                        attempt(write, cluster.bug().repeated(request, () -> ++sequence), left - 1);
                    } else if (write.command() instanceof RegisterInstance) {
                        restart();
                    }
                });
    }

    /** A client operation that must take effect at most once. */
    private record Write(Lane lane, Command command, long operation, Consumer<Result> answered) {}
}
