package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.rpc.ErrorInfo;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.protobuf.StatusProto;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.proto.v1.Consistency;
import io.serviceregistry.proto.v1.GetInstanceRequest;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.LeasePolicy;
import io.serviceregistry.proto.v1.NodeRole;
import io.serviceregistry.proto.v1.ReadOptions;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RenewRequest;
import io.serviceregistry.proto.v1.StatusResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the invariant {@code SameDigestAtSameIndex} on three nodes: a node with corrupted memory quarantines itself, the others keep
 * serving, and a restart repairs it.
 */
class DivergenceClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final long CORRUPTION = 1_000;
    private static final String SETTINGS = """
            agreement:
              interval-entries: 5
            stop:
              drain: 100ms
              leadership: 500ms
            """;

    @TempDir
    private Path directory;

    private final ExecutorService reader = Executors.newSingleThreadExecutor();
    private InProcessCluster nodes;
    private int registered;

    @BeforeEach
    void startCluster() throws Exception {
        nodes = InProcessCluster.stableLeader(directory, SETTINGS);
        awaitReady(nodes.ids());
    }

    @AfterEach
    void stopCluster() throws Exception {
        reader.shutdownNow();
        nodes.close();
    }

    @Test
    void aDivergedFollowerRejectsRequestsUntilRestarted() throws Exception {
        String leader = leader();
        String damaged = nodes.others(leader).get(0);
        Future<Integer> wronglyServed = reader.submit(() -> readsServedAfterFirstRejection(damaged));

        nodes.corruptState(damaged, CORRUPTION);
        await().atMost(TIMEOUT).untilAsserted(() -> {
            register(leader); // writes must succeed before and after the divergence is detected
            assertThat(nodes.status(damaged).hasDivergence()).isTrue();
        });

        assertRejectsAllRequests(damaged);
        assertOthersServe(damaged);
        assertThat(wronglyServed.get(10, TimeUnit.SECONDS)).isZero();
        assertIsHealedByARestart(damaged);
    }

    @Test
    void aDivergedLeaderStepsDownAndRejectsRequestsUntilRestarted() throws Exception {
        String damaged = leader();
        Future<Integer> wronglyServed = reader.submit(() -> readsServedAfterFirstRejection(damaged));

        nodes.corruptState(damaged, CORRUPTION);
        await().atMost(TIMEOUT).untilAsserted(() -> {
            registerIfPossible(nodes.others(damaged).get(0));
            assertThat(nodes.status(damaged).hasDivergence()).isTrue();
        });
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(leader()).isNotEqualTo(damaged));

        assertRejectsAllRequests(damaged);
        assertOthersServe(damaged);
        assertThat(nodes.status(damaged).getHeader().getRole()).isNotEqualTo(NodeRole.NODE_ROLE_LEADER);
        assertThat(wronglyServed.get(10, TimeUnit.SECONDS)).isZero();
        assertIsHealedByARestart(damaged);
    }

    private void assertRejectsAllRequests(String damaged) {
        StatusResponse status = nodes.status(damaged);
        assertThat(status.getReady()).isFalse();
        assertThat(status.getNotReadyReason())
                .startsWith("the node's state differs from that of the majority at log index ");
        assertThat(status.getDivergence().getDigest())
                .isNotEqualTo(status.getDivergence().getMajorityDigest());
        for (Consistency consistency : List.of(
                Consistency.CONSISTENCY_LINEARIZABLE,
                Consistency.CONSISTENCY_AT_LEAST,
                Consistency.CONSISTENCY_LOCAL)) {
            assertDiverged(() -> read(damaged, "i-0", consistency));
        }
        assertDiverged(() -> register(damaged));
        assertDiverged(() -> nodes.registration(damaged)
                .renew(RenewRequest.newBuilder().addLeaseIds(1).build()));
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(HealthGrpc.newBlockingStub(nodes.channel(damaged))
                                .check(HealthCheckRequest.getDefaultInstance())
                                .getStatus())
                        .isEqualTo(ServingStatus.NOT_SERVING));
    }

    /** Asserts that the healthy nodes acknowledge writes and return exactly the acknowledged values. */
    private void assertOthersServe(String damaged) {
        List<String> healthy = nodes.others(damaged);
        for (int i = 0; i < 20; i++) {
            String contact = healthy.get(i % 2);
            String instance = "i-" + registered;
            long leaseId = register(contact);
            for (String node : healthy) {
                assertThat(read(node, instance, Consistency.CONSISTENCY_LINEARIZABLE))
                        .as("lease of %s at %s", instance, node)
                        .isEqualTo(leaseId);
            }
        }
        assertThat(healthy).allSatisfy(node -> {
            assertThat(nodes.status(node).getReady()).isTrue();
            assertThat(nodes.status(node).hasDivergence()).isFalse();
        });
        assertThat(nodes.faults()).isEmpty();
    }

    private void assertIsHealedByARestart(String damaged) throws StartException {
        nodes.stop(damaged);
        String instance = "i-" + registered;
        String healthy = nodes.others(damaged).get(0);
        await().atMost(TIMEOUT).ignoreExceptions().until(() -> register(healthy) > 0);
        nodes.start(damaged);
        awaitReady(nodes.ids());
        assertThat(read(damaged, instance, Consistency.CONSISTENCY_LINEARIZABLE))
                .isEqualTo(read(healthy, instance, Consistency.CONSISTENCY_LINEARIZABLE));
        long restartedAt = nodes.status(damaged).getHeader().getLogIndex();
        await().atMost(TIMEOUT).untilAsserted(() -> {
            register(healthy);
            assertThat(nodes.status(damaged).getAgreedIndex()).isGreaterThan(restartedAt);
        });
    }

    /** Reads locally from the node in a loop, and returns the number of reads that it served after it first rejected one as diverged. */
    private int readsServedAfterFirstRejection(String damaged) {
        AtomicInteger rejected = new AtomicInteger();
        int servedAfter = 0;
        while (rejected.get() < 200) {
            try {
                nodes.discovery(damaged).getInstance(request("i-0", Consistency.CONSISTENCY_LOCAL));
                servedAfter += rejected.get() > 0 ? 1 : 0;
            } catch (StatusRuntimeException e) {
                rejected.addAndGet(reason(e).equals("STATE_DIVERGED") ? 1 : 0);
            }
        }
        return servedAfter;
    }

    private long register(String node) {
        InstanceSpec spec = InstanceSpec.newBuilder()
                .setKey(key("i-" + registered))
                .setLease(LeasePolicy.newBuilder().setNoTtl(true))
                .build();
        long leaseId = nodes.registration(node)
                .register(RegisterRequest.newBuilder().setInstance(spec).build())
                .getLeaseId();
        registered++;
        return leaseId;
    }

    /** Registers an instance and ignores failure, because the outcome of a write is unknown during a leader change. */
    private void registerIfPossible(String node) {
        try {
            register(node);
        } catch (StatusRuntimeException e) {
            registered++;
        }
    }

    private long read(String node, String instance, Consistency consistency) {
        return nodes.discovery(node)
                .getInstance(request(instance, consistency))
                .getInstance()
                .getLeaseId();
    }

    private static GetInstanceRequest request(String instance, Consistency consistency) {
        return GetInstanceRequest.newBuilder()
                .setKey(key(instance))
                .setRead(ReadOptions.newBuilder().setConsistency(consistency))
                .build();
    }

    private static InstanceKey key(String instance) {
        return InstanceKey.newBuilder()
                .setService("payments")
                .setInstanceId(instance)
                .build();
    }

    private String leader() {
        return await().atMost(TIMEOUT)
                .until(
                        () -> nodes.ids().stream()
                                .filter(id -> nodes.status(id).getHeader().getRole() == NodeRole.NODE_ROLE_LEADER)
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private void awaitReady(List<String> ids) {
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(ids)
                        .allSatisfy(id ->
                                assertThat(nodes.status(id).getReady()).as(id).isTrue()));
    }

    private static void assertDiverged(ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class, e -> assertThat(reason(e)).isEqualTo("STATE_DIVERGED"));
    }

    private static String reason(StatusRuntimeException thrown) {
        com.google.rpc.Status status = StatusProto.fromThrowable(thrown);
        try {
            return status == null || status.getDetailsCount() == 0
                    ? ""
                    : status.getDetails(0).unpack(ErrorInfo.class).getReason();
        } catch (com.google.protobuf.InvalidProtocolBufferException e) {
            return "";
        }
    }
}
