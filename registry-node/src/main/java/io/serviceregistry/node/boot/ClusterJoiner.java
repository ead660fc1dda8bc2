package io.serviceregistry.node.boot;

import io.grpc.BindableService;
import io.serviceregistry.node.api.cluster.NodeStatusReport;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.cluster.ClusterConfig;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.membership.ClusterBootstrap;
import io.serviceregistry.node.membership.DiskReplacementRequester;
import io.serviceregistry.node.membership.LocalMembership;
import io.serviceregistry.node.membership.LostDiskRecoveryHint;
import io.serviceregistry.node.membership.MembershipInfo;
import io.serviceregistry.node.membership.NodeMembershipPhase;
import io.serviceregistry.node.net.limits.PortQuotas;
import io.serviceregistry.node.net.listener.CallMetricsRecorder;
import io.serviceregistry.node.net.listener.ListenerSettings;
import io.serviceregistry.node.net.listener.PortInUseException;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.peer.DiskReplacementGrpcClient;
import io.serviceregistry.node.peer.MembershipGrpcClient;
import io.serviceregistry.node.peer.MembershipGrpcService;
import io.serviceregistry.node.peer.PeerServer;
import io.serviceregistry.node.protocol.common.ProtocolServer;
import io.serviceregistry.node.protocol.dns.DnsServer;
import io.serviceregistry.node.protocol.grpc.NotReadyGrpcServer;
import io.serviceregistry.node.protocol.http.NodeHealthRoutes;
import io.serviceregistry.node.protocol.http.NotReadyRoutes;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.time.SystemClock;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Blocks the start of a node with an empty data directory until the node bootstraps the cluster or is invited to join it: see
 * {@link ClusterBootstrap}. Meanwhile Raft does not run. The node responds to membership queries and health probes, and rejects client requests of
 * every protocol as not ready. Used by a single thread.
 */
