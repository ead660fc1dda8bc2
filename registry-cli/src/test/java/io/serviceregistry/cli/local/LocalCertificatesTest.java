package io.serviceregistry.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.cli.certs.NodeCertificate;
import io.serviceregistry.cli.certs.NodeSubjectAltNames;
import io.serviceregistry.cli.testkit.ManualClock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalCertificatesTest {
    private static final LocalClusterSpec SPEC =
            new LocalClusterSpec(3, 10_000, LocalClusterSpec.DEFAULT_CLUSTER_ID, true, false, false, 0);
    private static final LocalClusterSpec PLAINTEXT = new LocalClusterSpec(3, 10_000);

    private final ManualClock clock = new ManualClock();
    private LocalClusterFolder folder;

    @BeforeEach
    void chooseFolder(@TempDir Path temporary) {
        folder = new LocalClusterFolder(temporary.resolve("cluster"));
    }

    @Test
    void certificatesAreRenewedInTheirLastThirtyDaysAndNoSooner() {
        Instant first = ensureAndRead().expiresAt();
        clock.sleep(Duration.ofDays(59));
        assertThat(ensureAndRead().expiresAt()).isEqualTo(first);
        clock.sleep(Duration.ofDays(2));
        assertThat(ensureAndRead().expiresAt()).isEqualTo(first.plus(Duration.ofDays(61)));
    }

    @Test
    void replacesAKeyThatDoesNotMatchItsCertificate() throws Exception {
        NodeSubjectAltNames n1 = ensureAndRead().names();
        Files.copy(folder.certs().keyOf("n2"), folder.certs().keyOf("n1"), StandardCopyOption.REPLACE_EXISTING);
        assertThat(folder.certs().hasValidFiles(n1, clock.now())).isFalse();
        assertThat(folder.certs().hasValidFiles(ensureAndRead().names(), clock.now()))
                .isTrue();
    }

    @Test
    void stoppedClusterCanEnableTlsAndDeleteRemovesItsCertificates() throws Exception {
        folder.create(PLAINTEXT);
        Files.createDirectories(folder.of(SPEC.nodes().get(0)).data());
        LocalCluster cluster = LocalCluster.findOrCreate(folder, SPEC, clock);
        ensureAndRead();
        assertThat(folder.findSpec()).contains(SPEC);
        cluster.delete();
        assertThat(folder.root()).doesNotExist();
    }

    @Test
    void unrelatedCertificatesAreNeitherUsedNorDeleted() {
        folder.certs().init(List.of(), clock.now());
        assertThatThrownBy(() -> LocalCluster.findOrCreate(folder, SPEC, clock))
                .hasMessageContaining("does not belong to the local cluster");
        LocalCluster.findOrCreate(folder, PLAINTEXT, clock).delete();
        assertThat(folder.certs().caKey()).exists();
    }

    private NodeCertificate ensureAndRead() {
        LocalCertificates.ensure(folder.certs(), SPEC, clock.now());
        return folder.certs().read("n1");
    }
}
