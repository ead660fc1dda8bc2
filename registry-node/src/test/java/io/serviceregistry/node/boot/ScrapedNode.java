package io.serviceregistry.node.boot;

import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.datadir.DataDirectory;
import io.serviceregistry.node.datadir.MembershipFile;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.metrics.MetricSamples;
import io.serviceregistry.node.storage.file.StorageRepairRecorder;
import io.serviceregistry.node.testkit.NodeConfigs;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** An in-process node with an HTTP port, and a client that scrapes its metrics. */
final class ScrapedNode implements AutoCloseable {
    private final HttpClient http = HttpClient.newHttpClient();
    private final List<Integer> ports = FreePorts.find(12);
    private final Node node;
    private final ManagedChannel channel;

    private ScrapedNode(Path directory, int members) throws StartException {
        StringBuilder yaml = new StringBuilder("cluster:\n  id: measured\n  members:\n");
        for (int i = 0; i < members; i++) {
            yaml.append(
                    "    - {id: n%d, grpc: \"127.0.0.1:%d\", http: \"127.0.0.1:%d\", peer: \"127.0.0.1:%d\", raft: \"127.0.0.1:%d\"}\n"
                            .formatted(
                                    i + 1,
                                    ports.get(4 * i),
                                    ports.get(4 * i + 1),
                                    ports.get(4 * i + 2),
                                    ports.get(4 * i + 3)));
        }
        yaml.append("node:\n  id: n1\n  data-dir: %s\n".formatted(directory.resolve("n1")));
        yaml.append("stop:\n  drain: 100ms\n");
        node = Node.start(NodeConfigs.disposable(yaml.toString()), (kind, what, cause) -> {});
        channel = NettyChannelBuilder.forAddress("127.0.0.1", ports.get(0))
                .usePlaintext()
                .build();
    }

    /** Starts a single-node cluster and waits until it is ready. */
    static ScrapedNode singleNode(Path directory) throws StartException {
        ScrapedNode measured = new ScrapedNode(directory, 1);
        await().atMost(Duration.ofSeconds(30)).until(measured.node::isReady);
        return measured;
    }

    /** Starts one node of a three-node cluster whose other members are down. */
    static ScrapedNode withoutQuorum(Path directory) throws Exception {
        // Records the cluster as bootstrapped. Otherwise the node would wait for the other members and never start
        // Raft.
        Path data = Files.createDirectories(directory.resolve("n1"));
        DataDirectory.open(data, "measured", "n1").close();
        MembershipFile record = MembershipFile.open(data, false, new StorageRepairRecorder(data));
        record.write(record.current()
                .asBootstrapNode(Map.of("n1", record.current().incarnation(), "n2", "another", "n3", "a third")));
        return new ScrapedNode(directory, 3);
    }

    ManagedChannel channel() {
        return channel;
    }

    MetricSamples scrape() {
        return MetricSamples.parse(get("/metrics", "").body());
    }

    URI uri(String path) {
        return URI.create("http://127.0.0.1:" + ports.get(1) + path);
    }

    HttpResponse<String> get(String path, String accept) {
        try {
            HttpRequest.Builder request = HttpRequest.newBuilder(uri(path));
            if (!accept.isEmpty()) {
                request.header("accept", accept);
            }
            return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
        var unused = node.stop();
    }
}