final class ClusterJoiner {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterJoiner.class);
    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(1);
    private static final long POLL_MILLIS = 200;

    /** Time within which nodes that start together usually find each other. During it, a node polls faster and opens no client ports. */
    private static final Duration FAST_POLL_PERIOD = Duration.ofSeconds(1);

    private static final long FAST_POLL_MILLIS = 25;

    /** Timeout for closing a temporary server. Long enough for a slow machine, because the node binds the same ports right afterwards. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private final NodeConfig config;
    private final NodeTls tls;
    private final LocalMembership membership;
    private final int supportedLevel;
    private final Clock clock = new SystemClock();
    private final long createdAtNanos = clock.monotonicNanos();
    private final DiskReplacementRequester replacement;
    private volatile String reason = "";
    private @Nullable ProtocolServer peerServer;

    ClusterJoiner(NodeConfig config, NodeTls tls, LocalMembership membership, int supportedLevel) {
        this.config = config;
        this.tls = tls;
        this.membership = membership;
        this.supportedLevel = supportedLevel;
        this.replacement = new DiskReplacementRequester(
                config.cluster(),
                membership,
                new DiskReplacementGrpcClient(config.cluster().id(), tls, clock),
                clock,
                Runnable::run); // no clients are served yet, so a disk write may block the connection's thread
    }

    /** Waits without a timeout until the node has bootstrapped or joined the cluster. The peer port stays open until {@link #close}. */
    void await() throws IOException, PortInUseException, InterruptedException {
        if (tryBootstrap(List.of())) {
            return; // single-node cluster
        }
        PortQuotas quotas = PortQuotas.of(config, clock);
        List<ProtocolServer> clientServers = List.of();
        peerServer = newPeerServer(quotas);
        peerServer.start();
        long startedAtNanos = clock.monotonicNanos();
        try (MembershipGrpcClient peers = peers()) {
            while (membership.phase() == NodeMembershipPhase.NEW && !tryBootstrap(queryPeers(peers))) {
                if (clientServers.isEmpty() && clock.monotonicNanos() - startedAtNanos >= FAST_POLL_PERIOD.toNanos()) {
                    clientServers = clientServers(quotas);
                    for (ProtocolServer door : clientServers) {
                        door.start();
                    }
                }
                membership.awaitMembership(clientServers.isEmpty() ? FAST_POLL_MILLIS : POLL_MILLIS);
                tls.reload(); // the wait may outlast a certificate, or be caused by a missing CA
            }
        } finally {
            for (ProtocolServer door : clientServers) {
                door.close(CLOSE_TIMEOUT);
            }
        }
        LOG.info(
                "Node {} has {} the cluster",
                config.node().id(),
                membership.phase() == NodeMembershipPhase.JOINED ? "joined" : "bootstrapped");
    }

    /** Frees the peer port. Call this as late as possible, because the other bootstrap nodes may still need to reach this node. */
    void close() throws InterruptedException {
        if (peerServer != null) {
            peerServer.close(CLOSE_TIMEOUT);
            ListenerSettings.all(config, tls, PortQuotas.of(config, clock))
                    .forEach(listener -> listener.awaitFree(CLOSE_TIMEOUT));
        }
    }

    /** Returns a server for every client port, with HTTP last, so that all ports respond once a health probe succeeds. */
    private List<ProtocolServer> clientServers(PortQuotas quotas) {
        HttpServersBuilder http = new HttpServersBuilder(config, tls, quotas);
        http.add(() -> List.of(new NodeHealthRoutes(this::status)));
        http.add(config.consul().protocol(), () -> server -> {});
        http.add(config.eureka().protocol(), () -> server -> {});
        List<ProtocolServer> clientServers = new ArrayList<>();
        clientServers.add(new NotReadyGrpcServer(ListenerSettings.forClients(config, tls, quotas), this::notReady));
        if (config.dns().protocol().enabled()) {
            clientServers.add(new DnsServer(
                    ListenerSettings.forProtocol(config, config.dns().protocol(), tls, quotas),
                    ComponentSettingsMapper.responseBudget(Runnable::run, clock),
                    config.dns()));
        }
        clientServers.addAll(http.build(List.of(new NotReadyRoutes(this::notReady)), CallMetricsRecorder.NONE));
        return clientServers;
    }

    private ProtocolServer newPeerServer(PortQuotas quotas) {
        BindableService introductions = new MembershipGrpcService(
                config.cluster().id(), membership, List::of, announced -> List.of(), supportedLevel);
        return new PeerServer(
                config.node().id(), ListenerSettings.forPeers(config, tls, quotas), List.of(introductions));
    }

    private NotServingException notReady() {
        return new NotServingException(NotServingException.Reason.NOT_READY, reason);
    }

    private boolean tryBootstrap(List<MembershipInfo> peerStates) throws IOException {
        ClusterBootstrap.Decision decision = ClusterBootstrap.decide(membership.info(), peerStates);
        if (decision instanceof ClusterBootstrap.Bootstrap found) {
            membership.bootstrap(found.bootstrapNodes());
            return true;
        }
        boolean outsider = decision instanceof ClusterBootstrap.AwaitInvitation;
        String advice = LostDiskRecoveryHint.of(membership.info(), peerStates);
        if (outsider && config.membership().autoReplace()) {
            replacement.poll();
            advice = replacementStatus() + advice;
        }
        updateReason(reasonOf(decision) + (advice.isEmpty() ? "" : " (" + advice + ')'), outsider);
        return false;
    }

    private String replacementStatus() {
        String obstacle = replacement.pendingReason();
        return obstacle.isEmpty()
                ? "automatic replacement is requested; if it does not start, "
                : "no automatic replacement: " + obstacle + "; ";
    }

    private static String reasonOf(ClusterBootstrap.Decision decision) {
        return decision instanceof ClusterBootstrap.AwaitInvitation outsider
                ? "the data directory is empty and " + outsider.reason() + "; waiting to be added"
                : ((ClusterBootstrap.Wait) decision).reason();
    }

    private void updateReason(String newReason, boolean warn) {
        if (!newReason.equals(reason)) {
            LOG.atLevel(warn ? Level.WARN : Level.INFO)
                    .log(
                            "Node {} is not a cluster member yet: {}",
                            config.node().id(),
                            newReason);
        }
        reason = newReason;
    }

    private MembershipGrpcClient peers() {
        Map<String, HostPort> addresses = new TreeMap<>();
        config.cluster().members().stream()
                .filter(member -> !member.id().equals(config.node().id()))
                .forEach(member -> addresses.put(member.id(), member.peer()));
        return new MembershipGrpcClient(config.cluster().id(), config.node().id(), addresses, tls, clock);
    }

    /** Queries the other members for their membership state, and returns the responses that arrive in time. */
    private List<MembershipInfo> queryPeers(MembershipGrpcClient peers) {
        Set<String> otherClusters = new ConcurrentSkipListSet<>();
        List<CompletableFuture<Optional<MembershipInfo>>> queries = config.cluster().members().stream()
                .map(ClusterMember::id)
                .filter(id -> !id.equals(config.node().id()))
                .map(id -> peers.fetchInfo(id, PEER_TIMEOUT).handle((state, failure) -> {
                    MembershipGrpcClient.findOtherClusterId(failure).ifPresent(otherClusters::add);
                    return Optional.ofNullable(state);
                }))
                .toList();
        List<MembershipInfo> peerStates = queries.stream()
                .map(CompletableFuture::join)
                .flatMap(Optional::stream)
                .toList();
        otherClusters.forEach(this::followIfRecovered);
        return peerStates;
    }

    /**
     * Restarts the node under the given cluster id if its cluster was recovered with that id. The new id is not in the configuration, so a
     * node with an empty data directory learns it from the members.
     */
    private void followIfRecovered(String clusterId) {
        ClusterConfig own = config.cluster();
        if (own.id().equals(own.configuredId())
                && own.isConfiguredOrRecovered(clusterId)
                && !membership.info().record().isRestored()) {
            LOG.info("Cluster {} was recovered as {}; restarting with that id", own.id(), clusterId);
            throw new RecoveredClusterException(clusterId);
        }
    }

    private NodeStatusReport status() {
        return NodeStatusReport.notJoined(
                config.node().id(),
                NodeVersion.CURRENT,
                reason,
                TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos() - createdAtNanos),
                tls.status());
    }
}
