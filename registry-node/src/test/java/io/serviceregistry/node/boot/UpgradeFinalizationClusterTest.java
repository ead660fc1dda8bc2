package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.codec.file.BackupFile;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.proto.v1.FinalizeUpgradeRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the way back from an upgrade, with default settings. */
class UpgradeFinalizationClusterTest {
    private static final int PREVIOUS = FeatureLevel.NEWEST - 1;

    private volatile int level = PREVIOUS;

    @Test
    void anUpgradeHoldsItsLevelAndIsFinalizedOnlyWithABackup(@TempDir Path directory) throws Exception {
        NodeTestHooks hooks = new NodeTestHooks() {
            @Override
            public int supportedLevel() {
                return level;
            }
        };
        Path backups = Files.writeString(directory.resolve("backups"), "not a directory");
        try (InProcessCluster nodes = new InProcessCluster(1, directory, InProcessCluster.QUICK_STOP, id -> hooks)) {
            eventually(() -> assertThat(nodes.status("n1").getFeatureLevel()).isEqualTo(PREVIOUS));
            nodes.stop("n1");
            level = FeatureLevel.NEWEST;
            nodes.start("n1");
            eventually(() -> assertThat(nodes.status("n1").getReady()).isTrue());
            ProtocolClient.of(nodes).get(0).register("n1", "payments", "http://10.0.0.7:8000");
            assertThat(nodes.status("n1").getHoldsFeatureLevel()).isTrue();

            assertThatThrownBy(() -> finalizeUpgrade(nodes)).hasMessageContaining("repair backup.dir on n1");
            assertThat(nodes.status("n1").getFeatureLevel()).isEqualTo(PREVIOUS);

            Files.delete(backups);
            assertThat(finalizeUpgrade(nodes)).isEqualTo(FeatureLevel.NEWEST);
            assertThat(finalizeUpgrade(nodes)).as("repeated").isEqualTo(FeatureLevel.NEWEST);

            try (Stream<Path> files = Files.list(backups)) {
                Path file = files.filter(each -> each.toString().endsWith("+before-upgrade.backup"))
                        .findAny()
                        .orElseThrow();
                StateImage saved = BackupFile.read(file).image();
                assertThat(saved.featureLevel()).isEqualTo(PREVIOUS);
                assertThat(saved.instances()).isOne();
            }
        }
    }

    private static int finalizeUpgrade(InProcessCluster nodes) {
        return nodes.admin("n1")
                .finalizeUpgrade(FinalizeUpgradeRequest.getDefaultInstance())
                .getFeatureLevel();
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofSeconds(60)).ignoreExceptions().untilAsserted(assertion);
    }
}
