package io.serviceregistry.node.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.codec.file.BackupFile;
import io.serviceregistry.node.codec.file.BackupMetadata;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.NodeConfigLoader;
import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.peer.OldClusterDetector;
import io.serviceregistry.node.raft.storage.LogSalvage;
import io.serviceregistry.node.testkit.Fixtures;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterRecoveryTest {
    @TempDir
    private Path directory;

    @Test
    void allMembersGetTheSameNewIdFromAnUnchangedConfiguration() throws Exception {
        Path backup = backupOf("prod");
        recover("n1", backup);
        recover("n2", backup);

        assertThat(config("n1").cluster().id())
                .matches("prod-r[0-9a-f]{8}")
                .isEqualTo(config("n2").cluster().id());
        assertThat(config("n1").cluster().configuredId()).isEqualTo("prod");
    }

    @Test
    void theFormerDataIsMovedAsideOnceAndOtherFilesStay() throws Exception {
        Path data = survivor();
        Files.writeString(data.resolve("node.key"), "key");
        Path backup = backupOf("prod");

        assertThat(recover("n1", backup)).contains("moved the former data to " + data.resolve("before-recovery-1"));
        assertThat(data.resolve("before-recovery-1/raft/log")).hasContent("entries");
        assertThat(data.resolve("node.key")).hasContent("key");

        Map<Path, String> recovered = files(data);
        assertThat(recover("n1", backup)).contains("nothing changed");
        assertThat(files(data)).isEqualTo(recovered);
    }

    @Test
    void anInterruptedRecoveryBlocksTheStartAndCanBeRepeated() throws Exception {
        Path data = survivor();
        Path moving = Files.createDirectory(data.resolve(DataDirectory.RECOVERY_STAGING));
        Files.move(data.resolve("raft"), moving.resolve("raft"));
        assertThatThrownBy(() -> DataDirectory.open(data, "prod", "n1")).hasMessageContaining("was interrupted");

        recover("n1", backupOf("prod"));

        assertThat(data.resolve("before-recovery-1/raft/log")).hasContent("entries");
        DataDirectory.open(data, config("n1").cluster().id(), "n1").close();
    }

    @Test
    void aBackupOfAnotherClusterAndARunningNodeAreRejected() throws Exception {
        Path data = survivor();
        Map<Path, String> before = files(data);

        assertThatThrownBy(() -> recover("n1", backupOf("staging"))).hasMessageContaining("is of cluster staging");
        try (DataDirectory running = DataDirectory.open(data, "prod", "n1")) {
            assertThatThrownBy(() -> recover("n1", backupOf("prod"))).hasMessageContaining("is in use");
            assertThatThrownBy(() -> DataDirectorySalvage.of(config("n1"), "1"))
                    .hasMessageContaining("stop the node first");
            assertThat(running.raft()).exists();
        }
        assertThat(files(data)).isEqualTo(before);
    }

    @Test
    void aRecoveredClusterCanBeSalvagedWithoutAChangeAndRecoveredAgain() throws Exception {
        recover("n1", backupOf("prod"));
        String firstId = config("n1").cluster().id();
        Map<Path, String> before = files(directory.resolve("n1"));
        Path salvaged = directory.resolve("salvaged");

        DataDirectorySalvage salvage = DataDirectorySalvage.of(config("n1"), "1");
        salvage.writeTo(salvaged);

        assertThat(files(directory.resolve("n1"))).isEqualTo(before);
        assertThat(salvage.report()).last().asString().contains("salvaged 1 instances", "last term 2, last index 5");
        assertThatThrownBy(() -> salvage.writeTo(salvaged)).hasMessageContaining("exists");
        recover("n1", salvaged);
        assertThat(config("n1").cluster().id()).startsWith("prod-r").isNotEqualTo(firstId);
    }

    @Test
    void aDamagedRecoveryIsNotReportedAsComplete() throws Exception {
        Path backup = backupOf("prod");
        recover("n1", backup);
        for (Path file : files(directory.resolve("n1")).keySet()) {
            if (file.getFileName().toString().startsWith("snapshot.")) {
                Files.writeString(file, "damaged");
            }
        }

        assertThatThrownBy(() -> recover("n1", backup)).hasMessageContaining("is now unreadable");
    }

    @Test
    void theLockWaitCanBeCorrectedBeforeTheFirstStart() throws Exception {
        Path backup = backupOf("prod");
        assertThat(recover("n1", backup)).contains("lock wait 180 s");

        assertThat(recover(config("n1"), backup, Duration.ZERO)).contains("lock wait 0 s");
    }

    @Test
    void aBackupOfTheLowestLevelIsRecoveredWithSuspendedLocks() throws Exception {
        recover("n1", backupOf("prod"));

        StateImage stored = LogSalvage.of(
                        directory.resolve("n1/raft"), config("n1").cluster().id())
                .image();
        assertThat(stored.featureLevel()).isEqualTo(FeatureLevel.REPEATABLE_RECOVERY);
        assertThat(stored.locks().fence().blocks("default")).isTrue();
    }

    @Test
    void replacingADirectoryThatHasServedCausesAWarning() throws Exception {
        recover("n1", backupOf("prod", "payments/p1"));
        assertThat(recover("n1", backupOf("prod", "payments/p2"))).doesNotContain("WARNING");
        Files.createFile(directory.resolve("n1/log.created"));

        assertThat(recover("n1", backupOf("prod", "payments/p3")))
                .contains("may have writes that the recovered cluster lacks");
    }

    private Path survivor() throws Exception {
        Path data = directory.resolve("n1");
        DataDirectory.open(data, "prod", "n1").close();
        Files.writeString(Files.createDirectory(data.resolve("raft")).resolve("log"), "entries");
        return data;
    }

    private String recover(String node, Path backup) throws StartException {
        return recover(config(node), backup, null);
    }

    private static String recover(NodeConfig config, Path backup, @Nullable Duration lockWait) throws StartException {
        RestoreOptions options = new RestoreOptions(true, lockWait);
        return ClusterRecovery.run(config, backup, options, OldClusterDetector::findEvidence, step -> {});
    }

    private NodeConfig config(String node) {
        return NodeConfigLoader.parse("""
                cluster:
                  id: prod
                  members:
                    - {id: n1, grpc: "127.0.0.1:1", peer: "127.0.0.1:2", raft: "127.0.0.1:3"}
                    - {id: n2, grpc: "127.0.0.1:4", peer: "127.0.0.1:5", raft: "127.0.0.1:6"}
                node: {id: %s, data-dir: "%s"}
                """.formatted(node, directory.resolve(node)), Map.of());
    }

    private Path backupOf(String clusterId) throws IOException {
        return backupOf(clusterId, "payments/p1");
    }

    private Path backupOf(String clusterId, String instance) throws IOException {
        RegistryState state = new RegistryState(StateImage.empty());
        state.beginEntry(new LogEntryHeader(2, 5, 2, 0));
        state.apply(LoggedCommand.internal(Fixtures.register(instance)));
        Path file = directory.resolve(clusterId + ".backup");
        try (OutputStream out = Files.newOutputStream(file)) {
            BackupFile.write(
                    new CatalogView(state.image()), new BackupMetadata(clusterId, "n1", "1", 0, List.of()), out);
        }
        return file;
    }

    private static Map<Path, String> files(Path data) throws IOException {
        Map<Path, String> found = new TreeMap<>();
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                found.put(file, Files.size(file) + " bytes, " + Files.getLastModifiedTime(file));
            }
        }
        return found;
    }
}
