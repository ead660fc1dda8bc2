package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.NodeConfigs;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;

/** The nodes n1, n2 and n3 with access control, each at a given loopback address. Browsers isolate hosts more strictly than ports. */
final class MultiHostCluster implements AutoCloseable {
    static final String OPERATOR = AuthFixtures.token("root");

    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Number of ports per node: HTTP, gRPC, peer and Raft. */
    private static final int PORTS = 4;

    private final List<String> hosts;
    private final List<Integer> ports = FreePorts.find(PORTS * IDS.size());
    private final Map<String, Node> running = new TreeMap<>();
    private final List<String> faults = new CopyOnWriteArrayList<>();
    private final HttpClient client = HttpClient.newHttpClient();

    MultiHostCluster(Path directory, String... hosts) throws Exception {
        this.hosts = List.of(hosts);
        Files.writeString(directory.resolve("operators"), "root " + AuthFixtures.hash("root"));
        List<FutureTask<Node>> starts =
                IDS.stream().map(id -> launch(id, directory)).toList();
        for (String id : IDS) {
            running.put(id, starts.get(IDS.indexOf(id)).get());
        }
    }

    String http(String id) {
        return "http://" + address(id, 0);
    }

    void stop(String id) {
        running.remove(id).stop();
    }

    /** Sends a request to n3 as the operator, retrying until the cluster has a leader and supports it. */
    void post(String path, String body) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(http("n3") + path))
                .header("authorization", "Bearer " + OPERATOR)
                .POST(BodyPublishers.ofString(body))
                .build();
        await().atMost(TIMEOUT).untilAsserted(() -> {
            HttpResponse<String> response = client.send(request, BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        });
    }

    @Override
    public void close() {
        running.values().forEach(Node::stop);
        assertThat(faults).isEmpty();
    }

    /** Starts a node on a separate thread, because the nodes of a new cluster wait for each other. */
    private FutureTask<Node> launch(String id, Path directory) {
        String members = String.join(", ", IDS.stream().map(this::member).toList());
        String yaml = """
                cluster: {id: test, members: [%s]}
                node: {id: %s, data-dir: "%s"}
                auth: {mode: closed, operators: "%s"}
                """.formatted(members, id, directory.resolve(id), directory.resolve("operators"));
        FutureTask<Node> start = new FutureTask<>(() -> Node.start(
                NodeConfigs.disposable(yaml + InProcessCluster.QUICK_STOP), (kind, what, cause) -> faults.add(what)));
        new Thread(start).start();
        return start;
    }

    private String member(String id) {
        return "{id: %s, http: '%s', grpc: '%s', peer: '%s', raft: '%s'}"
                .formatted(id, address(id, 0), address(id, 1), address(id, 2), address(id, 3));
    }

    private String address(String id, int port) {
        int node = IDS.indexOf(id);
        return hosts.get(node) + ':' + ports.get(PORTS * node + port);
    }
}
