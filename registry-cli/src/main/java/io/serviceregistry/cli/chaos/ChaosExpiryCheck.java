package io.serviceregistry.cli.chaos;

import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceNotFoundException;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.LeaseUnknownException;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.client.lock.LockSpec;
import io.serviceregistry.internal.expiry.AbandonedLeaseChecker;
import io.serviceregistry.internal.expiry.AbandonedLeaseChecker.LeaseCalls;
import io.serviceregistry.internal.expiry.AbandonedLeaseChecker.LeaseState;
import io.serviceregistry.internal.expiry.AbandonedLeaseChecker.Statistics;
import io.serviceregistry.internal.expiry.HealthyMajorityTimer;
import io.serviceregistry.internal.expiry.HealthyMajorityTimer.MemberReport;
import io.serviceregistry.internal.expiry.SuspensionClaim;
import io.serviceregistry.internal.expiry.SuspensionClaim.Kind;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.NodeRole;
import io.serviceregistry.proto.v1.StatusResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Abandons instances and locks throughout a chaos run, for the {@link AbandonedLeaseChecker}. One thread drives it, and any may close it.
 */
final class ChaosExpiryCheck implements AutoCloseable {

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private final String name;
    private final Map<String, String> addresses;
    private final Map<String, String> replicaAddresses;
    private final Function<List<String>, RegistryClient> connect;
    private final Map<String, RegistryClient> clientsByNode;
    private final CliClock clock;
    private final Set<String> faulty = ConcurrentHashMap.newKeySet();
    private final HealthyMajorityTimer majority;
    private final List<AbandonedLeaseChecker> checkers = new CopyOnWriteArrayList<>();
    private final InstanceKey abandoned;
    private final List<InstanceKey> permanent;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private volatile Consumer<String> leaderListener = node -> {};

    /**
     * Creates the check without starting it.
     *
     * @param name the name of the service and of the lock, which no other client may use
     * @param addresses the address of each voter, by node id
     * @param replicaAddresses the address of each read replica, by node id
     * @param connect creates a client for the given addresses
     * @param clientsByNode a client for each node, which must stay open until this check is closed
     */
    ChaosExpiryCheck(
            String name,
            Map<String, String> addresses,
            Map<String, String> replicaAddresses,
            Function<List<String>, RegistryClient> connect,
            Map<String, RegistryClient> clientsByNode,
            CliClock clock) {
        this.name = name;
        this.addresses = addresses;
        this.replicaAddresses = replicaAddresses;
        this.connect = connect;
        this.clientsByNode = clientsByNode;
        this.clock = clock;
        this.majority =
                new HealthyMajorityTimer(clock::monotonicNanos, addresses::keySet, replicaAddresses.keySet(), faulty);
        this.abandoned = InstanceKey.of(name, "abandoned");
        this.permanent = IntStream.range(0, AbandonedLeaseChecker.PERMANENT_INSTANCES)
                .mapToObj(i -> InstanceKey.of(name, "permanent-" + i))
                .toList();
    }

    /** Starts the check on a healthy cluster. Passes a description to {@code skipped} for a part that the caller may not run. */
    void start(SplittableRandom seeds, Consumer<String> skipped) {
        try {
            permanent.forEach(key -> anyClient().register(InstanceSpec.of(key).withLease(LeasePolicy.withoutTtl())));
            add("instance", new InstanceCalls(), seeds);
        } catch (AccessRefusedException e) {
            skipped.accept("abandoned instances: " + e.getMessage());
        }
        try {
            var unused = anyClient().locks().findHolder(name);
            LockSpec lock = LockSpec.of(name).withTtl(AbandonedLeaseChecker.TTL);
            add("lock", new HungLockHolders(lock, this::connectTo, this::client, threads), seeds);
        } catch (AccessRefusedException e) {
            skipped.accept("abandoned locks: " + e.getMessage());
        }
        addresses.forEach((node, address) -> repeat(() -> requestStatus(node, address)));
        replicaAddresses.forEach((node, address) -> repeat(() -> requestStatus(node, address)));
    }

    /** Passes the id of a node to the listener whenever that node reports that it is the leader. */
    void onLeaderSeen(Consumer<String> listener) {
        leaderListener = listener;
    }

    void markFaulty(String node) {
        faulty.add(node);
    }

    void markRecovered() {
        faulty.clear();
    }

    /** Returns true if a lease has outlasted the bound. */
    boolean hasViolations() {
        return checkers.stream().anyMatch(checker -> !checker.violations().isEmpty());
    }

    /**
     * Abandons no further leases, and waits until the last ones have ended, which needs a cluster without faults.
     *
     * @param await blocks until a condition is true, or for much longer than the bound
     */
    void awaitEnd(Consumer<BooleanSupplier> await) {
        checkers.forEach(AbandonedLeaseChecker::stop);
        await.accept(() -> checkers.stream().allMatch(AbandonedLeaseChecker::isFinished));
        checkers.forEach(AbandonedLeaseChecker::requireFinished);
    }

