package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.Context;
import io.serviceregistry.node.testkit.Shared;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.WatchEvent;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that every protocol of every node shows one holder of an exclusive tag. The tag is the one that {@link ProtocolWriter} registers. */
class ExclusiveTagClusterTest {
    private static final String TAG = "blue";

    private static List<NodeEndpoints> endpoints;
    private static NodeEndpoints first;

    @BeforeAll
    static void connect(@Shared SharedCluster cluster) {
        InProcessCluster nodes = cluster.nodes();
        ClusterHttpClient http = new ClusterHttpClient(nodes);
        endpoints = cluster.allIds().stream()
                .map(id -> new NodeEndpoints(nodes, http, id, cluster.dnsPort(id)))
                .toList();
        first = endpoints.get(0);
    }

    @ParameterizedTest
    @EnumSource
    void everyProtocolShowsOnlyTheHolder(ProtocolWriter ofOrdinaryTag) throws Exception {
        String service = "exclusive-" + ofOrdinaryTag.name().toLowerCase(Locale.ROOT);
        ofOrdinaryTag.register(first, service);
        assertThat(claim(service, "10.0.1.2").get("exclusive_tags")).hasToString("[\"blue\"]");
        claim(service, "10.0.1.1");
        assertShownWithTheTag(service, "10.0.1.2:80");

        ofOrdinaryTag.register(first, service);
        setCheck(service, "10.0.1.2", "warning");
        assertShownWithTheTag(service, "10.0.1.1:80");

        setCheck(service, "10.0.1.2", "passing");
        assertShownWithTheTag(service, "10.0.1.1:80");

        setCheck(service, "10.0.1.2", "warning");
        setCheck(service, "10.0.1.1", "warning");
        assertShownWithTheTag(service);

        deregister(service, "10.0.1.1");
        deregister(service, "10.0.1.2");
        assertShownWithTheTag(service, "10.0.0.7:8080");
        ofOrdinaryTag.deregister(first, service);
    }

    @Test
    void aTagAfterMoreRoutingRulesThanAnInstanceStoresIsWithheld() throws Exception {
        String service = "exclusive-routed";
        String rules = IntStream.range(0, 70)
                .mapToObj(i -> "\"traefik.rule" + i + "=x\", ")
                .collect(Collectors.joining());
        first.http().ok("PUT", first.node(), "/v1/agent/service/register", """
                {"Name": "%s", "Address": "10.0.0.7", "Port": 8080, "Tags": [%s"%s"]}""".formatted(service, rules, TAG));
        claim(service, "10.0.1.1");

        assertThat(first.json("/v1/catalog/service/" + service + "?tag=" + TAG).findValuesAsText("ServiceID"))
                .containsExactly("10.0.1.1");
        assertThat(first.json("/v1/catalog/service/" + service + "?tag=traefik.rule69%3Dx"))
                .hasSize(1);

        deregister(service, "10.0.1.1");
        ProtocolWriter.CONSUL.deregister(first, service);
    }

    @Test
    void aWatchReportsTheLossOfTheTagBeforeItsGain() throws Exception {
        String service = "exclusive-watched";
        claim(service, "10.0.1.2");
        claim(service, "10.0.1.1");
        WatchRequest request =
                WatchRequest.newBuilder().addServices(service).setSelector(TAG).build();
        List<String> seen = new ArrayList<>();

        try (Context.CancellableContext open = Context.current().withCancellation()) {
            Iterator<WatchResponse> watch =
                    open.call(() -> first.nodes().discovery(first.node()).watch(request));
            for (Instance holder : watch.next().getSnapshot().getInstancesList()) {
                seen.add(holder.getSpec().getKey().getInstanceId());
            }
            deregister(service, "10.0.1.2");
            while (seen.size() < 3) {
                for (WatchEvent event : watch.next().getChanges().getEventsList()) {
                    seen.add(event.getKind() + " " + event.getKey().getInstanceId());
                }
            }
        }

        assertThat(seen)
                .containsExactly("10.0.1.2", "WATCH_EVENT_KIND_LEFT 10.0.1.2", "WATCH_EVENT_KIND_JOINED 10.0.1.1");
        deregister(service, "10.0.1.1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "Primary"                           | 1..63 bytes of [a-z0-9_-]
            "eu.primary"                        | 1..63 bytes of [a-z0-9_-]
            ""                                  | 1..63 bytes of [a-z0-9_-]
            "1","2","3","4","5","6","7","8","9" | at most 8
            """, quoteCharacter = '\'')
    void anInvalidClaimIsRejected(String tags, String rule) throws Exception {
        HttpResponse<String> response =
                first.http().send("POST", first.node(), instances("exclusive-invalid"), """
                {"instance": {"key": {"instance_id": "a"}, "exclusive_tags": [%s]}}""".formatted(tags));

        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains("instance.exclusive_tags", rule);
    }

    private static void assertShownWithTheTag(String service, String... addresses) throws Exception {
        for (NodeEndpoints target : endpoints) {
            target.json(instances(service)); // waits until the node is current
            for (ProtocolReader reader : EnumSet.complementOf(EnumSet.of(ProtocolReader.DNS))) {
                assertThat(reader.find(target, service))
                        .filteredOn(found -> TAG.equals(found.get("tag")))
                        .extracting(found -> found.get("address"))
                        .as("%s at %s", reader, target.node())
                        .containsExactly(addresses);
            }
            assertThat(ProtocolReader.records(target, TAG + '.' + service + ".service.consul", "A"))
                    .containsExactlyElementsOf(Stream.of(addresses)
                            .map(each -> each.replaceFirst(":.*", ""))
                            .toList());
            assertThat(target.json("/v1/health/service/" + service + "?tag=" + TAG))
                    .hasSize(addresses.length);
            assertThat(target.json("/v1/catalog/service/" + service + "?tag=" + TAG))
                    .hasSize(addresses.length);
        }
    }

    private static JsonNode claim(String service, String host) throws Exception {
        return first.http().ok("POST", first.node(), instances(service), """
                {"instance": {"key": {"instance_id": "%s"}, "endpoints": [{"uri": "http://%s:80"}], "exclusive_tags": ["%s"],
                "checks": [{"name": "role", "status": "passing"}], "lease": {"ttl_millis": 600000}}}""".formatted(host, host, TAG));
    }

    private static void setCheck(String service, String id, String status) throws Exception {
        first.http()
                .ok(
                        "PATCH",
                        first.node(),
                        instances(service) + '/' + id + "/checks/role",
                        "{\"status\": \"" + status + "\"}");
    }

    private static void deregister(String service, String id) throws Exception {
        first.http().ok("DELETE", first.node(), instances(service) + '/' + id, "");
    }

    private static String instances(String service) {
        return NodeEndpoints.rest(service) + "/instances";
    }
}
