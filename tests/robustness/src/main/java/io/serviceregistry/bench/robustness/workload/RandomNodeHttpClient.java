package io.serviceregistry.bench.robustness.workload;

import io.netty.channel.EventLoopGroup;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.DaemonThreadFactories;
import io.serviceregistry.bench.load.HttpClientConnection;
import io.serviceregistry.bench.load.HttpClientConnection.Request;
import io.serviceregistry.bench.load.HttpClientConnection.Response;
import io.serviceregistry.testkit.Unchecked;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Sends each HTTP request to a random node, healthy or not, without retries. At most two consecutive requests may
 * be in flight at a time. Confined to one thread.
 */
public final class RandomNodeHttpClient implements AutoCloseable {
    private static final long TIMEOUT_SECONDS = 2;
    private static final int CONNECTIONS_PER_NODE = 2;

    private final EventLoopGroup loop = DaemonThreadFactories.eventLoops(1);
    private final List<List<HttpClientConnection>> nodes;
    private final String token;
    private final RandomGenerator random;
    private int requests;

    public RandomNodeHttpClient(RegistryCluster cluster, RandomGenerator random) {
        SslContext tls = cluster.credentials()
                .roots()
                .map(roots -> Unchecked.get(SslContextBuilder.forClient().trustManager(roots.toFile())::build))
                .orElse(null);
        this.nodes = cluster.clientFacingIds().stream()
                .map(cluster::member)
                .map(node -> Stream.generate(
                                () -> new HttpClientConnection(loop.next(), node.host(), node.httpPort(), tls, false))
                        .limit(CONNECTIONS_PER_NODE)
                        .toList())
                .toList();
        this.token = cluster.credentials().token();
        this.random = random;
    }

    CompletableFuture<Optional<Response>> send(String method, String path, String body) {
        return send(method, path, body, Map.of());
    }

    /**
     * Returns the response if its status is 2xx, and empty after any other status, a timeout or a connection failure.
     */
    CompletableFuture<Optional<Response>> send(String method, String path, String body, Map<String, String> headers) {
        Map<String, String> all = new HashMap<>(headers);
        if (!token.isEmpty()) {
            all.put("Authorization", "Bearer " + token);
        }
        return nodes.get(random.nextInt(nodes.size()))
                .get(requests++ % CONNECTIONS_PER_NODE)
                .send(new Request(method, path, body, all))
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .handle((response, failure) -> Optional.ofNullable(response));
    }

    @Override
    public void close() {
        var unused = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }
}
