package io.serviceregistry.node.boot;

import static io.serviceregistry.node.boot.SharedFederation.EAST;
import static io.serviceregistry.node.boot.SharedFederation.NORTH;
import static io.serviceregistry.node.boot.SharedFederation.WEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.Context;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.node.testkit.Shared;
import io.serviceregistry.proto.v1.ClearOverrideRequest;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.EffectiveStatus;
import io.serviceregistry.proto.v1.FederationServiceGrpc;
import io.serviceregistry.proto.v1.RemoveRemoteRequest;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.ResumePoint;
import io.serviceregistry.proto.v1.ResyncReason;
import io.serviceregistry.proto.v1.ServiceKey;
import io.serviceregistry.proto.v1.SetOverrideRequest;
import io.serviceregistry.proto.v1.WatchChanges;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the reads of {@code FederationService} through real nodes, in gRPC and REST. */
class FederatedReadsClusterTest {
    private final SharedFederation clusters;
    private final ClusterHttpClient http;
    private final Context.CancellableContext streams = Context.current().withCancellation();

    FederatedReadsClusterTest(@Shared SharedFederation clusters) {
        this.clusters = clusters;
        this.http = new ClusterHttpClient(clusters.nodes(EAST));
    }

    @AfterEach
    void closeStreams() {
        streams.close();
    }

    @Test
    void failoverFollowsTheOrderWithoutAnEmptyListAndReturns() throws Exception {
        String service = "reads-order";
        register(service, EAST, WEST, NORTH);
        Iterator<WatchResponse> watch = streams.call(() -> clusters.federation(EAST)
                .watchWithFailover(
                        WatchRequest.newBuilder().addServices(service).build()));
        assertThat(next(watch).getSnapshot().getInstancesCount()).isOne();
        assertThat(next(watch).getSynced().getHeader().getCluster()).isEqualTo(EAST);

        drain(EAST, service);
        expectFailover(watch, service, WEST);
        drain(WEST, service);
        expectFailover(watch, service, NORTH);
        clusters.admin(EAST)
                .clearOverride(ClearOverrideRequest.newBuilder()
                        .setService(ServiceKey.newBuilder().setService(service))
                        .build());
        expectFailover(watch, service, EAST);
    }

    @Test
    void aWatchOfAMirrorResumesAndEndsWithItsRemote() throws Exception {
        String service = "reads-resume";
        register(service, WEST);
        WatchRequest.Builder request =
                WatchRequest.newBuilder().setCluster(WEST).addServices(service);
        Iterator<WatchResponse> first =
                streams.call(() -> clusters.federation(EAST).watchInCluster(request.build()));
        next(first);
        ResponseHeader header = next(first).getSynced().getHeader();
        assertThat(header.getFoundingId())
                .isEqualTo(clusters.nodes(WEST).status("n1").getHeader().getFoundingId());
        assertThat(header.hasAgeMillis()).isTrue();

        clusters.register(WEST, "unmirrored", service, "gap", "http://10.0.0.1:80");
        clusters.register(WEST, "default", service, "second", "http://10.0.0.2:80");
        request.setResume(ResumePoint.newBuilder()
                .setClusterId(header.getClusterId())
                .setFoundingId(header.getFoundingId())
                .setRevision(header.getRevision())
                .setResumeTag(header.getResumeTag()));
        Iterator<WatchResponse> resumed =
                streams.call(() -> clusters.federation(EAST).watchInCluster(request.build()));
        assertThat(next(resumed).getChanges().getEventsList())
                .extracting(event -> event.getKey().getInstanceId())
                .containsExactly("second");

        clusters.federation(EAST)
                .removeRemote(RemoveRemoteRequest.newBuilder().setName(WEST).build());
        assertThatThrownBy(() -> next(resumed)).hasMessageContaining("no remote cluster is named west");
    }

    @Test
    @LongForm
    void aWatchOfAMirrorSaysThatTheRemoteHasCoalescedTheChanges() throws Exception {
        String service = "reads-coalesced";
        register(service, WEST);
        WatchRequest request =
                WatchRequest.newBuilder().setCluster(WEST).addServices(service).build();
        Iterator<WatchResponse> watch = streams.call(() -> FederationServiceGrpc.newBlockingStub(clusters.channel(EAST))
                .withDeadlineAfter(2, TimeUnit.MINUTES)
                .watchInCluster(request));
        next(watch);
        assertThat(next(watch).hasSynced()).isTrue();

        clusters.freeze(WEST);
        SharedFederation.patiently()
                .untilAsserted(() -> assertThat(clusters.mirrors(WEST))
                        .allMatch(mirror -> mirror.getErrorMessage().contains("timeout")));
        IntStream.rangeClosed(1, 1_100) // more than a watch may lag without coalescing
                .parallel()
                .forEach(port -> clusters.register(WEST, "default", service, "moving", "http://10.0.0.2:" + port));
        clusters.resume(WEST);

        WatchChanges changes = next(watch).getChanges();
        assertThat(changes.getEventsList())
                .extracting(event -> event.getKey().getInstanceId())
                .containsExactly("moving");
        assertThat(changes.getToRevision() - changes.getFromRevision()).isGreaterThanOrEqualTo(1_100);
        assertThat(changes.getCoalesced()).isTrue();
    }

    @Test
    void invalidReadsNameTheRule() throws Exception {
        ClusterHttpClient east = new ClusterHttpClient(clusters.nodes(EAST));

        assertThat(east.send("GET", "n1", "/v1/clusters/a%20b/namespaces/default/services", "")
                        .body())
                .contains("lower-case letters, digits and inner hyphens");
        assertThat(east.send("GET", "n1", "/v1/failover/watch:poll", "").body())
                .contains("services: none (expected: exactly one");
    }

