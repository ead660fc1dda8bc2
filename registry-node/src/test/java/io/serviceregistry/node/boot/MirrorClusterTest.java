package io.serviceregistry.node.boot;

import static io.serviceregistry.node.boot.SharedFederation.EAST;
import static io.serviceregistry.node.boot.SharedFederation.NORTH;
import static io.serviceregistry.node.boot.SharedFederation.WEST;
import static io.serviceregistry.node.boot.SharedFederation.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Context;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.node.testkit.Shared;
import io.serviceregistry.proto.v1.MirrorError;
import io.serviceregistry.proto.v1.MirrorState;
import io.serviceregistry.proto.v1.MirrorStatus;
import io.serviceregistry.proto.v1.Remote;
import io.serviceregistry.proto.v1.RemoveRemoteRequest;
import io.serviceregistry.proto.v1.SetRemoteRequest;
import io.serviceregistry.proto.v1.WatchRequest;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the import of remote clusters through real nodes. */
class MirrorClusterTest {
    private final SharedFederation clusters;

    MirrorClusterTest(@Shared SharedFederation clusters) {
        this.clusters = clusters;
    }

    @Test
    void aFrozenLinkMakesItsMirrorsStaleAndResumesWithoutASnapshot() throws IOException {
        int instances = shop(WEST).getInstances();
        List<String> snapshots = metrics("registry_mirror_snapshots_total");

        clusters.freeze(WEST);
        clusters.register(WEST, "shop", "frozen", "f1", "http://10.0.0.1:80");
        clusters.awaitStale(WEST);
        assertThat(shop(WEST).getAgeMillis()).isGreaterThanOrEqualTo(SharedFederation.STALE_AFTER.toMillis());
        assertThat(metrics("registry_mirror_stale"))
                .contains("registry_mirror_stale{namespace=\"shop\",remote=\"west\"} 1.0");
        patiently().untilAsserted(() -> assertThat(shop(WEST).getErrorMessage()).contains("timeout"));

        clusters.resume(WEST);
        clusters.awaitMirrored(WEST);
        assertThat(shop(WEST).getInstances()).isGreaterThan(instances);
        assertThat(shop(WEST).getError()).isEqualTo(MirrorError.MIRROR_ERROR_UNSPECIFIED);
        assertThat(metrics("registry_mirror_snapshots_total")).hasSize(4).isEqualTo(snapshots);
    }

    @Test
    void remoteChangesAddNothingToTheLocalLog() {
        clusters.awaitMirrored(NORTH);
        int instances = shop(NORTH).getInstances();
        var before = clusters.nodes(EAST).status("n1").getHeader();

        IntStream.range(0, 100)
                .parallel()
                .forEach(i -> clusters.register(NORTH, "shop", "churn", "c" + i, "http://10.0.0.1:80"));
        clusters.awaitMirrored(NORTH);

        var after = clusters.nodes(EAST).status("n1").getHeader();
        assertThat(shop(NORTH).getInstances()).isEqualTo(instances + 100);
        assertThat(after.getRevision()).isEqualTo(before.getRevision());
        // The local leader appends a few entries by itself as time passes.
        assertThat(after.getLogIndex() - before.getLogIndex()).isLessThan(100);
    }

    @Test
    @LongForm
    void aQuietNamespaceOfABusyRemoteNeverBecomesStale() {
        clusters.awaitMirrored(NORTH);
        AtomicInteger changes = new AtomicInteger();

        // Longer than the stale limit, and shorter than the interval of the remote's own bookmarks.
        patiently().during(SharedFederation.STALE_AFTER.plusMillis(500)).untilAsserted(() -> {
            clusters.register(NORTH, "unmirrored", "busy", "b1", "http://10.0.0.1:" + changes.incrementAndGet());
            assertThat(clusters.mirrors(NORTH)).allMatch(mirror -> mirror.getState() == MirrorState.MIRROR_STATE_FRESH);
        });
    }

