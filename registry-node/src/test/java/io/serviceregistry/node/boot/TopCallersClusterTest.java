package io.serviceregistry.node.boot;

import static io.serviceregistry.node.boot.RestNode.eventually;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.MetadataUtils;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.metrics.SlowRequestLog;
import io.serviceregistry.node.protocol.xds.TestXdsClient;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.LogCapture;
import io.serviceregistry.proto.v1.DiagnosticsServiceGrpc;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.ListTopCallersRequest;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the requests of every protocol are counted once for their caller, and logged if they are slow. */
class TopCallersClusterTest {
    private static final String TRACEPARENT = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
    private static final String SETTINGS = """
            eureka: {enabled: true}
            consul: {enabled: true}
            xds: {enabled: true}
            dns: {enabled: true, port: %d}
            log: {slow-request-threshold: 0ms}
            """ + InProcessCluster.QUICK_STOP;

    @Test
    void countsEveryProtocolOnAVoterAndAReplicaAndLogsSlowRequests(@TempDir Path directory) throws Exception {
        List<Integer> dns = FreePorts.find(2);
        try (LogCapture log = new LogCapture(SlowRequestLog.class.getName());
                InProcessCluster nodes = new InProcessCluster(
                        1, directory, id -> SETTINGS.formatted(dns.get(id.equals("n1") ? 0 : 1)))) {
            nodes.startReplica("r1");
            RestNode replica = new RestNode(nodes.http("r1"));
            awaitServing(nodes.channel("r1"));

            // The replica logs at most ten lines, so the requests that must be logged, or must not, come first.
            String index = send(replica.url() + "/v1/health/service/orders");
            send(replica.url() + "/v1/health/service/orders?wait=100ms&index=" + index);
            Metadata trace = new Metadata();
            trace.put(Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER), TRACEPARENT);
            for (String id : List.of("r1", "n1")) {
                nodes.discovery(id)
                        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(trace))
                        .discover(DiscoverRequest.newBuilder()
                                .setService("orders")
                                .build());
            }
            replica.register("forwarded");
            replica.send("GET", "/eureka/apps/missing", "");
            send(replica.url() + "/v1/catalog/services?token=" + AuthFixtures.wrongToken("shop"));
            try (DatagramSocket socket = new DatagramSocket();
                    TestXdsClient xds = new TestXdsClient(nodes.channel("n1"))) {
                byte[] query = "\0\1\0\0\0\1\0\0\0\0\0\0\1x\7service\6consul\0\0\1\0\1".getBytes(US_ASCII);
                socket.send(new DatagramPacket(query, query.length, new InetSocketAddress("127.0.0.1", dns.get(0))));
                xds.subscribe(TestXdsClient.EDS, "orders").accept(TestXdsClient.EDS);
                xds.subscribe(TestXdsClient.CDS).next(TestXdsClient.CDS);
            }

            eventually(() -> assertThat(rows(nodes))
                    .containsExactlyInAnyOrder(
                            "anonymous http GET /v1/health/service/{name} 2 0",
                            "anonymous grpc Discover 2 0",
                            "anonymous http Register 1 0",
                            "anonymous http GET /eureka/apps/{app} 1 1 404",
                            "invalid credentials http GET /v1/catalog/services 1 1 403",
                            "anonymous dns A 1 1 NXDOMAIN",
                            "anonymous grpc StreamAggregatedResources 3 0"));
            assertThat(log.lines)
                    .filteredOn(line -> line.contains("/v1/health/service") || line.contains("Discover"))
                    .allMatch(
                            line -> line.endsWith("caller=\"anonymous\" address=127.0.0.1 traceparent=" + TRACEPARENT))
                    .anyMatch(line -> line.contains("grpc Discover took"))
                    .filteredOn(line -> line.contains("/v1/health/service"))
                    .as("the first query, but not the blocking one")
                    .hasSize(1);
        }
    }

    /** Waits on a stream, because polling would use up the lines of the log. */
    private static void awaitServing(Channel node) throws Exception {
        var states =
                HealthGrpc.newBlockingV2Stub(node).withWaitForReady().watch(HealthCheckRequest.getDefaultInstance());
        while (states.read(1, TimeUnit.MINUTES).getStatus() != ServingStatus.SERVING) {
            // The replica is still loading the state.
        }
        states.cancel("ready", null);
    }

    /** Sends a traced request, and returns the Consul index of the response. */
    private static String send(String url) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .header("traceparent", TRACEPARENT)
                .build();
        return HttpClient.newHttpClient()
                .send(request, BodyHandlers.discarding())
                .headers()
                .firstValue("x-consul-index")
                .orElse("");
    }

    private static List<String> rows(InProcessCluster nodes) {
        return DiagnosticsServiceGrpc.newBlockingStub(nodes.channel("n1"))
                .listTopCallers(ListTopCallersRequest.getDefaultInstance())
                .getCallersList()
                .stream()
                .filter(row -> row.getAddress().equals("127.0.0.1"))
                .filter(row -> !List.of("Status", "Watch", "ListTopCallers").contains(row.getOperation()))
                .map(row -> (row.getCaller()
                                + ' '
                                + row.getProtocol()
                                + ' '
                                + row.getOperation()
                                + ' '
                                + row.getRequests()
                                + ' '
                                + row.getErrors()
                                + ' '
                                + row.getError())
                        .strip())
                .toList();
    }
}