    @Test
    void restBindsEntityTagsAndPageTokensToTheCluster() throws Exception {
        register("reads-rest", WEST, NORTH);
        clusters.register(WEST, "default", "reads-rest", "z", "http://10.0.0.2:80");
        clusters.awaitMirrored(WEST);
        String instances = "/namespaces/default/services/reads-rest/instances";

        JsonNode page = get("/v1/failover" + instances + "?limit=1&min_healthy=2");
        assertThat(page.at("/header/cluster").asText()).isEqualTo(WEST);
        String rest = instances + "?page_token=" + page.get("next_page_token").asText();
        assertThat(get("/v1/clusters/west" + rest)
                        .at("/instances/0/spec/key/instance_id")
                        .asText())
                .isEqualTo("z");
        assertThat(send("/v1/clusters/north" + rest).body()).contains("INVALID_PAGE_TOKEN");
        assertThat(get("/v1/clusters/north/namespaces/default/services").findValuesAsText("service"))
                .contains("reads-rest");

        String absent = "/namespaces/default/services/reads-absent/instances";
        assertThat(send("/v1/clusters/west" + absent).headers().firstValue("etag"))
                .isPresent()
                .isNotEqualTo(send("/v1/clusters/north" + absent).headers().firstValue("etag"));
        assertThat(get("/v1/clusters/east" + absent).at("/header/cluster").asText())
                .isEqualTo(EAST);
        assertThat(get("/v1" + absent).get("header").has("cluster")).isFalse();
        assertThat(send("/v1" + absent + "?cluster=west").body()).contains("DiscoverInCluster");
        assertThat(send("/v1/watch:poll?min_healthy=2").body()).contains("/v1/failover/watch");
        assertThat(send("/v1/clusters/mars" + absent).body()).contains("UNKNOWN_CLUSTER");
        assertThat(send("/v1/clusters/west/namespaces/other/services").body()).contains("NAMESPACE_NOT_MIRRORED");
    }

    @Test
    void longPollsAndEventStreamsResume() throws Exception {
        register("reads-poll", WEST);
        String poll = "/v1/failover/watch:poll?services=reads-poll";
        JsonNode first = get(poll);
        String id = first.get("cluster_id").asText()
                + '@'
                + first.get("founding_id").asText()
                + ':'
                + first.get("revision").asText()
                + '~'
                + first.get("resume_tag").asText();
        String resume = poll + "&wait=0s&after=" + first.get("revision").asText();
        assertThat(send(resume).body()).contains("cluster_id: absent");
        for (String name : List.of("cluster_id", "founding_id", "resume_tag")) {
            resume += '&' + name + '=' + first.get(name).asText();
        }
        assertThat(get(resume).at("/responses/0/bookmark/header/cluster").asText())
                .isEqualTo(WEST);

        HttpRequest events = HttpRequest.newBuilder(
                        URI.create(clusters.http(EAST) + "/v1/clusters/west/watch?services=reads-poll"))
                .header("Last-Event-ID", id)
                .build();
        try (Stream<String> lines =
                HttpClient.newHttpClient().send(events, BodyHandlers.ofLines()).body()) {
            assertThat(lines.limit(2).toList())
                    .satisfiesExactly(
                            event -> assertThat(event).isEqualTo("event: bookmark"),
                            position -> assertThat(position)
                                    .endsWith('~' + first.get("resume_tag").asText()));
        }

        register("reads-poll", EAST);
        assertThat(get(resume).at("/responses/0/resync/reason").asText()).isEqualTo("RESYNC_REASON_FAILOVER");
    }

    private void expectFailover(Iterator<WatchResponse> watch, String service, String cluster) {
        assertThat(next(watch).getResync().getReason()).isEqualTo(ResyncReason.RESYNC_REASON_FAILOVER);
        assertThat(next(watch).getSnapshot().getInstances(0).getSpec().getKey().getInstanceId())
                .isEqualTo(cluster);
        assertThat(next(watch).getSynced().getHeader().getCluster()).isEqualTo(cluster);
        DiscoverResponse lookup = clusters.federation(EAST)
                .discoverWithFailover(
                        DiscoverRequest.newBuilder().setService(service).build());
        assertThat(lookup.getHeader().getCluster()).isEqualTo(cluster);
    }

    /** Registers one instance in each cluster, with the cluster's name as its id. */
    private void register(String service, String... names) {
        for (String name : names) {
            clusters.register(name, "default", service, name, "http://10.0.0.1:80");
            if (!name.equals(EAST)) {
                clusters.awaitMirrored(name);
            }
        }
    }

    private void drain(String cluster, String service) {
        clusters.admin(cluster)
                .setOverride(SetOverrideRequest.newBuilder()
                        .setService(ServiceKey.newBuilder().setService(service))
                        .setStatus(EffectiveStatus.EFFECTIVE_STATUS_DRAINING)
                        .build());
    }

    private static WatchResponse next(Iterator<WatchResponse> watch) {
        return Stream.generate(watch::next)
                .filter(each -> !each.hasBookmark())
                .findFirst()
                .orElseThrow();
    }

    private JsonNode get(String path) throws Exception {
        return http.ok("GET", "n1", path, "");
    }

    private HttpResponse<String> send(String path) throws Exception {
        return http.send("GET", "n1", path, "");
    }
}
