package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.node.testkit.Shared;
import io.serviceregistry.proto.v1.ResumePoint;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests that an acknowledged write through any protocol of any node is immediately visible through every protocol of every node. */
class CrossProtocolClusterTest {
    private static final String SERVICE = "matrix";

    private static InProcessCluster nodes;
    private static List<String> ids;
    private static List<ProtocolClient> clients;
    private static ClusterHttpClient http;

    @BeforeAll
    static void connect(@Shared SharedCluster cluster) {
        nodes = cluster.nodes();
        ids = cluster.allIds();
        clients = ProtocolClient.of(nodes);
        http = new ClusterHttpClient(nodes);
    }

    @Test
    void aWriteThroughOneProtocolIsVisibleThroughAllAtTheSameRevision() throws Exception {
        List<String> expected = new ArrayList<>();
        for (ProtocolClient writer : clients) {
            for (String node : ids) {
                String address = "http://10.0.0.7:" + (8000 + expected.size());
                expected.add(address);
                long before = revision(node);
                writer.register(node, SERVICE, address);
                assertEveryProtocolReturns(expected, writer + " of " + node + " was told of " + address);
                assertTheSameCommitIsWatched(before, address);
            }
        }
        // so that each protocol deregisters instances that another one registered
        Collections.rotate(expected, ids.size());
        for (ProtocolClient writer : clients) {
            for (String node : ids) {
                String address = expected.remove(0);
                writer.deregister(node, SERVICE, address);
                assertEveryProtocolReturns(expected, writer + " of " + node + " took out " + address);
            }
        }
    }

    /** Uses a node with the default protocols: the OpenAPI document does not cover the Eureka and Consul APIs. */
    @Test
    void everyHttpRouteIsInTheOpenApiDocument(@Shared SharedNode node) throws Exception {
        JsonNode paths = new ClusterHttpClient(node.nodes())
                .ok("GET", "n1", "/openapi.json", "")
                .get("paths");
        Set<String> described = new TreeSet<>();
        paths.properties().forEach(path -> {
            String shape = path.getKey().replaceAll("\\{[^}]*}", "{}");
            described.add(shape);
            path.getValue()
                    .fieldNames()
                    .forEachRemaining(method -> described.add(method.toUpperCase(Locale.ROOT) + ' ' + shape));
        });
        // The routes of the web UI are not in the OpenAPI document.
        List<String> routes = node.nodes().routes("n1").stream()
                .filter(route -> !route.matches("(GET |HEAD )?/((v1/)?ui(/.*)?)?"))
                .toList();
        assertThat(routes)
                .hasSizeGreaterThan(20)
                .allSatisfy(route -> assertThat(described)
                        .contains(route.replaceAll("\\{[^}]*}", "{}").replaceAll("/:[^/]*", "/{}")));
    }

    private void assertEveryProtocolReturns(List<String> expected, String after) throws Exception {
        for (ProtocolClient reader : clients) {
            for (String node : ids) {
                assertThat(reader.addresses(node, SERVICE))
                        .as("%s of %s, after %s", reader, node, after)
                        .containsExactlyInAnyOrderElementsOf(expected);
            }
        }
    }

    /** Asserts that the registration created exactly one revision, and that HTTP and gRPC watches on every node report that revision. */
    private void assertTheSameCommitIsWatched(long before, String address) throws Exception {
        for (String node : ids) {
            JsonNode polled = http.ok(
                            "GET",
                            node,
                            "/v1/watch:poll?services=%s&cluster_id=%s&after=%d"
                                    .formatted(SERVICE, SharedCluster.CLUSTER_ID, before),
                            "")
                    .at("/responses/0/changes");
            assertThat(polled.get("to_revision").asLong()).isEqualTo(before + 1);
            assertThat(polled.at("/events/0/key/instance_id").asText()).isEqualTo(address);
            assertThat(polled.get("events")).hasSize(1);
            WatchResponse watched = firstChange(node, before);
            assertThat(watched.getChanges().getToRevision()).isEqualTo(before + 1);
            assertThat(watched.getChanges().getEvents(0).getKey().getInstanceId())
                    .isEqualTo(address);
        }
    }

    private static WatchResponse firstChange(String node, long after) {
        Iterator<WatchResponse> watch = nodes.discovery(node)
                .watch(WatchRequest.newBuilder()
                        .addServices(SERVICE)
                        .setResume(ResumePoint.newBuilder()
                                .setClusterId(SharedCluster.CLUSTER_ID)
                                .setRevision(after))
                        .build());
        WatchResponse response = watch.next();
        while (!response.hasChanges()) {
            response = watch.next();
        }
        return response;
    }

    private static long revision(String node) {
        return nodes.status(node).getHeader().getRevision();
    }
}
