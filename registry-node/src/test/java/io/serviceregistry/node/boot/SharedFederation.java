package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.testkit.Shared;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.Endpoint;
import io.serviceregistry.proto.v1.FederationServiceGrpc;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.LeasePolicy;
import io.serviceregistry.proto.v1.ListRemotesRequest;
import io.serviceregistry.proto.v1.MirrorState;
import io.serviceregistry.proto.v1.MirrorStatus;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegisterResponse;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.Remote;
import io.serviceregistry.proto.v1.RemoteStatus;
import io.serviceregistry.proto.v1.RemoveRemoteRequest;
import io.serviceregistry.proto.v1.SetRemoteRequest;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.testkit.TcpProxy;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionFactory;

/**
 * Three single-node clusters, started once per JVM. Inject it with {@link Shared}. {@code east} mirrors the {@link #NAMESPACES} of {@code
 * west} and then {@code north}, through proxies that a test can freeze. It has Consul (as the datacenter {@code east}), Eureka, DNS and xDS
 * enabled. The id of each cluster is its name, and access control is off.
 *
 * <p>After each test, the proxies are resumed, the remotes of all clusters are restored, and the mirrors are fresh. Instances stay, so a
 * test must use service names of its own.
 */
public final class SharedFederation implements Shared.Restorable, AutoCloseable {
    public static final String EAST = "east";
    public static final String WEST = "west";
    public static final String NORTH = "north";

    /** The namespaces that {@code east} mirrors from both remotes. */
    public static final List<String> NAMESPACES = List.of("default", "shop");

    public static final Duration STALE_AFTER = Duration.ofSeconds(3);

    private static final String NODE = "n1";
    private static final String COMMON_SETTINGS = """
        raft: {election-timeout-min: 150ms, election-timeout-max: 300ms}
        federation: {stale-after: %ds}
        """.formatted(STALE_AFTER.toSeconds()) + InProcessCluster.QUICK_STOP;
    private static final String EAST_SETTINGS = """
        eureka: {enabled: true}
        consul: {enabled: true, datacenter: east}
        dns: {enabled: true, port: %d}
        xds: {enabled: true}
        kv: {enabled: false}
        """;

    private final TemporaryDirectory directory = TemporaryDirectory.create("shared-federation");
    private final int dnsPort = FreePorts.find(1).get(0);
    private final Map<String, InProcessCluster> clusters = new LinkedHashMap<>();
    private final Map<String, TcpProxy> proxies = new LinkedHashMap<>();

    SharedFederation() throws Exception {
        for (String name : List.of(EAST, WEST, NORTH)) {
            String settings = COMMON_SETTINGS + (name.equals(EAST) ? EAST_SETTINGS.formatted(dnsPort) : "");
            clusters.put(
                    name, new InProcessCluster(1, directory.path().resolve(name), settings, name, Optional.empty()));
        }
        for (String name : List.of(WEST, NORTH)) {
            proxies.put(
                    name,
                    new TcpProxy(
                            new InetSocketAddress("127.0.0.1", 0), new InetSocketAddress("127.0.0.1", grpcPort(name))));
        }
        clusters.values().forEach(SharedFederation::awaitReady);
        restore();
    }

    /** Returns the gRPC address of a cluster, as "host:port". It does not pass through a proxy. */
    public String address(String cluster) {
        return "127.0.0.1:" + grpcPort(cluster);
    }

    public int grpcPort(String cluster) {
        return nodes(cluster).port(NODE, PortType.GRPC);
    }

    /** Returns the base URL of a cluster's HTTP port, which on {@code east} also serves Consul and Eureka. */
    public String http(String cluster) {
        return nodes(cluster).http(NODE);
    }

    /** Returns the DNS port of {@code east}. */
    public int dnsPort() {
        return dnsPort;
    }

    public ManagedChannel channel(String cluster) {
        return nodes(cluster).channel(NODE);
    }

    public RegistrationServiceGrpc.RegistrationServiceBlockingStub registration(String cluster) {
        return nodes(cluster).registration(NODE);
    }

    public DiscoveryServiceGrpc.DiscoveryServiceBlockingStub discovery(String cluster) {
        return nodes(cluster).discovery(NODE);
    }

    public AdminServiceGrpc.AdminServiceBlockingStub admin(String cluster) {
        return nodes(cluster).admin(NODE);
    }

    public FederationServiceGrpc.FederationServiceBlockingStub federation(String cluster) {
        return FederationServiceGrpc.newBlockingStub(channel(cluster)).withDeadlineAfter(20, TimeUnit.SECONDS);
    }

