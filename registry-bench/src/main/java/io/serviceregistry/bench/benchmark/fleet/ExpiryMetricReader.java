package io.serviceregistry.bench.benchmark.fleet;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.serviceregistry.bench.benchmark.compare.LaunchedRegistryCluster;
import io.serviceregistry.bench.load.DaemonThreadFactories;
import io.serviceregistry.bench.load.HttpClientConnection.Request;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Reads the nodes' own count of expired leases. Clients that cannot reach an overloaded cluster do not see its expiries. */
public final class ExpiryMetricReader {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private ExpiryMetricReader() {}

    /** Returns the highest count of any voter for instances with the default lease policy, or empty if no voter reports one in time. */
    public static OptionalLong read(LaunchedRegistryCluster cluster) {
        return read(cluster, FleetKind.GRPC);
    }

    /** Returns the highest count of any node, or empty if no node reports one in time. */
    static OptionalLong read(LaunchedRegistryCluster cluster, FleetKind kind) {
        // A Eureka instance is removed as soon as it expires, which counts only as a removal.
        String reason = kind == FleetKind.EUREKA ? "expired" : "lapsed";
        Pattern expiries = Pattern.compile("(?m)^registry_changes_total\\S*\"" + reason + "\"\\S* (\\S+)$");
        EventLoopGroup loop = DaemonThreadFactories.eventLoops(1);
        try {
            NodeHttpConnections nodes = new NodeHttpConnections(cluster, loop.next(), NioSocketChannel::new);
            List<CompletableFuture<String>> pages = IntStream.range(0, nodes.size())
                    .mapToObj(node -> nodes.send(node, new Request("GET", "/metrics", ""), TIMEOUT)
                            .handle((response, failure) -> failure == null ? response.text() : ""))
                    .toList();
            return pages.stream()
                    .flatMap(page -> expiries.matcher(page.join()).results())
                    .mapToLong(match -> (long) Double.parseDouble(match.group(1)))
                    .max();
        } finally {
            var unused = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        }
    }
}
