package io.serviceregistry.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.cli.certs.NodeCertificate;
import io.serviceregistry.cli.certs.NodeNames;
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
    private static final ClusterPlan PLAN = new ClusterPlan(3, 10_000).withTls(true);

    private final ManualClock clock = new ManualClock();
    private StateFolder folder;

    @BeforeEach
    void chooseFolder(@TempDir Path temporary) {
        folder = new StateFolder(temporary.resolve("cluster"));
    }

    @Test
    void certificatesAreRenewedInTheirLastThirtyDaysAndNoSooner() {
        Instant first = provided().expiresAt();
        clock.pause(Duration.ofDays(59));
        assertThat(provided().expiresAt()).isEqualTo(first);
        clock.pause(Duration.ofDays(2));
        assertThat(provided().expiresAt()).isEqualTo(first.plus(Duration.ofDays(61)));
    }

    @Test
    void aKeyThatDoesNotFitIsReplaced() throws Exception {
        NodeNames n1 = provided().names();
        Files.copy(folder.certs().keyOf("n2"), folder.certs().keyOf("n1"), StandardCopyOption.REPLACE_EXISTING);
        assertThat(folder.certs().serves(n1, clock.now())).isFalse();
        assertThat(folder.certs().serves(provided().names(), clock.now())).isTrue();
    }

    @Test
    void aStoppedClusterTurnsTlsOnAndItsCertificatesEndWithIt() throws Exception {
        folder.create(PLAN.withTls(false));
        Files.createDirectories(folder.of(PLAN.nodes().get(0)).data());
        LocalCluster cluster = LocalCluster.findOrCreate(folder, PLAN, clock);
        provided();
        assertThat(folder.findPlan()).contains(PLAN);
        cluster.delete();
        assertThat(folder.root()).doesNotExist();
    }

    @Test
    void certificatesOfSomebodyElseAreNeitherUsedNorDeleted() {
        folder.certs().init(List.of(), clock.now());
        assertThatThrownBy(() -> LocalCluster.findOrCreate(folder, PLAN, clock))
                .hasMessageContaining("does not belong to the local cluster");
        LocalCluster.findOrCreate(folder, PLAN.withTls(false), clock).delete();
        assertThat(folder.certs().caKey()).exists();
    }

    private NodeCertificate provided() {
        LocalCertificates.provide(folder.certs(), PLAN, clock.now());
        return folder.certs().read("n1");
    }
}
