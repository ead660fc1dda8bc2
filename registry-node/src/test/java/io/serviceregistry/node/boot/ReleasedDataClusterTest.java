package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.serviceregistry.internal.ReplicaFeatureLevels;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.datadir.BackupRestore;
import io.serviceregistry.node.datadir.RestoreOptions;
import io.serviceregistry.node.testkit.Released;
import io.serviceregistry.proto.v1.BackupRequest;
import io.serviceregistry.testkit.NodeProcesses;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that this version reads the data directories and the backup of each release without loss. */
class ReleasedDataClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String DATA = "data.zip";
    private static final String BACKUP = "registry.backup";
    private static final String EXPECTED_STATE = "answers.txt";
    private static final String CLUSTER_DATA = "cluster.zip";
    private static final String CLUSTER_STATE = "cluster-answers.txt";
    private static final String SETTINGS = """
            backup:
              keep: 0
            raft:
              snapshot-entries: 100
            kv:
              enabled: true
            storm:
              max-hold: 24h
            stop:
              drain: 100ms
              leadership: 500ms
            """;

    private static final String FREQUENT_CHECKS = "agreement: {interval-entries: 1}\n";

    @TempDir
    private Path directory;

    @BeforeAll
    static void writeFixturesOfThisRelease(@TempDir Path scratch) throws Exception {
        if (Released.isWritten()) {
            write(Released.written(), scratch.resolve("single"));
            writeCluster(Released.written(), scratch.resolve("cluster"));
        }
    }

    static List<Path> releases() {
        return Released.folders();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void opensTheDataDirectoryOfAReleaseWithoutLoss(Path release) throws Exception {
        unzip(Files.readAllBytes(release.resolve(DATA)), directory);
        try (InProcessCluster nodes = new InProcessCluster(1, directory, SETTINGS)) {
            awaitReady(nodes, "n1");
            catalog(nodes, "n1").assertComplete(Files.readString(release.resolve(EXPECTED_STATE)));
            assertThat(nodes.faults()).isEmpty();
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void restoresTheBackupOfAReleaseWithoutLoss(Path release) throws Exception {
        try (InProcessCluster nodes = InProcessCluster.stopped(1, directory, SETTINGS, "restored")) {
            // The addresses in the backup are not probed, because another test may use these ports now.
            BackupRestore.run(
                    nodes.config("n1"),
                    release.resolve(BACKUP),
                    RestoreOptions.DEFAULT,
                    (_, _, _, _) -> Optional.empty(),
                    _ -> {});
            nodes.start("n1");
            awaitReady(nodes, "n1");
            assertThat(withoutCounters(catalog(nodes, "n1").text()))
                    .isEqualTo(withoutCounters(Files.readString(release.resolve(EXPECTED_STATE))));
            assertThat(nodes.faults()).isEmpty();
        }
    }

    /** Only n1 and n3 return at first. The latter has missed all writes, so it receives the entries of the release from the new leader. */
    @ParameterizedTest
    @MethodSource("releases")
    void aQuorumOfAKilledClusterServesItsDataAndTheThirdNodeJoinsLater(Path release) throws Exception {
        unzip(Files.readAllBytes(release.resolve(CLUSTER_DATA)), directory);
        try (InProcessCluster nodes = InProcessCluster.stopped(3, directory, SETTINGS + FREQUENT_CHECKS)) {
            List<String> quorum = List.of("n1", "n3");
            quorum.forEach(nodes::startAsync);
            for (String id : quorum) {
                awaitReady(nodes, id);
                assertThat(nodes.status(id).getFeatureLevel()).isEqualTo(levelAfterUpgradeFrom(release));
                catalog(nodes, id).assertComplete(Files.readString(release.resolve(CLUSTER_STATE)));
            }
            quorum.forEach(id -> catalog(nodes, id).registerAnother("through-" + id));

            nodes.start("n2");
            awaitReady(nodes, "n2");

            assertThat(catalog(nodes, "n2").text())
                    .contains("through-n1", "through-n3")
                    .isEqualTo(catalog(nodes, "n1").text());
            long joinedIndex = nodes.status("n2").getCommitIndex();
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(nodes.ids().stream().map(nodes::status))
                            .allMatch(status -> status.getAgreedIndex() > joinedIndex && !status.hasDivergence()));
            assertThat(nodes.faults()).isEmpty();
        }
    }

    /** A level that this version serves is held for a rollback, and a lower one rises only as far as it must. */
    private static int levelAfterUpgradeFrom(Path release) {
        return Math.max(
                FeatureLevel.OLDEST_SERVED,
                ReplicaFeatureLevels.of(release.getFileName().toString()).orElse(0));
    }

    /** Removes revisions, timestamps and renewal counts. A restore advances the revision and renews all live leases. */
    private static String withoutCounters(String catalogText) {
        return catalogText
                .replaceAll("(?m)^ *([a-z]+_revision|[a-z]+_at_millis|renewals): \\d+\n", "")
                .replaceAll("since_millis: \\d+", "since_millis: set");
    }

    private static void write(Path release, Path directory) throws Exception {
        try (InProcessCluster nodes = new InProcessCluster(1, directory, SETTINGS)) {
            awaitReady(nodes, "n1");
            catalog(nodes, "n1").fill();
            save(nodes, release);
        }
        Files.write(release.resolve(DATA), zip(directory));
    }

    /** Kills n3 before the first write, and the other nodes after the last, which follows a snapshot. */
    private static void writeCluster(Path release, Path directory) throws Exception {
        try (NodeProcesses nodes = NodeProcesses.started(3, directory, SETTINGS + FREQUENT_CHECKS)) {
            ManagedChannel channel = NettyChannelBuilder.forTarget(nodes.address("n1"))
                    .usePlaintext()
                    .build();
            try {
                ReleasedCatalog catalog = new ReleasedCatalog(channel);
                catalog.awaitConsistencyCheck();
                nodes.kill("n3");
                await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> catalog.registerAnother("first"));
                catalog.fill();
                catalog.registerAnother("last");
                Files.writeString(release.resolve(CLUSTER_STATE), catalog.text());
            } finally {
                channel.shutdownNow();
            }
        }
        Files.write(release.resolve(CLUSTER_DATA), zip(directory));
    }

    private static void save(InProcessCluster nodes, Path release) throws IOException {
        Files.createDirectories(release);
        Files.writeString(release.resolve(EXPECTED_STATE), catalog(nodes, "n1").text());
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        var parts = nodes.admin("n1").backup(BackupRequest.getDefaultInstance());
        while (parts.hasNext()) {
            parts.next().getContent().writeTo(backup);
        }
        Files.write(release.resolve(BACKUP), backup.toByteArray());
    }

    private static ReleasedCatalog catalog(InProcessCluster nodes, String id) {
        return new ReleasedCatalog(nodes.channel(id));
    }

    private static void awaitReady(InProcessCluster nodes, String id) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(nodes.status(id).getReady()).isTrue());
    }

    /** Returns an archive of the data directories, without the configuration files and the output beside them. */
    private static byte[] zip(Path from) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes);
                Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(Files::isRegularFile)
                    .filter(each -> !each.getParent().equals(from))
                    .sorted()
                    .toList()) {
                zip.putNextEntry(new ZipEntry(from.relativize(file).toString()));
                Files.copy(file, zip);
                Files.delete(file);
            }
        }
        return bytes.toByteArray();
    }

    private static void unzip(byte[] bytes, Path to) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(bytes))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = to.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
    }
}
