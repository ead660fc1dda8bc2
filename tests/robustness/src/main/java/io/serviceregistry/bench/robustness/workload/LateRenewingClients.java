package io.serviceregistry.bench.robustness.workload;

import io.serviceregistry.bench.cluster.GuaranteeViolation;
import io.serviceregistry.bench.load.GrpcErrorDetailsReader;
import io.serviceregistry.bench.robustness.checker.ClientLeaseChecker;
import io.serviceregistry.bench.robustness.checker.RobustnessReport;
import io.serviceregistry.proto.v1.Consistency;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.GetInstanceRequest;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.ReadOptions;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegisterResponse;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.RenewRequest;
import io.serviceregistry.proto.v1.RenewalStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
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
public final class LateRenewingClients {
    public static final String SERVICE = "late";

    private static final Duration TTL = Duration.ofSeconds(5);
    private static final Duration RESPONSE_WAIT = Duration.ofMillis(400);

    /**
     * The deadline of a call: long enough for a node to report the outcome of a renewal, and shorter than the time between two attempts.
     */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);

    private static final long BACKOFF_NANOS = Duration.ofMillis(3_600).toNanos();
    private static final double EARLIEST = 0.60;
    private static final double LATEST = 0.66;

    private static final int MAX_GRANT_ATTEMPTS = 30;
    private static final Duration GRANT_DEADLINE = Duration.ofSeconds(2);

    private final List<SingleNodeClient> nodes;
    private final Set<String> faulty;
    private final ScheduledExecutorService timer;
    private final RandomGenerator random;
    private final List<LeaseClient> clients = new ArrayList<>();
    private volatile boolean stopping;

    /**
     * @param faulty the live set of nodes that are currently affected by a fault
     */
    public LateRenewingClients(
            List<SingleNodeClient> nodes, Set<String> faulty, ScheduledExecutorService timer, RandomGenerator random) {
        this.nodes = List.copyOf(nodes);
        this.faulty = faulty;
        this.timer = timer;
        this.random = random;
    }

    /** Registers {@code count} instances on a healthy cluster, and starts renewing their leases. */
    public void register(int count) {
        List<CompletableFuture<LeaseClient>> grants = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            grants.add(grant("late-%04d".formatted(i), i));
        }
        for (CompletableFuture<LeaseClient> grant : grants) {
            LeaseClient client = grant.join();
            clients.add(client);
            // Spread the first renewals over one renewal interval, so that some client is always about to renew.
            after((long) (random.nextDouble() * EARLIEST * TTL.toNanos()), client::renew);
        }
    }

    private CompletableFuture<LeaseClient> grant(String instanceId, int firstNode) {
        RegisterRequest.Builder request = RegisterRequest.newBuilder();
        // Without a request id, a timed-out attempt could be applied last and replace the client's lease.
        request.getRequestIdBuilder().setClientId(UUID.randomUUID().toString()).setSequence(1);
        InstanceSpec.Builder instance = request.getInstanceBuilder();
        instance.getKeyBuilder().setService(SERVICE).setInstanceId(instanceId);
        instance.getLeaseBuilder().setTtlMillis(TTL.toMillis()).setNeverRemove(true);
        ClientLeaseChecker checker = new ClientLeaseChecker(instanceId, TTL.toNanos(), System.nanoTime());
        return registerWithRetry(request.build(), firstNode, MAX_GRANT_ATTEMPTS)
                .thenApply(granted -> new LeaseClient(instance.getKey(), granted.getLeaseId(), checker));
    }

    /** Sends a registration to each node in turn until it succeeds or the attempts are used up. */
    private CompletableFuture<RegisterResponse> registerWithRetry(RegisterRequest request, int node, int tries) {
        return nodes.get(node % nodes.size())
                .call(RegistrationServiceGrpc.getRegisterMethod(), request, GRANT_DEADLINE)
                .exceptionallyCompose(failure -> tries > 1
                        ? registerWithRetry(request, node + 1, tries - 1)
                        : CompletableFuture.failedFuture(failure));
    }

    public void stop() {
        stopping = true;
    }

    public int size() {
        return clients.size();
    }

    /** Adds the statistics to a report. An expiry is excused if the client had not reached a healthy node in time. */
    public void addCounts(RobustnessReport report) {
        report.count("leases renewed late", size());
        report.count("  renewals", sum(ClientLeaseChecker::renewals));
        report.count(
                "  expiries: excused, early",
                sum(ClientLeaseChecker::excusedExpiries) + ", " + violations().size());
        report.count("  expiries whose response was lost", sum(ClientLeaseChecker::unreportedExpiries));
    }

    private long sum(ToLongFunction<ClientLeaseChecker> counter) {
        return clients.stream().map(client -> client.checker).mapToLong(counter).sum();
    }

    /** Compares the expiry counters of a node's instances with the expiries that the clients have observed. */
    public void checkExpiryCounts(Collection<Instance> stored) {
        long nowNanos = System.nanoTime();
        for (LeaseClient client : clients) {
            String id = client.key.getInstanceId();
            stored.stream()
                    .filter(each -> each.getSpec().getKey().getInstanceId().equals(id))
                    .forEach(each -> client.checker.onExpiryCount(each.getLapses(), nowNanos));
        }
    }

    public List<GuaranteeViolation> violations() {
        return clients.stream()
                .flatMap(client -> client.checker.violations().stream())
                .toList();
    }

    private void after(long nanos, Runnable task) {
        if (!stopping) {
            var unused = timer.schedule(task, nanos, TimeUnit.NANOSECONDS);
        }
    }

    /** A client that renews one lease as late as allowed. */
    private final class LeaseClient {
        private final InstanceKey key;
        private final long leaseId;
        private final ClientLeaseChecker checker;
        private volatile long lastCallNanos;
        private CompletableFuture<Void> recorded = CompletableFuture.completedFuture(null);

        private LeaseClient(InstanceKey key, long leaseId, ClientLeaseChecker checker) {
            this.key = key;
            this.leaseId = leaseId;
            this.checker = checker;
        }

        private void renew() {
            int first = random.nextInt(nodes.size());
            int second = (first + 1 + random.nextInt(Math.max(1, nodes.size() - 1))) % nodes.size();
            long callNanos = System.nanoTime();
            lastCallNanos = callNanos;
            CompletableFuture<RenewalResult> one = send(nodes.get(first), callNanos);
            CompletableFuture<RenewalResult> other = send(nodes.get(second), callNanos);
            // Wait for both responses: only the renewal that was applied first reports an expiry, and its response may
            // arrive last. Wait for the previous round too, or its expiry would be compared with this later renewal.
            recorded = recorded.thenCompose(previous -> one).thenAcceptBoth(other, (left, right) -> {
                recordResults(callNanos, List.of(left, right));
                if (left.isPresent() || right.isPresent()) {
                    count(nodes.get(left.isPresent() ? first : second), callNanos);
                }
            });
            var unused = withTimeout(one)
                    .thenAcceptBothAsync(
                            withTimeout(other),
                            (left, right) -> scheduleNext(callNanos, left.isPresent() || right.isPresent()),
                            timer);
        }

        private static CompletableFuture<RenewalResult> withTimeout(CompletableFuture<RenewalResult> result) {
            return result.copy().completeOnTimeout(RenewalResult.NONE, RESPONSE_WAIT.toMillis(), TimeUnit.MILLISECONDS);
        }

        private CompletableFuture<RenewalResult> send(SingleNodeClient node, long callNanos) {
            boolean healthy = !faulty.contains(node.node());
            var request = RenewRequest.newBuilder().addLeaseIds(leaseId).build();
            return node.call(RegistrationServiceGrpc.getRenewMethod(), request, CALL_TIMEOUT)
                    .handle((response, failure) -> {
                        long nowNanos = System.nanoTime();
                        if (healthy
                                && !faulty.contains(node.node())
                                && (failure == null || GrpcErrorDetailsReader.isFromNode(failure))) {
                            checker.attempted(callNanos, nowNanos);
                        }
                        return failure == null
                                ? new RenewalResult(response.getRenewals(0).getStatus(), nowNanos)
                                : RenewalResult.NONE;
                    });
        }

        private void recordResults(long callNanos, List<RenewalResult> results) {
            for (RenewalResult result : results) {
                if (result.status() == RenewalStatus.RENEWAL_STATUS_RECOVERED) {
                    checker.onExpired(callNanos, result.atNanos(), "expired");
                    return;
                }
            }
            for (RenewalResult result : results) {
                if (result.status() == RenewalStatus.RENEWAL_STATUS_RENEWED) {
                    checker.onRenewed(callNanos, result.atNanos());
                    return;
                }
            }
            results.stream()
                    .filter(RenewalResult::isPresent)
                    .findFirst()
                    .ifPresent(result -> checker.onExpired(callNanos, result.atNanos(), "removed"));
        }

        /**
         * Reads the lease's expiry counter. This follows every renewal response, so that one late renewal cannot excuse an unrelated
         * expiry.
         */
        private void count(SingleNodeClient node, long callNanos) {
            GetInstanceRequest request = GetInstanceRequest.newBuilder()
                    .setKey(key)
                    .setRead(ReadOptions.newBuilder().setConsistency(Consistency.CONSISTENCY_LINEARIZABLE))
                    .build();
            var unused = node.call(DiscoveryServiceGrpc.getGetInstanceMethod(), request, CALL_TIMEOUT)
                    .thenAccept(result -> {
                        if (lastCallNanos == callNanos) { // otherwise a newer renewal may report the same expiry
                            checker.onExpiryCount(result.getInstance().getLapses(), System.nanoTime());
                        }
                    });
        }

        private void scheduleNext(long callNanos, boolean responded) {
            if (responded) {
                double share = random.nextDouble(EARLIEST, LATEST);
                after((long) (share * TTL.toNanos()) - (System.nanoTime() - callNanos), this::renew);
            } else {
                after(BACKOFF_NANOS, this::renew);
            }
        }
    }

    /** The status that a node returned for a renewal, and the time of the response; {@link #NONE} if the call failed or timed out. */
    private record RenewalResult(RenewalStatus status, long atNanos) {
        private static final RenewalResult NONE = new RenewalResult(RenewalStatus.RENEWAL_STATUS_UNSPECIFIED, 0);

        private boolean isPresent() {
            return status != RenewalStatus.RENEWAL_STATUS_UNSPECIFIED;
        }
    }
}
