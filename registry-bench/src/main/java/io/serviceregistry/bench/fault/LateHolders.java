package io.serviceregistry.bench.fault;

import io.serviceregistry.bench.check.LeaseLife;
import io.serviceregistry.bench.check.Violation;
import io.serviceregistry.proto.v1.Consistency;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.GetInstanceRequest;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.LeasePolicy;
import io.serviceregistry.proto.v1.ReadOptions;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegisterResponse;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.RenewRequest;
import io.serviceregistry.proto.v1.RenewalStatus;
import io.serviceregistry.proto.v1.RequestId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Clients that renew as late as the lease guarantee allows. Each renews its 5 s lease only after almost two thirds of the TTL, sends one
 * request to each of two nodes, and backs off for most of a TTL if neither responds.
 *
 * <p>The guarantee covers such clients, because a renewal reaches a node connected to a quorum within the TTL. It only holds thanks to the
 * grace period after a leader change: some renewals arrive just after the leader dies, a follower buffers them for a second and then drops
 * them, and the new leader takes over with two seconds left on these leases while their clients still back off. (With much less than two
 * seconds left, an expiry would indicate a busy machine rather than a bug.)
 *
 * <p>All renewals are scheduled on the timer's single thread.
 */
final class LateHolders {
    static final String SERVICE = "late";

    private static final Duration TTL = Duration.ofSeconds(5);
    private static final Duration PATIENCE = Duration.ofMillis(400);

    /**
     * The deadline of a call: long enough for a node to report the outcome of a renewal, and shorter than the time between two attempts.
     */
    private static final Duration ANSWER = Duration.ofSeconds(2);

    private static final long REST_NANOS = Duration.ofMillis(3_600).toNanos();
    private static final double EARLIEST = 0.60;
    private static final double LATEST = 0.66;

    private static final int MAX_GRANT_TRIES = 30;
    private static final Duration GRANT_DEADLINE = Duration.ofSeconds(2);

    private final List<NodeCalls> nodes;
    private final Set<String> sick;
    private final ScheduledExecutorService timer;
    private final RandomGenerator random;
    private final List<Holder> holders = new ArrayList<>();
    private volatile boolean stopping;

    /**
     * @param sick the live set of nodes that are currently affected by a fault
     */
    LateHolders(List<NodeCalls> nodes, Set<String> sick, ScheduledExecutorService timer, RandomGenerator random) {
        this.nodes = List.copyOf(nodes);
        this.sick = sick;
        this.timer = timer;
        this.random = random;
    }

