package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.datadir.ClusterRecovery;
import io.serviceregistry.node.datadir.DataDirectorySalvage;
import io.serviceregistry.node.datadir.RestoreOptions;
import io.serviceregistry.node.peer.OldClusterDetector;
import io.serviceregistry.proto.v1.AcquireLockRequest;
import io.serviceregistry.proto.v1.FederationServiceGrpc;
import io.serviceregistry.proto.v1.LockServiceGrpc;
import io.serviceregistry.proto.v1.OpenSessionRequest;
import io.serviceregistry.proto.v1.Remote;
import io.serviceregistry.proto.v1.ResumeLocksRequest;
import io.serviceregistry.proto.v1.SetRemoteRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecoveredLocksClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    @Test
    void aRecoveredClusterWaitsForEarlierHoldersAndLearnsOfAMovedHome() throws Exception {
        try (InProcessCluster east = start("east");
                InProcessCluster west = start("west")) {
            link(east, west, List.of());
            link(west, east, List.of("jobs"));
            Path older = salvage(east, "older");
            east.start("n1");
            link(east, west, List.of("jobs"));
            link(west, east, List.of());
            long earlierToken = tryLock(east, "default");
            Path newer = salvage(east, "newer");

            Files.move(east.config("n1").node().dataDir(), directory.resolve("lost"));
            ClusterRecovery.run(
                    east.config("n1"), older, RestoreOptions.DEFAULT, OldClusterDetector::findEvidence, step -> {});
            east.start("n1");

            await().atMost(TIMEOUT).untilAsserted(() -> {
                assertThat(east.status("n1").getReady()).isTrue();
                assertThat(east.status("n1").getLocksSuspendedReason())
                        .contains("--skip-wait")
                        .doesNotContain("--skip-remotes");
            });
            assertThat(tryLock(east, "default")).isZero();

            assertThat(LockServiceGrpc.newBlockingStub(east.channel("n1"))
                            .resumeLocks(ResumeLocksRequest.newBuilder()
                                    .setSkipWait(true)
                                    .build())
                            .getUnchanged())
                    .isFalse();

            assertThat(tryLock(east, "default")).isGreaterThan(earlierToken);
            assertThatThrownBy(() -> tryLock(east, "jobs")).hasMessageContaining("the home of the namespace jobs");
            for (boolean besideOld : List.of(false, true)) {
                assertThatThrownBy(() -> ClusterRecovery.run(
                                east.config("n1"),
                                newer,
                                new RestoreOptions(besideOld, null),
                                OldClusterDetector::findEvidence,
                                step -> {}))
                        .hasMessageContaining("is still running: n1 of cluster east-r");
            }
        }
    }

    private InProcessCluster start(String id) throws Exception {
        return new InProcessCluster(1, directory.resolve(id), InProcessCluster.QUICK_STOP, id, Optional.empty());
    }

    private Path salvage(InProcessCluster cluster, String name) throws Exception {
        cluster.stop("n1");
        DataDirectorySalvage.of(cluster.config("n1"), "1").writeTo(directory.resolve(name));
        return directory.resolve(name);
    }

    private static void link(InProcessCluster from, InProcessCluster to, List<String> homes) {
        SetRemoteRequest request = SetRemoteRequest.newBuilder()
                .setRemote(Remote.newBuilder()
                        .setName("other")
                        .addAddresses("127.0.0.1:" + to.port("n1", PortType.GRPC))
                        .addNamespaces("default")
                        .addAllHomeNamespaces(homes))
                .build();
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> FederationServiceGrpc.newBlockingStub(from.channel("n1"))
                        .setRemote(request)
                        .hasHeader());
    }

    private static long tryLock(InProcessCluster cluster, String namespace) {
        var locks = LockServiceGrpc.newBlockingStub(cluster.channel("n1"));
        long session = locks.openSession(OpenSessionRequest.newBuilder()
                        .setNamespace(namespace)
                        .setName("job")
                        .build())
                .getSession()
                .getId();
        return locks.acquireLock(AcquireLockRequest.newBuilder()
                        .setNamespace(namespace)
                        .setName("job")
                        .setSessionId(session)
                        .build())
                .getToken();
    }
}
