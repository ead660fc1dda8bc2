package io.serviceregistry.bench.benchmark.fleet;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.serviceregistry.bench.benchmark.compare.LaunchedRegistryCluster;
import io.serviceregistry.bench.load.ClientCredentials;
import io.serviceregistry.bench.load.HttpClientConnection;
import io.serviceregistry.bench.load.HttpClientConnection.Request;
import io.serviceregistry.bench.load.HttpClientConnection.Response;
import io.serviceregistry.testkit.Unchecked;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** One client's HTTP connections to the registry's nodes, with the cluster's credentials. Each opens on first use. */
final class NodeHttpConnections {
    private final List<HttpClientConnection> connections;
    private final Map<String, String> headers;

    NodeHttpConnections(LaunchedRegistryCluster cluster, EventLoop loop, ChannelFactory<Channel> sockets) {
        ClientCredentials credentials = cluster.credentials();
        SslContext tls = credentials.roots().map(NodeHttpConnections::trusting).orElse(null);
        connections = cluster.ports("http").stream()
                .map(port -> new HttpClientConnection(loop, sockets, "127.0.0.1", port, tls, false))
                .toList();
        headers = credentials.token().isEmpty() ? Map.of() : Map.of("authorization", "Bearer " + credentials.token());
    }

    int size() {
        return connections.size();
    }

    /** Sends a request to a node. A failure or a timeout closes the connection. */
    CompletableFuture<Response> send(int node, Request request, Duration timeout) {
        return connections
                .get(node)
                .send(new Request(request.method(), request.path(), request.body(), headers))
                .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    private static SslContext trusting(Path roots) {
        return Unchecked.get(
                () -> SslContextBuilder.forClient().trustManager(roots.toFile()).build());
    }
}
