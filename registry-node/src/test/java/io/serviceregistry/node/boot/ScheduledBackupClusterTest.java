package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.codec.file.BackupFile;
import io.serviceregistry.node.metrics.MetricSamples;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScheduledBackupClusterTest {
    @Test
    void aNodeWithDefaultSettingsTakesABackup(@TempDir Path directory) throws Exception {
        try (InProcessCluster nodes = new InProcessCluster(1, directory, InProcessCluster.QUICK_STOP)) {
            eventually(() -> assertThat(directory.resolve("backups")).isDirectoryContaining("glob:**.backup"));
            assertThat(metric(nodes, "registry_backup_failures_total")).isZero();
        }
    }

    @Test
    void aNodeServesWhileItsBackupDirectoryFailsAndBacksUpOnceItWorks(@TempDir Path directory) throws Exception {
        Path backups = Files.writeString(directory.resolve("backups"), "not a directory");
        String settings = "backup: {interval: 1s, keep: 1}\nstop: {drain: 100ms}\n";
        try (InProcessCluster nodes = new InProcessCluster(1, directory, settings)) {
            eventually(() -> assertThat(nodes.status("n1").getReady()).isTrue());
            eventually(() ->
                    assertThat(metric(nodes, "registry_backup_failures_total")).isPositive());
            ProtocolClient.of(nodes).get(0).register("n1", "payments", "http://10.0.0.7:8000");

            Files.delete(backups);

            eventually(() -> {
                try (Stream<Path> files = Files.list(backups)) {
                    Path file = files.filter(each -> each.toString().endsWith("+1.backup"))
                            .findAny()
                            .orElseThrow();
                    assertThat(BackupFile.read(file).image().instances()).isOne();
                }
                assertThat(metric(nodes, "registry_backup_age_seconds")).isFinite();
            });
            assertThat(nodes.faults()).isEmpty();
        }
    }

    private static double metric(InProcessCluster nodes, String name) throws Exception {
        return MetricSamples.parse(new ClusterHttpClient(nodes)
                        .send("GET", "n1", "/metrics", "")
                        .body())
                .sum(name);
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofSeconds(60)).ignoreExceptions().untilAsserted(assertion);
    }
}