    /** Registers {@code count} instances on a healthy cluster, and starts renewing their leases. */
    void register(int count) {
        List<CompletableFuture<Holder>> grants = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            grants.add(grant("late-%04d".formatted(i), i));
        }
        for (CompletableFuture<Holder> grant : grants) {
            Holder holder = grant.join();
            holders.add(holder);
            // Spread the first renewals over one renewal interval, so that some client is always about to renew.
            after((long) (random.nextDouble() * EARLIEST * TTL.toNanos()), holder::renew);
        }
    }

    private CompletableFuture<Holder> grant(String instanceId, int firstNode) {
        InstanceKey key = InstanceKey.newBuilder()
                .setService(SERVICE)
                .setInstanceId(instanceId)
                .build();
        RegisterRequest request = RegisterRequest.newBuilder()
                // Without a request id, a timed-out attempt could be applied last and replace the client's lease.
                .setRequestId(RequestId.newBuilder()
                        .setClientId(UUID.randomUUID().toString())
                        .setSequence(1))
                .setInstance(InstanceSpec.newBuilder()
                        .setKey(key)
                        .setLease(LeasePolicy.newBuilder()
                                .setTtlMillis(TTL.toMillis())
                                .setNeverRemove(true)))
                .build();
        LeaseLife life = new LeaseLife(instanceId, TTL.toNanos(), System.nanoTime());
        return insist(request, firstNode, MAX_GRANT_TRIES)
                .thenApply(granted -> new Holder(key, granted.getLeaseId(), life));
    }

    /** Sends a registration to each node in turn until it succeeds or the attempts are used up. */
    private CompletableFuture<RegisterResponse> insist(RegisterRequest request, int node, int tries) {
        return nodes.get(node % nodes.size())
                .call(RegistrationServiceGrpc.getRegisterMethod(), request, GRANT_DEADLINE)
                .exceptionallyCompose(failure ->
                        tries > 1 ? insist(request, node + 1, tries - 1) : CompletableFuture.failedFuture(failure));
    }

    void stop() {
        stopping = true;
    }

    int size() {
        return holders.size();
    }

    long renewals() {
        return holders.stream().mapToLong(holder -> holder.life.renewals()).sum();
    }

    /** Returns the number of expiries that are not violations, because the client had not reached a healthy node in time. */
    long lapsesOwed() {
        return holders.stream().mapToLong(holder -> holder.life.lapsesOwed()).sum();
    }

    /** Returns the number of expiries that the clients missed because a response was lost. */
    long lapsesUnheard() {
        return holders.stream().mapToLong(holder -> holder.life.lapsesUnheard()).sum();
    }

    /** Compares the expiry counters of a node's instances with the expiries that the clients have observed. */
    void examine(Collection<Instance> held) {
        long nowNanos = System.nanoTime();
        for (Holder holder : holders) {
            held.stream()
                    .filter(instance ->
                            instance.getSpec().getKey().getInstanceId().equals(holder.key.getInstanceId()))
                    .forEach(instance -> holder.life.counted(instance.getLapses(), nowNanos));
        }
    }

    List<Violation> violations() {
        return holders.stream()
                .flatMap(holder -> holder.life.violations().stream())
                .toList();
    }

    private void after(long nanos, Runnable task) {
        if (!stopping) {
            var unused = timer.schedule(task, nanos, TimeUnit.NANOSECONDS);
        }
    }

    /** A client that renews one lease as late as allowed. */
    private final class Holder {
        private final InstanceKey key;
        private final long leaseId;
        private final LeaseLife life;
        /** The time at which the latest renewal was sent. */
        private volatile long lastCallNanos;

        private Holder(InstanceKey key, long leaseId, LeaseLife life) {
            this.key = key;
            this.leaseId = leaseId;
            this.life = life;
        }

        private void renew() {
            int first = random.nextInt(nodes.size());
            int second = (first + 1 + random.nextInt(nodes.size() - 1)) % nodes.size();
            long callNanos = System.nanoTime();
            lastCallNanos = callNanos;
            CompletableFuture<Heard> one = ask(nodes.get(first), callNanos);
            CompletableFuture<Heard> other = ask(nodes.get(second), callNanos);
            // Wait for both responses: only the renewal that was applied first reports an expiry, and its response may
            // arrive last.
            var unused = one.thenAcceptBoth(other, (left, right) -> {
                judge(callNanos, List.of(left, right));
                if (left.isAnswer() || right.isAnswer()) {
                    count(nodes.get(left.isAnswer() ? first : second), callNanos);
                }
            });
            unused = patiently(one)
                    .thenAcceptBothAsync(
                            patiently(other),
                            (left, right) -> goOn(callNanos, left.isAnswer() || right.isAnswer()),
                            timer);
        }

        private static CompletableFuture<Heard> patiently(CompletableFuture<Heard> answer) {
            return answer.copy().completeOnTimeout(Heard.NOTHING, PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
        }

        private CompletableFuture<Heard> ask(NodeCalls node, long callNanos) {
            boolean healthy = !sick.contains(node.node());
            return node.call(
                            RegistrationServiceGrpc.getRenewMethod(),
                            RenewRequest.newBuilder().addLeaseIds(leaseId).build(),
                            ANSWER)
                    .handle((response, failure) -> {
                        long nowNanos = System.nanoTime();
                        if (healthy
                                && !sick.contains(node.node())
                                && (failure == null || NodeCalls.isNodesAnswer(failure))) {
                            life.reached(callNanos, nowNanos);
                        }
                        return failure == null
                                ? new Heard(response.getRenewals(0).getStatus(), nowNanos)
                                : Heard.NOTHING;
                    });
        }

        private void judge(long callNanos, List<Heard> answers) {
            for (Heard answer : answers) {
                if (answer.status() == RenewalStatus.RENEWAL_STATUS_RECOVERED) {
                    life.lapsed(callNanos, answer.atNanos(), "expired");
                    return;
                }
            }
            for (Heard answer : answers) {
                if (answer.status() == RenewalStatus.RENEWAL_STATUS_RENEWED) {
                    life.renewed(callNanos, answer.atNanos());
                    return;
                }
            }
            answers.stream()
                    .filter(Heard::isAnswer)
                    .findFirst()
                    .ifPresent(answer -> life.lapsed(callNanos, answer.atNanos(), "removed"));
        }

        /**
         * Reads the lease's expiry counter. This follows every renewal response, so that one late renewal cannot excuse an unrelated
         * expiry.
         */
        private void count(NodeCalls node, long callNanos) {
            GetInstanceRequest request = GetInstanceRequest.newBuilder()
                    .setKey(key)
                    .setRead(ReadOptions.newBuilder().setConsistency(Consistency.CONSISTENCY_LINEARIZABLE))
                    .build();
            var unused = node.call(DiscoveryServiceGrpc.getGetInstanceMethod(), request, ANSWER)
                    .thenAccept(answer -> {
                        if (lastCallNanos == callNanos) { // otherwise a newer renewal may report the same expiry
                            life.counted(answer.getInstance().getLapses(), System.nanoTime());
                        }
                    });
        }

        private void goOn(long callNanos, boolean answered) {
            if (answered) {
                double share = random.nextDouble(EARLIEST, LATEST);
                after((long) (share * TTL.toNanos()) - (System.nanoTime() - callNanos), this::renew);
            } else {
                after(REST_NANOS, this::renew);
            }
        }
    }

    /** The status that a node returned for a renewal, and the time of the response; {@link #NOTHING} if the call failed or timed out. */
    private record Heard(RenewalStatus status, long atNanos) {
        private static final Heard NOTHING = new Heard(RenewalStatus.RENEWAL_STATUS_UNSPECIFIED, 0);

        private boolean isAnswer() {
            return status != RenewalStatus.RENEWAL_STATUS_UNSPECIFIED;
        }
    }
}