    /** Registers an instance without a TTL. */
    public RegisterResponse register(String cluster, String namespace, String service, String instanceId, String uri) {
        return registration(cluster)
                .register(RegisterRequest.newBuilder()
                        .setInstance(InstanceSpec.newBuilder()
                                .setKey(InstanceKey.newBuilder()
                                        .setNamespace(namespace)
                                        .setService(service)
                                        .setInstanceId(instanceId))
                                .addEndpoints(Endpoint.newBuilder().setUri(uri))
                                .setLease(LeasePolicy.newBuilder().setNoTtl(true)))
                        .build());
    }

    /** Returns the standard settings of the link from {@code east} to a remote. */
    public Remote remote(String name) {
        return Remote.newBuilder()
                .setName(name)
                .addAddresses("127.0.0.1:" + proxies.get(name).address().getPort())
                .addAllNamespaces(NAMESPACES)
                .setPriority(name.equals(WEST) ? 1 : 2)
                .build();
    }

    /** Adds or replaces a remote of {@code east}, without checking it. */
    public void setRemote(Remote remote) {
        federation(EAST)
                .setRemote(SetRemoteRequest.newBuilder()
                        .setRemote(remote)
                        .setSkipCheck(true)
                        .build());
    }

    /** Stops the traffic between {@code east} and a remote, without closing a connection. */
    public void freeze(String remote) {
        proxies.get(remote).cut();
    }

    public void resume(String remote) {
        proxies.get(remote).heal();
    }

    /** Returns the status of the mirrors that {@code east} has of a remote. */
    public List<MirrorStatus> mirrors(String remote) {
        return remotesOf(EAST).stream()
                .filter(status -> status.getRemote().getName().equals(remote))
                .flatMap(status -> status.getMirrorsList().stream())
                .toList();
    }

    /** Waits until all mirrors of a remote are fresh, and have every instance change that the remote had before this call. */
    public void awaitMirrored(String remote) {
        long revision = nodes(remote).status(NODE).getHeader().getRevision();
        patiently()
                .untilAsserted(() -> assertThat(mirrors(remote))
                        .isNotEmpty()
                        .allMatch(mirror -> mirror.getState() == MirrorState.MIRROR_STATE_FRESH
                                && mirror.getRevision() >= revision));
    }

    /** Waits until all mirrors of a frozen remote are stale, which takes about {@link #STALE_AFTER}. */
    public void awaitStale(String remote) {
        patiently()
                .untilAsserted(() -> assertThat(mirrors(remote))
                        .isNotEmpty()
                        .allMatch(mirror -> mirror.getState() == MirrorState.MIRROR_STATE_STALE));
    }

    @Override
    public void restore() {
        proxies.values().forEach(TcpProxy::heal);
        List<Remote> missing = new ArrayList<>(List.of(remote(WEST), remote(NORTH)));
        for (String cluster : clusters.keySet()) {
            for (RemoteStatus status : remotesOf(cluster)) {
                if (!(cluster.equals(EAST) && missing.remove(status.getRemote()))) {
                    federation(cluster)
                            .removeRemote(RemoveRemoteRequest.newBuilder()
                                    .setName(status.getRemote().getName())
                                    .setSkipCheck(true)
                                    .build());
                }
            }
        }
        missing.forEach(this::setRemote);
        patiently()
                .untilAsserted(() -> assertThat(remotesOf(EAST))
                        .flatMap(RemoteStatus::getMirrorsList)
                        .hasSize(proxies.size() * NAMESPACES.size())
                        .allMatch(mirror -> mirror.getState() == MirrorState.MIRROR_STATE_FRESH
                                && !mirror.getAddress().isEmpty()));
    }

    @Override
    public void close() throws Exception {
        try (directory) {
            for (InProcessCluster cluster : clusters.values()) {
                cluster.close();
            }
            proxies.values().forEach(TcpProxy::close);
        }
    }

    InProcessCluster nodes(String cluster) {
        return clusters.get(cluster);
    }

    /** Waits until the node of a single-node cluster is ready and has reached its newest feature level. */
    static void awaitReady(InProcessCluster cluster) {
        patiently().untilAsserted(() -> {
            StatusResponse status = cluster.status(NODE);
            assertThat(status.getReady()).isTrue();
            assertThat(status.getFeatureLevel()).isEqualTo(status.getSupportedFeatureLevel());
        });
    }

    static ConditionFactory patiently() {
        return await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(25))
                .atMost(Duration.ofSeconds(60));
    }

    private List<RemoteStatus> remotesOf(String cluster) {
        return federation(cluster)
                .listRemotes(ListRemotesRequest.getDefaultInstance())
                .getRemotesList();
    }
}
