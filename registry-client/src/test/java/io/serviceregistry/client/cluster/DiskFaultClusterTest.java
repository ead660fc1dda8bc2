package io.serviceregistry.client.cluster;

import static io.serviceregistry.client.cluster.ClusterObserver.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RenewalStatus;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.node.testkit.Shared;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.testkit.NodeProcesses;
import io.serviceregistry.testkit.Strace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the behavior that docs/operations/runbooks.md describes for a slow or failing disk, by injecting faults into the system calls of real nodes.
 */
class DiskFaultClusterTest {
    private static final int DISK_FAILED = 72;

    private final NodeProcesses nodes;
    private final ClusterObserver observer;
    private final RegistryClient client;
    private int registered;

    DiskFaultClusterTest(@Shared SharedThreeNodeCluster cluster) {
        nodes = cluster.nodes();
        observer = cluster.observer();
        client = cluster.client();
    }

    @BeforeEach // per test, because Surefire does not report the tests of an aborted class
    void requireStrace() {
        Strace.unavailableReason().ifPresent(reason -> abort("strace cannot trace processes: " + reason));
    }

    /**
     * Uses long leases. Whether short leases survive a slow disk depends on timing, so {@code ProposerTest} covers it with a manual clock.
     */
    @Test
    void leaderWithSlowFsyncTransfersLeadership(@Shared SharedThreeNodeCluster cluster) {
        try (RegistryClient leaseClient = cluster.newLongTimeoutClient()) {
            List<Long> leases = IntStream.range(0, 50)
                    .mapToObj(i -> leaseClient.register(longLived("kept", i)).leaseId())
                    .toList();
            String faulty = leader();

            try (Strace slow = Strace.record(
                    nodes.process(faulty).pid(),
                    "-e",
                    "trace=fdatasync",
                    "-e",
                    "inject=fdatasync:delay_enter=2000000")) {
                await().atMost(WAIT_TIMEOUT).untilAsserted(() -> {
                    assertAllAreRenewed(leaseClient, leases);
                    assertThat(leader()).isNotEqualTo(faulty);
                });
                assertThat(observer.status(faulty))
                        .hasValueSatisfying(
                                status -> assertThat(status.getDiskSlowMillis()).isPositive());
                // As a follower, the slow node does not delay writes.
                IntStream.range(0, 20).forEach(i -> leaseClient.register(longLived("beside", i)));
                assertAllAreRenewed(leaseClient, leases);
                assertThat(nodes.log(faulty)).contains("The disk is slow").contains("transferring leadership to");
                assertThat(slow.calls()).anyMatch(call -> call.contains("fdatasync"));
            }

            observer.awaitLeader(client, faulty);
            assertThat(observer.instances(faulty, "kept"))
                    .hasSize(50)
                    .extracting(Instance::lapses)
                    .containsOnly(0);
        }
    }

    private static InstanceSpec longLived(String service, int number) {
        return InstanceSpec.of(InstanceKey.of(service, "i" + number)).withLease(LeasePolicy.ofTtl(Duration.ofHours(1)));
    }

    private static void assertAllAreRenewed(RegistryClient leaseClient, List<Long> leases) {
        assertThat(leaseClient.renew(leases).outcomes().values())
                .hasSameSizeAs(leases)
                .containsOnly(RenewalStatus.RENEWED);
    }

    @Test
    void leaderReportsAFollowerWhileItAcknowledgesNoEntries() {
        String faulty = follower();
        Strace stuck = Strace.attach(
                nodes.process(faulty).pid(), "-e", "trace=fdatasync", "-e", "inject=fdatasync:delay_enter=60000000");
        try (stuck) {
            await().atMost(WAIT_TIMEOUT)
                    .untilAsserted(() -> assertThat(stalledMembers()).containsExactly(faulty));
        }
        await().atMost(WAIT_TIMEOUT)
                .untilAsserted(() -> assertThat(stalledMembers()).isEmpty());
    }

    private List<String> stalledMembers() {
        return AdminCalls.of(client)
                .at(nodes.address(leader()))
                .call(AdminServiceGrpc.getStatusMethod())
                .getStalledMembersList();
    }

    /** A disk is reported as healthy ten seconds after its last slow fsync. */
    @Test
    @LongForm
    void logsRecoveryOfASlowDisk() {
        String faulty = follower();
        int before = nodes.log(faulty).length();
        try (Strace slow = Strace.record(
                nodes.process(faulty).pid(), "-e", "trace=fdatasync", "-e", "inject=fdatasync:delay_enter=2000000")) {
            register();
            await().atMost(WAIT_TIMEOUT)
                    .untilAsserted(() -> assertThat(observer.status(faulty))
                            .hasValueSatisfying(status ->
                                    assertThat(status.getDiskSlowMillis()).isPositive()));
            assertThat(slow.calls()).isNotEmpty();
        }
        await().atMost(WAIT_TIMEOUT)
                .untilAsserted(
                        () -> assertThat(nodes.log(faulty).substring(before)).contains("The disk has recovered"));
    }