    @Test
    void aRemoteReportsThatTheRevisionsOfOtherNamespacesChangedNothing() {
        var seen = clusters.register(NORTH, "unmirrored", "other", "o1", "http://10.0.0.1:80")
                .getHeader();
        clusters.register(NORTH, "unmirrored", "other", "o2", "http://10.0.0.1:80");
        WatchRequest.Builder request = WatchRequest.newBuilder().setNamespace("shop");
        request.getResumeBuilder().setClusterId(NORTH).setRevision(seen.getRevision());

        try (Context.CancellableContext call = Context.current().withCancellation()) {
            call.run(() -> assertThat(clusters.discovery(NORTH)
                            .watch(request.build())
                            .next()
                            .getBookmark()
                            .getFromRevision())
                    .isEqualTo(seen.getRevision()));
        }
    }

    @Test
    void aMirrorBeyondItsLimitKeepsItsContentAndSaysWhy() {
        clusters.register(WEST, "shop", "limited", "l1", "http://10.0.0.1:80");
        clusters.register(WEST, "shop", "limited", "l2", "http://10.0.0.2:80");
        clusters.awaitMirrored(WEST);
        int instances = shop(WEST).getInstances();

        clusters.setRemote(clusters.remote(WEST).toBuilder().setMaxInstances(1).build());

        patiently()
                .untilAsserted(() -> assertThat(shop(WEST).getError()).isEqualTo(MirrorError.MIRROR_ERROR_TOO_LARGE));
        assertThat(shop(WEST).getErrorMessage()).contains("limit of 1 instances", "--max-instances");
        assertThat(shop(WEST).getInstances()).isEqualTo(instances);
    }

    @Test
    void aMirrorMovesOnFromADeadAddress() {
        clusters.setRemote(clusters.remote(WEST).toBuilder()
                .clearAddresses()
                .addAddresses("127.0.0.1:" + FreePorts.find(1).get(0))
                .addAddresses(clusters.address(WEST))
                .build());

        patiently().untilAsserted(() -> assertThat(shop(WEST).getAddress()).isEqualTo(clusters.address(WEST)));
    }

    @Test
    void theSeriesOfARemoteDisappearWithIt() throws IOException {
        assertThat(metrics("registry_mirror_")).hasSize(20);

        clusters.federation(EAST)
                .removeRemote(RemoveRemoteRequest.newBuilder().setName(WEST).build());

        assertThat(metrics("registry_mirror_")).hasSize(10).allMatch(line -> line.contains("north"));
    }

    @Test
    void aWrongAddressIsRejectedWithItsCause() {
        assertRejected(at("127.0.0.1:" + FreePorts.find(1).get(0)), "refused the connection");
        assertRejected(at(clusters.address(EAST)), "this cluster itself");
        assertRejected(at(clusters.address(WEST)).setTls(true), "uses? TLS");
        for (PortType port : List.of(PortType.HTTP, PortType.RAFT, PortType.PEER)) {
            assertRejected(at("127.0.0.1:" + clusters.nodes(WEST).port("n1", port)), "not its HTTP, peer or Raft port");
        }
        assertThat(clusters.mirrors("south")).isEmpty();
    }

    @Test
    void anUncheckedLinkReportsItsFailureAndStaysUnsynchronized() {
        clusters.setRemote(at("127.0.0.1:" + FreePorts.find(1).get(0)).build());

        patiently()
                .untilAsserted(() -> assertThat(clusters.mirrors("south"))
                        .singleElement()
                        .matches(mirror -> mirror.getState() == MirrorState.MIRROR_STATE_SYNCING
                                && mirror.getError() == MirrorError.MIRROR_ERROR_UNREACHABLE));
        assertThat(clusters.nodes(EAST).status("n1").getReady()).isTrue();
    }

    private static Remote.Builder at(String address) {
        return Remote.newBuilder().setName("south").addAddresses(address).addNamespaces("shop");
    }

    private void assertRejected(Remote.Builder remote, String cause) {
        assertThatThrownBy(() -> clusters.federation(EAST)
                        .setRemote(
                                SetRemoteRequest.newBuilder().setRemote(remote).build()))
                .hasMessageContaining("REMOTE_CHECK_FAILED")
                .hasMessageFindingMatch(cause);
    }

    private MirrorStatus shop(String remote) {
        return clusters.mirrors(remote).get(SharedFederation.NAMESPACES.indexOf("shop"));
    }

    private List<String> metrics(String prefix) throws IOException {
        try (InputStream in =
                URI.create(clusters.http(EAST) + "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(prefix))
                    .toList();
        }
    }
}
