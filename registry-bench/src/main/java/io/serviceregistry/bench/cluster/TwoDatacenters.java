package io.serviceregistry.bench.cluster;

import io.grpc.ManagedChannel;
import io.serviceregistry.bench.load.GrpcChannels;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.FederationServiceGrpc;
import io.serviceregistry.proto.v1.Remote;
import io.serviceregistry.proto.v1.SetRemoteRequest;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.testkit.LinkConditions;
import io.serviceregistry.testkit.MemberAddresses;
import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.NodeJvmCommand;
import io.serviceregistry.testkit.TcpProxy;
import io.serviceregistry.testkit.Unchecked;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

/**
 * The clusters {@code east} and {@code west}, with each node in its own network namespace, and a slow link between them that can be cut.
 *
 * <p>The nodes use each other's real addresses. Firewall rules redirect the connections between the clusters through a {@link TcpProxy},
 * which works on kernels without netem too. Clients reach every node without delay, even while the link is cut. Not thread-safe.
 */
public final class TwoDatacenters implements AutoCloseable {
    public static final String EAST = "east";
    public static final String WEST = "west";

    /** The configured round-trip time of the link. */
    public static final Duration ROUND_TRIP = Duration.ofMillis(100);

    private static final int ROUND_TRIP_SAMPLES = 15;
    private static final Duration CALL_DEADLINE = Duration.ofSeconds(30);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);

    private final NetworkNamespaces network;
    private final List<TcpProxy> proxies = new CopyOnWriteArrayList<>();
    private final int nodes;
    private final RegistryCluster east;
    private final RegistryCluster west;

    private TwoDatacenters(NetworkNamespaces network, int nodes, Path directory, NodeJvmCommand java, String settings) {
        this.network = network;
        this.nodes = nodes;
        this.east = new RegistryCluster(EAST, nodes, directory.resolve(EAST), java, settings, site(network, 0));
        this.west = new RegistryCluster(WEST, nodes, directory.resolve(WEST), java, settings, site(network, nodes));
    }

    /** Returns the reason why this machine cannot run two datacenters, or empty if it can. */
    public static Optional<String> unavailableReason() {
        return NetworkNamespaces.unavailableReason().or(NetworkNamespaces::redirectUnavailableReason);
    }

    /**
     * Creates the network, and configures both clusters without starting them.
     *
     * @param nodes the size of each cluster
     * @param settings additional YAML sections for each node
     */
    public static TwoDatacenters create(int nodes, Path directory, NodeJvmCommand java, String settings) {
        TwoDatacenters datacenters =
                new TwoDatacenters(NetworkNamespaces.create(2 * nodes), nodes, directory, java, settings);
        try {
            datacenters.setUpLink();
            return datacenters;
        } catch (RuntimeException e) {
            datacenters.close();
            throw e;
        }
    }

    public RegistryCluster east() {
        return east;
    }

    public RegistryCluster west() {
        return west;
    }

    /** Returns the settings of a link to a cluster, with its addresses and its CA if it uses TLS. */
    public static Remote.Builder linkTo(RegistryCluster remote) {
        Remote.Builder link = Remote.newBuilder().setName(remote.id()).addAllAddresses(remote.addresses());
        remote.operator().roots().ifPresent(file -> link.setCaPem(Unchecked.get(() -> Files.readString(file))));
        return link;
    }

    /** Adds or replaces a link in a cluster. Retries until the cluster's feature level supports links, and the link check passes. */
    public static void setRemote(RegistryCluster local, Remote.Builder link) {
        SetRemoteRequest request = SetRemoteRequest.newBuilder().setRemote(link).build();
        ServerReadinessPoller.untilSuccess(local.addresses().get(0), local.operator(), RETRY_INTERVAL, channel -> {
            var unused = FederationServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(CALL_DEADLINE)
                    .setRemote(request);
        });
    }

    /** Drops all packets between the clusters, on both sides of the proxy. No connection is closed or reset. */
    public void cutLink() {
        hosts().forEach(network::blockProxies);
    }

    public void healLink() {
        hosts().forEach(network::heal);
    }

    /** Returns the number of bytes that have entered the link so far, in both directions and without TCP headers. */
    public long linkBytes() {
        return proxies.stream().mapToLong(TcpProxy::receivedBytes).sum();
    }

    /** Measures the round-trip time of the link, as the shortest of several status requests that pass through it to a running node. */
    public Duration measureRoundTrip() {
        MemberAddresses node = west.member(west.ids().get(0));
        ManagedChannel channel = GrpcChannels.builderFor(network.proxyHost() + ':' + node.grpcPort(), west.operator())
                .overrideAuthority(node.grpc())
                .build();
        try {
            long shortestNanos = Long.MAX_VALUE;
            for (int i = 0; i < ROUND_TRIP_SAMPLES; i++) {
                long startNanos = System.nanoTime();
                var unused = AdminServiceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(CALL_DEADLINE)
                        .status(StatusRequest.getDefaultInstance());
                shortestNanos = Math.min(shortestNanos, System.nanoTime() - startNanos);
            }
            return Duration.ofNanos(shortestNanos);
        } finally {
            channel.shutdownNow();
        }
    }

    /** Kills the nodes and removes the network. Idempotent, and may be called by a shutdown hook. */
    @Override
    public synchronized void close() {
        Unchecked.cleanUpAll(
                List.<Runnable>of(east::close, west::close, () -> proxies.forEach(TcpProxy::close), network::close),
                Runnable::run);
    }

    private void setUpLink() {
        for (RegistryCluster cluster : List.of(east, west)) {
            for (String id : cluster.ids()) {
                MemberAddresses node = cluster.member(id);
                proxies.add(new TcpProxy(
                        new InetSocketAddress(network.proxyHost(), node.grpcPort()),
                        new InetSocketAddress(node.host(), node.grpcPort()),
                        LinkConditions.delayed(ROUND_TRIP.dividedBy(2))));
            }
        }
        for (String inEast : hosts().subList(0, nodes)) {
            for (String inWest : hosts().subList(nodes, 2 * nodes)) {
                network.redirect(inEast, inWest);
                network.redirect(inWest, inEast);
            }
        }
    }

    /** Returns the ids by which the network knows the nodes: first those of east, then those of west. */
    private List<String> hosts() {
        return IntStream.rangeClosed(1, 2 * nodes)
                .mapToObj(number -> "n" + number)
                .toList();
    }

    /** Returns an environment that runs node n1 in the namespace number {@code offset + 1}, and so on. */
    private static NodeEnvironment site(NetworkNamespaces network, int offset) {
        return new NodeEnvironment() {
            @Override
            public String host(String nodeId) {
                return network.host(shifted(nodeId));
            }

            @Override
            public List<String> command(String nodeId, List<String> command) {
                return network.command(shifted(nodeId), command);
            }

            private String shifted(String nodeId) {
                return "n" + (Integer.parseInt(nodeId.substring(1)) + offset);
            }
        };
    }
}
