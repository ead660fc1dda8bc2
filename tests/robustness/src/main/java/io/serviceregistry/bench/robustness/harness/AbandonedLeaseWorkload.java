package io.serviceregistry.bench.robustness.harness;

import io.grpc.MethodDescriptor;
import io.serviceregistry.bench.load.DaemonThreadFactories;
import io.serviceregistry.bench.robustness.checker.RobustnessReport;
import io.serviceregistry.bench.robustness.workload.SingleNodeClient;
import io.serviceregistry.internal.expiry.AbandonedLeaseChecker;
import io.serviceregistry.internal.expiry.AbandonedLeaseChecker.LeaseCalls;
import io.serviceregistry.internal.expiry.AbandonedLeaseChecker.LeaseState;
import io.serviceregistry.internal.expiry.AbandonedLeaseChecker.Statistics;
import io.serviceregistry.internal.expiry.HealthyMajorityTimer;
import io.serviceregistry.internal.expiry.HealthyMajorityTimer.MemberReport;
import io.serviceregistry.internal.expiry.SuspensionClaim;
import io.serviceregistry.internal.expiry.SuspensionClaim.Kind;
import io.serviceregistry.proto.v1.AcquireLockRequest;
import io.serviceregistry.proto.v1.AcquireLockResponse;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.GetLockRequest;
import io.serviceregistry.proto.v1.LeasePolicy;
import io.serviceregistry.proto.v1.LockServiceGrpc;
import io.serviceregistry.proto.v1.NodeRole;
import io.serviceregistry.proto.v1.OpenSessionRequest;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.StatusResponse;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The part of every fault run that abandons instances and locks, for the {@link AbandonedLeaseChecker}. It has its own namespace, and is
 * not recorded in the history. Thread-safe.
 */
public final class AbandonedLeaseWorkload implements AutoCloseable {

    /** The number of instances that stay registered throughout the run. The abandoned one is replaced, but never removed. */
    public static final int INSTANCES = AbandonedLeaseChecker.PERMANENT_INSTANCES + 1;

    /** The name of the namespace, the service, the instance, the session and the lock. */
    private static final String NAME = "abandoned";

    private static final Duration DEADLINE = Duration.ofSeconds(3);
    private static final long TTL_MILLIS = AbandonedLeaseChecker.TTL.toMillis();

    private final Supplier<List<String>> members;
    private final List<String> replicas;
    private final Function<String, SingleNodeClient> clients;
    private final HealthyMajorityTimer majority;
    private final List<AbandonedLeaseChecker> checkers;
    private final Set<String> statusInFlight = ConcurrentHashMap.newKeySet();

    /** One thread for each checker, and one for the status requests. */
    private final ScheduledExecutorService threads =
            Executors.newScheduledThreadPool(3, DaemonThreadFactories.named(NAME));

    /**
     * Creates the workload without starting it. The arguments must be thread-safe.
     *
     * @param members returns the ids of the current members
     * @param replicas the ids of the read replicas
     * @param clients returns the client for a node, which has all permissions
     * @param faulty the live set of nodes that are affected by a fault
     */
    public AbandonedLeaseWorkload(
            Supplier<List<String>> members,
            List<String> replicas,
            Function<String, SingleNodeClient> clients,
            Set<String> faulty,
            long seed) {
        this.members = members;
        this.replicas = List.copyOf(replicas);
        this.clients = clients;
        this.majority = new HealthyMajorityTimer(System::nanoTime, members, replicas, faulty);
        SplittableRandom seeds = new SplittableRandom(seed);
        this.checkers = List.of(
                new AbandonedLeaseChecker("instance", new InstanceCalls(), majority, System::nanoTime, seeds.split()),
                new AbandonedLeaseChecker("lock", new LockCalls(), majority, System::nanoTime, seeds.split()));
    }

    public void start() {
        var unused = threads.scheduleWithFixedDelay(
                () -> Stream.concat(members.get().stream(), replicas.stream()).forEach(this::requestStatus),
                0,
                HealthyMajorityTimer.STATUS_INTERVAL.toMillis(),
                TimeUnit.MILLISECONDS);
        checkers.forEach(checker -> schedule(checker, Duration.ZERO));
    }

    /** Abandons no further leases. Call it after the last fault, so that the last ones end during the other final checks. */
    public void stop() {
        checkers.forEach(AbandonedLeaseChecker::stop);
    }

    /**
     * Waits until the last leases have ended, which needs a cluster without faults.
     *
     * @param await blocks until a condition is true, or for much longer than the bound
     */
    public void awaitEnd(Consumer<BooleanSupplier> await) {
        stop();
        await.accept(() -> checkers.stream().allMatch(AbandonedLeaseChecker::isFinished));
        checkers.forEach(AbandonedLeaseChecker::requireFinished);
    }

