package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.identity.DirectoryVersion;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.NodeProcesses;
import io.serviceregistry.testkit.SystemCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the return of a majority on earlier directories: from before a recovery, or from volume snapshots. */
@LongForm
class ReturningMajorityClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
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
                SystemCommand.run(List.of(
                        "cp",
                        "-a",
                        nodes.dataDirectory(id).toString(),
                        directory.resolve("copy-" + id).toString()));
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
            awaitVoters(nodes);
            await().atMost(TIMEOUT)
                    .until(() -> nodes.ids().stream().allMatch(id -> generation(nodes.dataDirectory(id), id) > 0));
            nodes.kill("n3");
            Path snapshot = directory.resolve("snapshot");
            nodes.process("n2").pause();
            SystemCommand.run(List.of("cp", "-a", nodes.dataDirectory("n2").toString(), snapshot.toString()));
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

    /** Returns the first response to a linearizable lookup that is not a server error. */
    private static String discover(NodeProcesses nodes, String id) {
        HttpClient client = HttpClient.newHttpClient();
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + nodes.member(id).http() + "/discover/orders"))
                .build();
        return await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(
                        () -> client.send(request, HttpResponse.BodyHandlers.ofString()),
                        response -> response.statusCode() < 500)
                .body();
    }

    private static long generation(Path data, String id) {
        try (var file = Files.newInputStream(data.resolve("voters.properties"))) {
            Properties voters = new Properties();
            voters.load(file);
            return DirectoryVersion.parse(voters.getProperty("directory." + id, "0,,0,0"))
                    .generation();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void awaitRefusal(NodeProcesses nodes, String id, String cause) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(nodes.dataDirectory(id).resolve("start.refused"))
                        .content()
                        .contains(cause));
    }

    private static void register(String address) {
        RegisterRequest.Builder request = RegisterRequest.newBuilder();
        request.getInstanceBuilder().getLeaseBuilder().setTtlMillis(600_000);
        request.getInstanceBuilder().getKeyBuilder().setService("orders").setInstanceId("a");
        request.getInstanceBuilder().addEndpointsBuilder().setUri("http://10.0.0.1:80");
        await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
            ManagedChannel channel = Grpc.newChannelBuilder(address, InsecureChannelCredentials.create())
                    .build();
            try {
                RegistrationServiceGrpc.newBlockingStub(channel).register(request.build());
            } finally {
                channel.shutdownNow();
            }
        });
    }

    private void swap(NodeProcesses nodes, String aside, String mounted) throws IOException {
        for (String id : LOST) {
            nodes.kill(id);
            Files.move(nodes.dataDirectory(id), directory.resolve(aside + id));
            Files.move(directory.resolve(mounted + id), nodes.dataDirectory(id));
        }
    }

    private Path salvage(NodeProcesses nodes, String id) {
        Path backup = directory.resolve(id + ".backup");
        assertThat(nodes.startTool(id, "--salvage", backup.toString()).awaitExit())
                .isZero();
        return backup;
    }

    private static void awaitVoters(NodeProcesses nodes) {
        for (String address : nodes.addresses()) {
            ManagedChannel channel = Grpc.newChannelBuilder(address, InsecureChannelCredentials.create())
                    .build();
            try {
                await().atMost(TIMEOUT)
                        .ignoreExceptions()
                        .until(() -> AdminServiceGrpc.newBlockingStub(channel)
                                .status(StatusRequest.getDefaultInstance())
                                .getReady());
            } finally {
                channel.shutdownNow();
            }
        }

        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(nodes.ids())
                        .allSatisfy(id -> assertThat(nodes.dataDirectory(id).resolve("voters.properties"))
                                .content()
                                .containsPattern("first-ready-millis=[1-9]")));
    }
}