    @Test
    @LongForm
    void nodeExitsOnDiskFailureAndRecoversOnRestart() {
        String faulty = follower();

        assertExitsOnFault(faulty, "fdatasync", "log_inprogress", "-e", "inject=fdatasync:error=EIO:when=1");
        assertExitsOnFault(faulty, "fdatasync", "stuck", "-e", "inject=fdatasync:delay_enter=60000000");

        String votes = raftFiles(faulty).resolve("raft-meta").toString();
        assertExitsOnFault(faulty, "fsync", "raft-meta", "-P", votes, "-e", "inject=fsync:error=EIO");
        assertExitsOnFault(
                faulty, "write,pwrite64", "raft-meta", "-P", votes, "-e", "inject=write,pwrite64:error=ENOSPC");
        assertExitsOnFault(faulty, "fsync", "raft-meta", "-P", votes + ".copy", "-e", "inject=fsync:error=EIO");
    }

    /** A power loss could otherwise undo a granted vote. */
    @ParameterizedTest
    @ValueSource(strings = {"/raft-meta>", "/raft-meta.copy>"})
    void fsyncsEachCopyOfAVote(String file) {
        String voter = follower();

        try (Strace seen = Strace.record(nodes.process(voter).pid(), "-e", "trace=fsync,sendmsg,writev,write")) {
            transferLeadershipExcluding(voter);
            await().atMost(WAIT_TIMEOUT).untilAsserted(() -> {
                List<String> calls = seen.calls();
                int written = IntStream.range(0, calls.size())
                        .filter(i ->
                                calls.get(i).contains("write(") && calls.get(i).contains(file))
                        .findFirst()
                        .orElseThrow(() -> new AssertionError("no vote yet"));
                String thread = thread(calls.get(written));
                assertThat(calls.subList(written + 1, calls.size()).stream()
                                .filter(call -> thread(call).equals(thread) && !call.contains("resumed>"))
                                .findFirst())
                        .hasValueSatisfying(next -> assertThat(next).contains("fsync(", file));
            });
        }
    }

    /** Each fsync takes as long as the longest election round on fast disks. */
    @Test
    @LongForm
    void nodesWithSlowDisksReplaceAKilledLeader() {
        String killed = leader();
        List<Strace> slow = new ArrayList<>();
        try {
            nodes.ids().stream()
                    .filter(id -> !id.equals(killed))
                    .forEach(id -> slow.add(Strace.attach(
                            nodes.process(id).pid(),
                            "-e",
                            "trace=fsync,fdatasync",
                            "-e",
                            "inject=fsync,fdatasync:delay_enter=1000000")));
            nodes.kill(killed);

            await().atMost(WAIT_TIMEOUT).ignoreExceptions().untilAsserted(this::register);
        } finally {
            slow.forEach(Strace::close);
            nodes.start(killed);
            observer.awaitReady();
        }
    }

    private static String thread(String call) {
        return call.substring(0, call.indexOf(' '));
    }

    private void assertExitsOnFault(String faulty, String calls, String message, String... options) {
        int before = nodes.log(faulty).length();
        try (Strace fault = Strace.record(nodes.process(faulty).pid(), with(options, "-e", "trace=" + calls))) {
            if (calls.equals("fdatasync")) {
                register();
            } else {
                transferLeadershipExcluding(faulty);
            }
            await().atMost(WAIT_TIMEOUT)
                    .untilAsserted(() -> assertThat(nodes.log(faulty).substring(before))
                            .as(calls)
                            .contains(message)
                            .contains("exit code " + DISK_FAILED));
            assertThat(fault.calls()).as(calls).isNotEmpty();
        }
        // Wait only after strace has detached: while it delays a system call, the process's exit is not visible.
        assertThat(nodes.awaitExit(faulty, WAIT_TIMEOUT)).as(calls).isEqualTo(DISK_FAILED);
        register(); // the other nodes still accept writes
        nodes.start(faulty);
        observer.awaitReady();
    }

    /** Returns the directory with a node's log, term and vote. */
    private Path raftFiles(String id) {
        try (Stream<Path> groups = Files.list(nodes.dataDirectory(id).resolve("raft"))) {
            return groups.findFirst().orElseThrow().resolve("current");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String[] with(String[] options, String... more) {
        String[] all = new String[more.length + options.length];
        System.arraycopy(more, 0, all, 0, more.length);
        System.arraycopy(options, 0, all, more.length, options.length);
        return all;
    }

    /** Causes an election in which the given node only votes, and is neither the old nor the new leader. */
    private void transferLeadershipExcluding(String voter) {
        String from = leader();
        String to = nodes.ids().stream()
                .filter(id -> !id.equals(voter) && !id.equals(from))
                .findFirst()
                .orElseThrow();
        observer.awaitLeader(client, to);
    }

    private void register() {
        client.register(
                InstanceSpec.of(InstanceKey.of("written", "w" + registered++)).withLease(LeasePolicy.withoutTtl()));
    }

    private String leader() {
        return await().atMost(WAIT_TIMEOUT)
                .until(observer::leader, found -> found.isPresent())
                .orElseThrow();
    }

    private String follower() {
        String leader = leader();
        return nodes.ids().stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();
    }
}