    /** Adds the statistics and the violations so far to a report. */
    public void addTo(RobustnessReport report) {
        for (AbandonedLeaseChecker checker : checkers) {
            Statistics counts = checker.statistics();
            report.count(
                    checker.kind() + "s abandoned",
                    String.format(
                            Locale.ROOT,
                            "%d; %d judged, %d of them during a fault; longest %.1f s of %d s",
                            counts.abandoned(),
                            counts.judged(),
                            counts.judgedDuringFaults(),
                            counts.longest().toMillis() / 1e3,
                            AbandonedLeaseChecker.BOUND.toSeconds()));
            checker.violations().forEach(violation -> report.violated("EventualExpiry", violation));
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }

    /** Returns what a status reports about the suspension of expiry. */
    public static SuspensionClaim claimOf(StatusResponse status) {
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

    private void schedule(AbandonedLeaseChecker checker, Duration delay) {
        // After close, the rejection ends the chain of steps.
        var unused = threads.schedule(() -> schedule(checker, checker.step()), delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void requestStatus(String node) {
        if (!statusInFlight.add(node)) {
            return;
        }
        var unused = clients.apply(node)
                .call(AdminServiceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), DEADLINE)
                .thenAccept(status -> majority.onStatus(new MemberReport(
                        node,
                        status.getReady(),
                        status.getHeader().getRole() == NodeRole.NODE_ROLE_LEADER,
                        status.getTerm(),
                        status.getHeader().getLogIndex(),
                        claimOf(status),
                        status.getMinReadyReplicas(),
                        status.getStalledMembersList())))
                .whenComplete((done, failure) -> statusInFlight.remove(node));
    }

    /** Returns the response, or empty if the call failed. */
    private <Q, R> Optional<R> call(String node, MethodDescriptor<Q, R> method, Q request) {
        try {
            return Optional.of(
                    clients.apply(node).call(method, request, DEADLINE).get());
        } catch (ExecutionException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    private static LeaseState stateOf(Optional<Boolean> alive) {
        return alive.map(found -> found ? LeaseState.ALIVE : LeaseState.ENDED).orElse(LeaseState.UNKNOWN);
    }

    private final class InstanceCalls implements LeaseCalls {

        private int permanent;

        @Override
        public OptionalLong abandon(String nodeId) {
            for (; permanent < AbandonedLeaseChecker.PERMANENT_INSTANCES; permanent++) {
                if (register(
                                nodeId,
                                "permanent-" + permanent,
                                LeasePolicy.newBuilder().setNoTtl(true))
                        .isEmpty()) {
                    return OptionalLong.empty();
                }
            }
            return register(
                    nodeId,
                    NAME,
                    LeasePolicy.newBuilder().setTtlMillis(TTL_MILLIS).setNeverRemove(true));
        }

        @Override
        public LeaseState read(String nodeId, long leaseId) {
            var healthy = DiscoverRequest.newBuilder().setNamespace(NAME).setService(NAME);
            return stateOf(call(nodeId, DiscoveryServiceGrpc.getDiscoverMethod(), healthy.build())
                    .map(response -> response.getInstancesList().stream()
                            .anyMatch(instance -> instance.getLeaseId() == leaseId)));
        }

        private OptionalLong register(String node, String instanceId, LeasePolicy.Builder lease) {
            RegisterRequest.Builder request = RegisterRequest.newBuilder();
            request.getInstanceBuilder()
                    .setLease(lease)
                    .getKeyBuilder()
                    .setNamespace(NAME)
                    .setService(NAME)
                    .setInstanceId(instanceId);
            return call(node, RegistrationServiceGrpc.getRegisterMethod(), request.build())
                    .map(response -> OptionalLong.of(response.getLeaseId()))
                    .orElse(OptionalLong.empty());
        }
    }

    private final class LockCalls implements LeaseCalls {

        private int attempts;

        @Override
        public OptionalLong abandon(String nodeId) {
            attempts++; // a new name, because an indeterminate request may hold the previous lock
            var open = OpenSessionRequest.newBuilder()
                    .setNamespace(NAME)
                    .setName(NAME)
                    .setTtlMillis(TTL_MILLIS);
            return call(nodeId, LockServiceGrpc.getOpenSessionMethod(), open.build())
                    .map(response -> response.getSession().getId())
                    .filter(session -> acquire(nodeId, session))
                    .map(OptionalLong::of)
                    .orElse(OptionalLong.empty());
        }

        @Override
        public LeaseState read(String nodeId, long leaseId) {
            var request = GetLockRequest.newBuilder().setNamespace(NAME).setName(lockName());
            return stateOf(call(nodeId, LockServiceGrpc.getGetLockMethod(), request.build())
                    .map(response -> response.getLock().getSessionId() == leaseId));
        }

        private boolean acquire(String node, long session) {
            var request = AcquireLockRequest.newBuilder()
                    .setNamespace(NAME)
                    .setName(lockName())
                    .setSessionId(session);
            return call(node, LockServiceGrpc.getAcquireLockMethod(), request.build())
                    .filter(AcquireLockResponse::getAcquired)
                    .isPresent();
        }

        private String lockName() {
            return NAME + '-' + attempts;
        }
    }
}
