package io.serviceregistry.node.boot;

import static io.serviceregistry.node.testkit.NodeProcessSteps.TIMEOUT;
import static io.serviceregistry.node.testkit.NodeProcessSteps.awaitKnownVersions;
import static io.serviceregistry.node.testkit.NodeProcessSteps.awaitRefusal;
import static io.serviceregistry.node.testkit.NodeProcessSteps.awaitVoters;
import static io.serviceregistry.node.testkit.NodeProcessSteps.call;
import static io.serviceregistry.node.testkit.NodeProcessSteps.copy;
import static io.serviceregistry.node.testkit.NodeProcessSteps.discover;
import static io.serviceregistry.node.testkit.NodeProcessSteps.generation;
import static io.serviceregistry.node.testkit.NodeProcessSteps.register;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.proto.v1.AcquireLockRequest;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.LockServiceGrpc;
import io.serviceregistry.proto.v1.OpenSessionRequest;
import io.serviceregistry.proto.v1.ResumeLocksRequest;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.NodeProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the return of a majority on earlier directories: from before a recovery, or from volume snapshots. */
@LongForm
class ReturningMajorityClusterTest {
    private static final List<String> LOST = List.of("n1", "n2");

    @TempDir
    private Path directory;

    @Test
    void theOldHistoryNeitherServesNorReplacesTheRecoveredOne() throws Exception {
        try (NodeProcesses nodes = NodeProcesses.started(3, directory)) {
            awaitVoters(nodes);
            nodes.ids().forEach(nodes::kill);
            Path backup = salvage(nodes, "n3");
            // The old history continues in a higher term.
            nodes.startAndAwait();
            awaitVoters(nodes);
            nodes.ids().forEach(nodes::kill);
            for (String id : LOST) {
                Files.move(nodes.dataDirectory(id), directory.resolve("old-" + id));
            }
            assertThat(nodes.ids()).allMatch(id -> nodes.recover(id, backup) == 0);
            nodes.startAndAwait();
            awaitVoters(nodes);

            swap(nodes, "recovered-", "old-");
            LOST.forEach(nodes::start);

            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(LOST)
                            .allSatisfy(
                                    id -> assertThat(nodes.log(id)).contains("is from before the latest recovery")));
            nodes.ids().forEach(nodes::kill);
            // The refusal also holds after a restart, while no recovered member responds.
            int logged = nodes.log("n1").length();
            nodes.start("n1");
            await().atMost(TIMEOUT)
                    .until(() -> nodes.log("n1").substring(logged).contains("start.refused"));
            nodes.kill("n1");
            assertThat(nodes.recover("n3", salvage(nodes, "n1"))).isEqualTo(ExitCode.BACKUP_REFUSED.number());

            swap(nodes, "old-", "recovered-");
            nodes.startAndAwait();
            awaitVoters(nodes);

            // A member that has lost its recovered directory still reports the recovery.
            nodes.kill("n3");
            Files.move(nodes.dataDirectory("n3"), directory.resolve("lost-n3"));
            nodes.start("n3");
            await().atMost(TIMEOUT).until(() -> nodes.log("n3").contains("waiting to be added"));
            swap(nodes, "recovered-", "old-");
            Path refusal = nodes.dataDirectory("n1").resolve("start.refused");
            Files.delete(refusal);
            nodes.start("n1");
            await().atMost(TIMEOUT).until(() -> Files.exists(refusal));

            // The operator can decide for the old history.
            List.of("n1", "n3").forEach(nodes::kill);
            for (String id : LOST) {
                Files.delete(nodes.dataDirectory(id).resolve("start.refused"));
                nodes.start(id);
            }
            register(nodes.address("n1"));
        }
    }

    @Test
    void aRecoveryYieldsToAMajorityThatReturnsFirstAndKeepsItsWrites() throws Exception {
        try (NodeProcesses nodes = NodeProcesses.started(3, directory)) {
            awaitVoters(nodes);
            nodes.ids().forEach(nodes::kill);
            Path backup = salvage(nodes, "n3");
            nodes.withMemberList(id -> (LOST.contains(id) ? nodes.ids() : List.of(id))
                    .stream().map(nodes::member).toList());
            assertThat(nodes.recover("n3", backup)).isZero();

            LOST.forEach(nodes::start);
            register(nodes.address("n1"));
            nodes.start("n3");
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(nodes.log("n3")).contains("was recovered, but the former cluster"));

            nodes.kill("n3");
            LOST.forEach(nodes::kill);
            assertThat(nodes.recover("n1", backup)).isEqualTo(ExitCode.BACKUP_REFUSED.number());
            assertThat(nodes.log("n1")).contains("has later writes than the salvaged backup");

            assertThat(nodes.recover("n3", salvage(nodes, "n1"))).isZero();
            assertThat(nodes.log("n3")).contains("restored 1 instances");
            nodes.start("n3");
            register(nodes.address("n3"));
        }
    }

    @Test
    void copiesOfAMajorityNeverServeBesideTheMemberThatHasLaterWrites() throws Exception {
        try (NodeProcesses nodes = NodeProcesses.started(3, directory)) {
            awaitVoters(nodes);
            nodes.ids().forEach(nodes::kill);
            for (String id : LOST) {
                copy(nodes.dataDirectory(id), directory.resolve("copy-" + id));
            }
            Map<String, Long> copied = nodes.ids().stream()
                    .collect(Collectors.toMap(id -> id, id -> generation(nodes.dataDirectory(id), id)));
            nodes.startAndAwait();
            await().atMost(TIMEOUT)
                    .until(() -> nodes.ids().stream()
                            .allMatch(id -> generation(nodes.dataDirectory("n3"), id) > copied.get(id)));

            swap(nodes, "current-", "copy-");
            LOST.forEach(nodes::start);
            for (String id : LOST) {
                awaitRefusal(nodes, id, "is an outdated copy");
            }

            // The operator decides for the copies, and then starts the third member by mistake.
            nodes.ids().forEach(nodes::kill);
            for (String id : LOST) {
                Files.delete(nodes.dataDirectory(id).resolve("start.refused"));
                nodes.start(id);
            }
            register(nodes.address("n1"));
            await("the copies to record their quorum")
                    .atMost(TIMEOUT)
                    .until(() ->
                            LOST.stream().allMatch(id -> generation(nodes.dataDirectory(id), id) > copied.get(id)));
            nodes.start("n3");
            awaitRefusal(nodes, "n3", "has run with other copies");

            swap(nodes, "copy-", "current-");
            LOST.forEach(nodes::start);
            register(nodes.address("n1"));
            Files.delete(nodes.dataDirectory("n3").resolve("start.refused"));
            awaitVoters(nodes);
        }
    }

    @Test
    void aRecentSnapshotDoesNotElectALaggingNodeBesideTheMemberThatHasLaterWrites() throws Exception {
        // n1 is the last to start an election.
        try (NodeProcesses nodes = NodeProcesses.planned(3, directory, NodeEnvironment.LOOPBACK)
                .withHttp(3)
                .withSettings(
                        id -> id.equals("n1") ? "raft: {election-timeout-min: 20s, election-timeout-max: 30s}" : "")
                .startAndAwait()) {
            awaitKnownVersions(nodes);
            nodes.kill("n3");
            Path snapshot = directory.resolve("snapshot");
            nodes.process("n2").pause();
            copy(nodes.dataDirectory("n2"), snapshot);
            nodes.process("n2").resume();
            register(nodes.address("n1"));
            assertThat(discover(nodes, "n1")).contains("10.0.0.1");
            nodes.kill("n2");
            Files.move(nodes.dataDirectory("n2"), directory.resolve("current"));
            Files.move(snapshot, nodes.dataDirectory("n2"));

            List.of("n2", "n3").forEach(nodes::start);

            assertThat(nodes.ids())
                    .allSatisfy(id -> assertThat(discover(nodes, id)).contains("10.0.0.1"));
        }
    }

    @Test
    void snapshotsOfDifferentAgesNeedARecoveryWhichReusesNoFencingToken() throws Exception {
        try (NodeProcesses nodes = NodeProcesses.planned(3, directory, NodeEnvironment.LOOPBACK)
                .withHttp(3)
                .startAndAwait()) {
            awaitKnownVersions(nodes);
            for (String id : LOST) {
                nodes.kill(id);
                copy(nodes.dataDirectory(id), directory.resolve("copy-" + id));
                nodes.start(id);
            }
            register(nodes.address("n3"));
            assertThat(discover(nodes, "n3")).contains("10.0.0.1");
            await().atMost(TIMEOUT)
                    .until(() -> LOST.stream()
                            .allMatch(id -> generation(nodes.dataDirectory("n3"), id)
                                    > generation(directory.resolve("copy-" + id), id)));
            // The directory of n3 is now the newest snapshot, and lacks the lock.
            nodes.kill("n3");
            long lostToken = acquireLock(nodes.address("n1"));
            swap(nodes, "lost-", "copy-");
            nodes.start("n3");
            await("n3 to respond, so that it can report the copies")
                    .atMost(TIMEOUT)
                    .ignoreExceptions()
                    .untilAsserted(() -> call(
                            nodes.address("n3"),
                            channel -> AdminServiceGrpc.newBlockingStub(channel)
                                    .status(StatusRequest.getDefaultInstance())));
            LOST.forEach(nodes::start);

            for (String id : LOST) {
                awaitRefusal(nodes, id, "--salvage");
                Files.delete(nodes.dataDirectory(id).resolve("start.refused"));
                awaitRefusal(nodes, id, "is an outdated copy");
            }
            nodes.ids().forEach(nodes::kill);
            Path backup = salvage(nodes, "n3");
            assertThat(nodes.ids()).allMatch(id -> nodes.recover(id, backup) == 0);
            nodes.startAndAwait();

            assertThat(discover(nodes, "n1")).contains("10.0.0.1");
            assertThat(acquireLock(nodes.address("n1"))).isGreaterThan(lostToken);
        }
    }

    @Test
    void aMovedClusterIgnoresANewNodeAtAFormerAddressAndStopsAnOldCopy() throws Exception {
        try (NodeProcesses nodes = NodeProcesses.started(3, directory)) {
            awaitKnownVersions(nodes);
            nodes.kill("n1");
            String spare = nodes.addMember();
            Path old = Files.move(nodes.dataDirectory("n1"), directory.resolve("old"));
            copy(old, nodes.dataDirectory(spare));
            nodes.withMemberList(id -> id.equals("n1")
                    ? List.of(nodes.member("n1"))
                    : List.of(nodes.member(spare).withId("n1"), nodes.member("n2"), nodes.member("n3")));
            List<String> others = List.of("n2", "n3");
            others.forEach(nodes::kill);
            List.of(spare, "n2", "n3").forEach(nodes::start);
            await().atMost(TIMEOUT)
                    .until(() -> others.stream()
                            .allMatch(id -> generation(nodes.dataDirectory(id), "n1") > generation(old, "n1")));

            nodes.start("n1");
            register(nodes.address("n1"));

            nodes.kill("n1");
            Files.move(nodes.dataDirectory("n1"), directory.resolve("unrelated"));
            Files.move(old, nodes.dataDirectory("n1"));
            nodes.start("n1");
            awaitRefusal(nodes, "n1", "is an outdated copy");
        }
    }

    private void swap(NodeProcesses nodes, String aside, String mounted) throws IOException {
        for (String id : LOST) {
            nodes.kill(id);
            Files.move(nodes.dataDirectory(id), directory.resolve(aside + id));
            Files.move(directory.resolve(mounted + id), nodes.dataDirectory(id));
        }
    }

    /** Ends the wait of a recovered cluster, and returns the fencing token of a lock. */
    private static long acquireLock(String address) {
        return await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(
                        () -> call(address, channel -> {
                            LockServiceGrpc.LockServiceBlockingStub locks = LockServiceGrpc.newBlockingStub(channel);
                            locks.resumeLocks(ResumeLocksRequest.newBuilder()
                                    .setSkipWait(true)
                                    .build());
                            long session = locks.openSession(OpenSessionRequest.newBuilder()
                                            .setName("primary")
                                            .build())
                                    .getSession()
                                    .getId();
                            return locks.acquireLock(AcquireLockRequest.newBuilder()
                                            .setName("primary")
                                            .setSessionId(session)
                                            .build())
                                    .getToken();
                        }),
                        token -> token > 0);
    }

    private Path salvage(NodeProcesses nodes, String id) {
        Path backup = directory.resolve(id + ".backup");
        assertThat(nodes.startTool(id, "--salvage", backup.toString()).awaitExit())
                .isZero();
        return backup;
    }
}
