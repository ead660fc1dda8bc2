package io.serviceregistry.node.boot;

import io.serviceregistry.node.api.cluster.Availability;
import io.serviceregistry.node.api.cluster.NodeHealth;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.api.operation.BootstrapOperation;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.identity.IdentityCheck;
import io.serviceregistry.node.membership.LocalMembership;
import io.serviceregistry.node.membership.MembershipClient.Capabilities;
import io.serviceregistry.node.membership.NodeMembershipPhase;
import io.serviceregistry.node.metrics.CallMetricsRecorder;
import io.serviceregistry.node.net.limits.PortQuotas;
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.net.listener.ListenerSettings;
import io.serviceregistry.node.net.listener.PortInUseException;
import io.serviceregistry.node.net.listener.ProtocolServer;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.peer.MembershipGrpcClient;
import io.serviceregistry.node.peer.MembershipGrpcService;
import io.serviceregistry.node.peer.OriginSource;
import io.serviceregistry.node.peer.PeerServer;
import io.serviceregistry.node.protocol.grpc.NotReadyGrpcServer;
import io.serviceregistry.node.protocol.http.CrossOriginPolicy;
import io.serviceregistry.node.protocol.http.NodeHealthRoutes;
import io.serviceregistry.node.protocol.http.NotReadyRoutes;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.time.SystemClock;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The servers of a node that may not start Raft yet. They respond to membership queries and health probes, and reject client requests of
 * every protocol as not ready. Used by a single thread.
 */
final class WaitingNode {
    private static final long POLL_MILLIS = 200;

    /** Time within which nodes that start together usually find each other. During it, a node polls faster and opens no client ports. */
    private static final Duration FAST_POLL_PERIOD = Duration.ofSeconds(1);

    private static final long FAST_POLL_MILLIS = 25;

    /** Timeout for closing a temporary server. Long enough for a slow machine, because the node binds the same ports right afterwards. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration OWN_CALL_TIMEOUT = Duration.ofSeconds(5);

    /** Checks whether the node may proceed. */
    interface Condition {
        boolean isMet(Duration waited) throws IOException;
    }

    private final NodeConfig config;
    private final NodeTls tls;
    private final LocalMembership membership;
    private final Capabilities supported;
    private final Clock clock = new SystemClock();
    private volatile String reason = "";
    private @Nullable ProtocolServer peerServer;

    WaitingNode(NodeConfig config, NodeTls tls, LocalMembership membership, int supportedLevel) {
        this.config = config;
        this.tls = tls;
        this.membership = membership;
        this.supported = new Capabilities(
                supportedLevel,
                ComponentSettingsMapper.supportedDataBytes(
                        config, Runtime.getRuntime().maxMemory()));
    }

    /**
     * Waits without a timeout. The peer port stays open until {@link #close}.
     *
     * @param bootstrap receives the requests for a bootstrap; empty unless the data directory is empty
     */
    void await(IdentityCheck identity, Optional<BootstrapOperation> bootstrap, Condition condition)
            throws IOException, PortInUseException, InterruptedException {
        close();
        PortQuotas quotas = PortQuotas.of(config, clock);
        quotas.clients().backlog().attach(List.of(), () -> true);
        OriginSource self =
                new OriginSource(config.cluster().id(), config.node().id(), identity);
        peerServer = new PeerServer(
                self,
                ListenerSettings.forPeers(config, tls, quotas),
                List.of(new MembershipGrpcService(
                        self, true, membership, List::of, announced -> List.of(), supported)));
        peerServer.start();
        callOwnPort();
        NodeMembershipPhase phase = membership.phase();
        List<ProtocolServer> clientServers = List.of();
        long startedAtNanos = clock.monotonicNanos();
        try {
            Duration waited = Duration.ZERO;
            while (!condition.isMet(waited)) {
                if (clientServers.isEmpty() && waited.compareTo(FAST_POLL_PERIOD) >= 0) {
                    clientServers = clientServers(quotas, bootstrap);
                    for (ProtocolServer server : clientServers) {
                        server.start();
                    }
                }
                membership.awaitChange(phase, clientServers.isEmpty() ? FAST_POLL_MILLIS : POLL_MILLIS);
                tls.reload(); // the wait may outlast a certificate, or be caused by a missing CA
                waited = Duration.ofNanos(clock.monotonicNanos() - startedAtNanos);
            }
        } finally {
            for (ProtocolServer server : clientServers) {
                server.close(CLOSE_TIMEOUT);
            }
        }
    }

    /** Loads the classes that serve a call, which takes seconds on a busy machine. That time must not count as listening. */
    private void callOwnPort() {
        String id = config.node().id();
        try (MembershipGrpcClient own = new MembershipGrpcClient(
                OriginSource.unidentified(config.cluster().id(), id),
                Map.of(id, config.self().peer()),
                tls,
                clock)) {
            own.fetchInfo(id, OWN_CALL_TIMEOUT).handle((info, failure) -> true).join();
        }
    }

    /** Sets the reason that health probes and rejections report, and returns true if it has changed. */
    boolean setReason(String newReason) {
        boolean changed = !newReason.equals(reason);
        reason = newReason;
        return changed;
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
    private List<ProtocolServer> clientServers(PortQuotas quotas, Optional<BootstrapOperation> bootstrap) {
        HttpServersBuilder http = new HttpServersBuilder(config, tls, quotas);
        http.add(() -> List.of(new NodeHealthRoutes(this::health, Optional::empty)));
        for (var protocol : OptionalProtocol.enabledIn(config, OptionalProtocol.OnHttp.class)) {
            http.add(protocol.api(), server -> {});
        }
        List<ProtocolServer> clientServers = new ArrayList<>();
        clientServers.add(new NotReadyGrpcServer(
                ListenerSettings.forClients(config, tls, quotas),
                this::notReady,
                OptionalProtocol.enabledIn(config, OptionalProtocol.OnGrpc.class).stream()
                        .map(protocol -> protocol.waiting().apply(this::notReady))
                        .toList(),
                bootstrap));
        for (var protocol : OptionalProtocol.enabledIn(config, OptionalProtocol.OnSocket.class)) {
            ListenerSettings port = ListenerSettings.forProtocol(config, protocol.api(), tls, quotas);
            ResponseMemoryPool responses = ComponentSettingsMapper.responseBudget(Runnable::run, clock);
            clientServers.add(protocol.waiting().apply(port, responses));
        }
        clientServers.addAll(http.build(
                List.of(
                        new CrossOriginPolicy(config.cluster(), tls.mode(), config.ui()),
                        new NotReadyRoutes(this::notReady)),
                CallMetricsRecorder.NONE));
        return clientServers;
    }

    private NotServingException notReady() {
        return new NotServingException(NotServingException.Reason.NOT_READY, reason);
    }

    private NodeHealth health() {
        return new NodeHealth(config.node().id(), ConsensusView.Role.NOT_SERVING, "", Availability.NOT_READY, reason);
    }
}
