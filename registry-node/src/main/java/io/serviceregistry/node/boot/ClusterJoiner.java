package io.serviceregistry.node.boot;

import io.serviceregistry.node.api.operation.BootstrapOperation;
import io.serviceregistry.node.auth.AuthServices;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.cluster.ClusterConfig;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.identity.IdentityHeader;
import io.serviceregistry.node.membership.BootstrapConsent;
import io.serviceregistry.node.membership.ClusterBootstrap;
import io.serviceregistry.node.membership.DiskReplacementRequester;
import io.serviceregistry.node.membership.LocalMembership;
import io.serviceregistry.node.membership.LostDiskRecoveryHint;
import io.serviceregistry.node.membership.MembershipInfo;
import io.serviceregistry.node.membership.NodeMembershipPhase;
import io.serviceregistry.node.net.listener.PortInUseException;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.peer.DiskReplacementGrpcClient;
import io.serviceregistry.node.peer.MembershipGrpcClient;
import io.serviceregistry.node.peer.OriginSource;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.time.SystemClock;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Blocks the start of a node with an empty data directory until the node bootstraps the cluster or is invited to join it: see
 * {@link ClusterBootstrap}. Meanwhile it is a {@link WaitingNode}. Used by a single thread.
 */
final class ClusterJoiner {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterJoiner.class);
    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(1);

    /** Maximum number of members that are queried although they are not configured. */
    private static final int MAX_UNLISTED = 16;

    private final NodeConfig config;
    private final NodeTls tls;
    private final LocalMembership membership;
    private final WaitingNode waiting;
    private final AuthServices auth;
    private final BootstrapOperation requests;
    private final Clock clock = new SystemClock();

    private final DiskReplacementRequester replacement;

    /** The peer addresses of members that have called this node, and that an outdated {@code cluster.members} lacks. */
    private final Map<String, HostPort> unlisted = new ConcurrentHashMap<>();

    ClusterJoiner(NodeConfig config, NodeTls tls, LocalMembership membership, WaitingNode waiting, AuthServices auth) {
        this.config = config;
        this.tls = tls;
        this.membership = membership;
        this.waiting = waiting;
        this.auth = auth;
        this.requests = new BootstrapOperation(auth);
        this.replacement = new DiskReplacementRequester(
                config.cluster(),
                membership,
                new DiskReplacementGrpcClient(config.cluster().id(), tls, clock),
                clock,
                Runnable::run); // no clients are served yet, so a disk write may block the connection's thread
    }

    /**
     * Waits without a timeout until the node has bootstrapped or joined the cluster.
     *
     * @param listenTime how long the node listens for calls before it creates an empty cluster, in case its member list is outdated
     */
    void await(Duration listenTime) throws IOException, PortInUseException, InterruptedException {
        if (config.membership().allowBootstrap()) {
            membership.setConsent(BootstrapConsent.ALWAYS);
        }
        Duration delay = membership.info().record().isRestored() ? Duration.ZERO : listenTime;
        if (delay.isZero() && tryBootstrap(List.of(), Optional.empty())) {
            return; // single-node cluster
        }
        Map<String, HostPort> listed = new TreeMap<>();
        config.cluster().members().forEach(member -> listed.put(member.id(), member.peer()));
        listed.remove(config.node().id());
        try (MembershipGrpcClient peers = connect(listed)) {
            waiting.await(this::onCall, Optional.of(requests), waited -> {
                if (membership.phase() != NodeMembershipPhase.NEW) {
                    return true;
                }
                auth.operators().reload(); // the operator may have to correct the file before the bootstrap
                List<MembershipInfo> peerStates = withUnlisted(queryPeers(peers, listed.keySet()));
                return (waited.compareTo(delay) >= 0 || hasMember(peerStates))
                        && tryBootstrap(peerStates, requests.poll());
            });
        }
        LOG.info(
                "Node {} has {} the cluster",
                config.node().id(),
                membership.phase() == NodeMembershipPhase.JOINED ? "joined" : "bootstrapped");
    }

    /** Accepts every call. A call from a member that is not configured shows that the cluster already exists. */
    private Optional<String> onCall(String nodeId, String header) {
        if (config.cluster().find(nodeId).isEmpty()
                && ClusterConfig.isValidId(nodeId)
                && unlisted.size() < MAX_UNLISTED) {
            IdentityHeader.parse(header).flatMap(IdentityHeader::findAddress).ifPresent(address -> {
                membership.setConsent(BootstrapConsent.NEVER);
                unlisted.put(nodeId, address);
                replacement.addTarget(nodeId, address);
            });
        }
        return Optional.empty();
    }

    private static boolean hasMember(List<MembershipInfo> peerStates) {
        return peerStates.stream().anyMatch(peer -> peer.record().phase() != NodeMembershipPhase.NEW);
    }

    private List<MembershipInfo> withUnlisted(List<MembershipInfo> listed) {
        if (hasMember(listed)) {
            return listed;
        }
        Map<String, HostPort> callers = new TreeMap<>(unlisted);
        try (MembershipGrpcClient peers = connect(callers)) {
            return Stream.concat(listed.stream(), queryPeers(peers, callers.keySet()).stream())
                    .toList();
        }
    }

    private boolean tryBootstrap(List<MembershipInfo> peerStates, Optional<BootstrapOperation.Request> request)
            throws IOException {
        ClusterBootstrap.Decision decision =
                ClusterBootstrap.decide(membership.info(), peerStates, request.isPresent());
        if (decision instanceof ClusterBootstrap.Bootstrap found) {
            membership.bootstrap(found.bootstrapNodes());
            if (request.isPresent()) {
                LOG.info(
                        "Bootstrapping the cluster at the request of {}",
                        request.get().requester().describe());
                request.get().succeed(!membership.info().record().isRestored());
            }
            return true;
        }
        boolean outsider = decision instanceof ClusterBootstrap.AwaitInvitation;
        String advice = LostDiskRecoveryHint.of(membership.info(), peerStates);
        if (!outsider && !unlisted.isEmpty()) {
            advice = "an existing cluster has called from " + new TreeMap<>(unlisted)
                    + ": add its members to cluster.members, or stop them and restart this node";
        }
        if (outsider && config.membership().autoReplace()) {
            replacement.poll();
            advice = replacementStatus() + advice;
        }
        String reason = reasonOf(decision) + (advice.isEmpty() ? "" : " (" + advice + ')');
        if (request.isEmpty()) {
            updateReason(reason, outsider);
        } else if (outsider) {
            request.get().succeed(false);
        } else {
            request.get().fail(reason);
        }
        return false;
    }

    private String replacementStatus() {
        String obstacle = replacement.pendingReason();
        return obstacle.isEmpty()
                ? "automatic replacement is requested; if it does not start, "
                : "no automatic replacement: " + obstacle + "; ";
    }

    private String reasonOf(ClusterBootstrap.Decision decision) {
        if (decision instanceof ClusterBootstrap.AwaitInvitation outsider
                && membership.info().record().isRestored()) {
            return "the data directory was restored, but " + outsider.reason()
                    + "; to join it, move this directory aside, start the node, and run registryctl members add or members replace;"
                    + " if it has no quorum, salvage its best survivor and recover every member from the result";
        }
        return decision instanceof ClusterBootstrap.AwaitInvitation outsider
                ? "the data directory is empty and " + outsider.reason() + "; waiting to be added"
                : ((ClusterBootstrap.Wait) decision).reason();
    }

    private void updateReason(String newReason, boolean warn) {
        if (waiting.setReason(newReason)) {
            LOG.atLevel(warn ? Level.WARN : Level.INFO)
                    .log(
                            "Node {} is not a cluster member yet: {}",
                            config.node().id(),
                            newReason);
        }
    }

    private MembershipGrpcClient connect(Map<String, HostPort> addresses) {
        return new MembershipGrpcClient(
                OriginSource.unidentified(config.cluster().id(), config.node().id()), addresses, tls, clock);
    }

    /** Queries the other members for their membership state, and returns the responses that arrive in time. */
    private List<MembershipInfo> queryPeers(MembershipGrpcClient peers, Set<String> nodeIds) {
        Set<String> otherClusters = new ConcurrentSkipListSet<>();
        List<CompletableFuture<Optional<MembershipInfo>>> queries = nodeIds.stream()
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
}