    /** Adds the statistics and the violations so far. */
    void addTo(Map<String, Long> counts, ChaosRecorder recorder) {
        for (AbandonedLeaseChecker checker : checkers) {
            Statistics statistics = checker.statistics();
            counts.put(checker.kind() + "s abandoned", (long) statistics.abandoned());
            counts.put(checker.kind() + "s judged", (long) statistics.judged());
            counts.put(
                    "longest " + checker.kind() + " millis",
                    statistics.longest().toMillis());
            checker.violations().forEach(violation -> recorder.addViolation("EventualExpiry: " + violation));
        }
    }

    /** Stops the check and deregisters its instances, if the registry is reachable. */
    @Override
    public void close() {
        threads.shutdownNow();
        if (checkers.isEmpty()) {
            return;
        }
        try {
            // A registration that is still in progress would otherwise follow its deregistration.
            var unused = threads.awaitTermination(CLOSE_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            deregister(abandoned);
            permanent.forEach(this::deregister);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RegistryException e) {
            // The registry is unreachable, so the instances stay.
        }
    }

    private void deregister(InstanceKey key) {
        try {
            anyClient().deregister(key);
        } catch (InstanceNotFoundException | LeaseUnknownException e) {
            // It was never registered.
        }
    }

    private void add(String kind, LeaseCalls calls, SplittableRandom seeds) {
        var checker = new AbandonedLeaseChecker(kind, calls, majority, clock::monotonicNanos, seeds.split());
        checkers.add(checker);
        repeat(checker::step);
    }

    /** Repeats a step, which returns the pause that follows it, until this check is closed. */
    private void repeat(Supplier<Duration> step) {
        threads.execute(() -> {
            try {
                while (!threads.isShutdown()) {
                    clock.sleep(step.get());
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (RejectedExecutionException e) {
                // The check was closed during the step.
            }
        });
    }

    private Duration requestStatus(String node, String address) {
        try {
            StatusResponse status = AdminCalls.of(client(node)).at(address).call(AdminServiceGrpc.getStatusMethod());
            if (status.getReady() && status.getHeader().getRole() == NodeRole.NODE_ROLE_LEADER) {
                leaderListener.accept(node);
            }
            majority.onStatus(new MemberReport(
                    node,
                    status.getReady(),
                    status.getHeader().getRole() == NodeRole.NODE_ROLE_LEADER,
                    status.getTerm(),
                    status.getHeader().getLogIndex(),
                    claimOf(status),
                    status.getMinReadyReplicas(),
                    status.getStalledMembersList()));
        } catch (RegistryException e) {
            // A node that does not respond soon counts as unhealthy.
        }
        return HealthyMajorityTimer.STATUS_INTERVAL;
    }

    private static SuspensionClaim claimOf(StatusResponse status) {
        Kind kind = switch (status.getExpirySuspendedCause()) {
            case EXPIRY_SUSPENSION_CAUSE_MINORITY_OVERLOAD, EXPIRY_SUSPENSION_CAUSE_CLUSTER_OVERLOAD -> Kind.OVERLOAD;
            case EXPIRY_SUSPENSION_CAUSE_LEADER_STALL -> Kind.LEADER_STALL;
            case EXPIRY_SUSPENSION_CAUSE_REPLICA_SHORTAGE, EXPIRY_SUSPENSION_CAUSE_REPLICA_OUTAGE ->
                Kind.MISSING_REPLICAS;
            case EXPIRY_SUSPENSION_CAUSE_REPLICA_LOSS -> Kind.LOST_REPLICA;
            case EXPIRY_SUSPENSION_CAUSE_UNSPECIFIED, UNRECOGNIZED ->
                status.getExpirySuspendedReason().isEmpty() ? Kind.NONE : Kind.UNKNOWN;
        };
        return new SuspensionClaim(kind, status.getOverloadedNodesList(), status.getExpirySuspendedReason());
    }

    private RegistryClient connectTo(String node) {
        return connect.apply(List.of(Objects.requireNonNull(addresses.get(node), node)));
    }

    private RegistryClient client(String node) {
        return Objects.requireNonNull(clientsByNode.get(node), node);
    }

    private RegistryClient anyClient() {
        return client(majority.findLeader().orElse(addresses.keySet().iterator().next()));
    }

    private final class InstanceCalls implements LeaseCalls {

        @Override
        public OptionalLong abandon(String nodeId) {
            InstanceSpec spec = InstanceSpec.of(abandoned).withLease(LeasePolicy.ofTtl(AbandonedLeaseChecker.TTL));
            try {
                return OptionalLong.of(client(nodeId).register(spec).leaseId());
            } catch (RegistryException e) {
                return OptionalLong.empty();
            }
        }

        @Override
        public LeaseState read(String nodeId, long leaseId) {
            try {
                boolean healthy = client(nodeId).discover(ServiceQuery.of(name)).instances().stream()
                        .anyMatch(instance -> instance.leaseId() == leaseId);
                return healthy ? LeaseState.ALIVE : LeaseState.ENDED;
            } catch (RegistryException e) {
                return LeaseState.UNKNOWN;
            }
        }
    }
}
