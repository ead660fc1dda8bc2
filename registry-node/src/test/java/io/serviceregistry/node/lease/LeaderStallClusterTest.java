package io.serviceregistry.node.lease;

import static io.serviceregistry.node.testkit.NodeProcessSteps.TIMEOUT;
import static io.serviceregistry.node.testkit.NodeProcessSteps.call;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.GetInstanceRequest;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.RenewRequest;
import io.serviceregistry.proto.v1.RenewResponse;
import io.serviceregistry.testkit.NodeProcesses;
import io.serviceregistry.testkit.Strace;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a leader that stalls and keeps its term: a single node whose fsync hangs. A process pause would cause an election. */
@LongForm
class LeaderStallClusterTest {
    private static final InstanceKey KEY =
            InstanceKey.newBuilder().setService("orders").setInstanceId("a").build();

    @BeforeAll
    static void requireStrace() {
        Strace.unavailableReason().ifPresent(reason -> abort("strace cannot trace processes: " + reason));
    }

    @Test
    void aLeaseExpiresOnlyAfterAGracePeriod(@TempDir Path directory) {

        try (NodeProcesses nodes = NodeProcesses.started(1, directory)) {
            String address = nodes.address("n1");
            await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> register(address, KEY, TIMEOUT));
            await().atMost(TIMEOUT).until(() -> instance(address).getLeaseRemainingMillis() < 4_500);

            long recoveredNanos = stall(nodes);

            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> instance(address).getLapses() == 1);
            assertThat(Duration.ofNanos(System.nanoTime() - recoveredNanos)).isGreaterThan(Duration.ofMillis(4_500));
        }
    }

    @Test
    void aRenewalWaitsForASlowDisk(@TempDir Path directory) {

        try (NodeProcesses nodes = NodeProcesses.started(1, directory)) {
            String address = nodes.address("n1");
            await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> register(address, KEY, TIMEOUT));
            RenewRequest renewal = RenewRequest.newBuilder()
                    .addLeaseIds(instance(address).getLeaseId())
                    .build();

            try (Strace slow = Strace.record(
                    nodes.process("n1").pid(), "-e", "trace=fdatasync", "-e", "inject=fdatasync:delay_enter=1200000")) {
                RenewResponse renewed = call(
                        address,
                        channel ->
                                RegistrationServiceGrpc.newBlockingStub(channel).renew(renewal));

                assertThat(renewed.hasHeader()).isTrue();
                assertThat(slow.calls()).isNotEmpty();
            }
            assertThat(instance(address).getLapses()).isZero();
        }
    }

    /** Four of ten leases expire before the stall and three after it. Only together are they a mass expiry. */
    @Test
    void aStallDoesNotHideAMassExpiry(@TempDir Path directory) {
        try (NodeProcesses nodes = NodeProcesses.started(1, directory)) {
            String address = nodes.address("n1");
            await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> register(address, KEY, TIMEOUT));
            register(address, KEY, TIMEOUT, 5_000);
            int[] ttls = {5_000, 5_000, 5_000, 7_000, 7_000, 7_000, 600_000, 600_000, 600_000};
            for (int i = 0; i < ttls.length; i++) {
                register(address, KEY.toBuilder().setInstanceId("i" + i).build(), TIMEOUT, ttls[i]);
            }
            await().atMost(TIMEOUT).until(() -> instance(address).getLapses() == 1);

            stall(nodes);

            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(instance(address).getHeld()).isTrue());
        }
    }

    /** Blocks the disk for three seconds, and returns a time just before it recovered. */
    private static long stall(NodeProcesses nodes) {
        try (Strace hang = Strace.record(
                nodes.process("n1").pid(), "-e", "trace=fdatasync", "-e", "inject=fdatasync:delay_enter=60000000")) {
            InstanceKey other = KEY.toBuilder().setInstanceId("b").build();
            assertThatThrownBy(() -> register(nodes.address("n1"), other, Duration.ofSeconds(3)))
                    .hasMessageFindingMatch("UNAVAILABLE|DEADLINE_EXCEEDED");
            assertThat(hang.calls()).isNotEmpty();
            return System.nanoTime();
        }
    }

    private static void register(String address, InstanceKey key, Duration deadline) {
        register(address, key, deadline, 8_000);
    }

    private static void register(String address, InstanceKey key, Duration deadline, int ttlMillis) {
        RegisterRequest.Builder request = RegisterRequest.newBuilder();
        request.getInstanceBuilder().setKey(key).getLeaseBuilder().setTtlMillis(ttlMillis);
        call(
                address,
                channel -> RegistrationServiceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(deadline)
                        .register(request.build()));
    }

    private static Instance instance(String address) {
        GetInstanceRequest request = GetInstanceRequest.newBuilder().setKey(KEY).build();
        return call(
                        address,
                        channel -> DiscoveryServiceGrpc.newBlockingStub(channel).getInstance(request))
                .getInstance();
    }
}
