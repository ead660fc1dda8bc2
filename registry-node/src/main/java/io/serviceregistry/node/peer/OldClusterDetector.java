package io.serviceregistry.node.peer;

import io.grpc.Status;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.cluster.ClusterConfig;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.membership.MembershipInfo;
import io.serviceregistry.node.membership.NodeMembershipPhase;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.time.SystemClock;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Detects, before a restore, whether the cluster from which a backup was taken is still running, or an earlier restore of it.
 * Queries the peer addresses of both the old
 * and the new members. Two clusters that serve the same instances are rarely intended, and hard for an operator to notice.
 *
 * <p>An address counts as unused if the connection is refused, there is no route to the host, or the host name does not resolve. An
 * unresponsive node may be busy, paused or partitioned, so it is retried until the timeout and then counts as running. So does a node with
 * which the TLS handshake fails, since the old cluster accepts no certificate of the new one. Blocks.
 */
public final class OldClusterDetector {
    /** How long an unresponsive node is retried. An overloaded machine takes seconds to respond, but rarely this long. */
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(20);

    /** The timeout if unresponsive nodes count as stopped. */
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(5);

    private static final Executor RETRY_EXECUTOR = CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS);

    private final MembershipGrpcClient calls;
    private final Clock clock;
    private final long deadlineNanos;
    private volatile boolean detected;

    private OldClusterDetector(MembershipGrpcClient calls, Clock clock, long deadlineNanos) {
        this.calls = calls;
        this.clock = clock;
        this.deadlineNanos = deadlineNanos;
    }

    /** Returns why the old cluster counts as running, as a phrase that follows "the cluster of the backup", or empty if it is stopped. */
    public static Optional<String> findEvidence(
            String clusterId, Set<HostPort> peers, NodeConfig config, boolean onlyResponding) throws StartException {
        NodeTls tls = new NodeTls(config, new SystemClock());
        return onlyResponding
                ? search(clusterId, config, targets(peers, config), tls, SHORT_TIMEOUT, false)
                : findEvidence(clusterId, peers, config, tls, DEFAULT_TIMEOUT);
    }

    static Optional<String> findEvidence(
            String clusterId, Set<HostPort> peers, NodeConfig config, NodeTls tls, Duration timeout) {
        return search(clusterId, config, targets(peers, config), tls, timeout, true);
    }

    private static Optional<String> search(
            String clusterId,
            NodeConfig config,
            Map<String, HostPort> targets,
            NodeTls tls,
            Duration timeout,
            boolean countsUnresponsive) {
        Clock clock = new SystemClock();
        // Use the full timeout for connecting too: the operating system takes seconds to report "no route to host".
        try (MembershipGrpcClient calls = new MembershipGrpcClient(
                OriginSource.unidentified(clusterId, config.node().id()),
                targets,
                (target, address) -> new PeerChannel(NodeTls.ANY_NODE, address, tls, clock, timeout))) {
            OldClusterDetector cluster =
                    new OldClusterDetector(calls, clock, clock.monotonicNanos() + timeout.toNanos());
            Map<String, CompletableFuture<MembershipInfo>> responses = new TreeMap<>();
            targets.keySet().forEach(target -> responses.put(target, cluster.query(target)));
            List<String> unresponsive = new ArrayList<>();
            for (Map.Entry<String, CompletableFuture<MembershipInfo>> response : responses.entrySet()) {
                try {
                    MembershipInfo member = response.getValue().join();
                    if (isMember(member)) {
                        cluster.detected = true;
                        return Optional.of("is still running: " + member.nodeId() + " of cluster " + clusterId
                                + " runs at " + response.getKey());
                    }
                } catch (CompletionException e) {
                    // A node of a related cluster may only be waiting for this one, so query it again with its own id.
                    Optional<String> related = MembershipGrpcClient.findOtherClusterId(e)
                            .filter(other -> !other.equals(clusterId) && isRelated(other, clusterId, config))
                            .flatMap(other -> search(
                                    other,
                                    config,
                                    Map.of(response.getKey(), HostPort.parse("peer", response.getKey())),
                                    tls,
                                    timeout,
                                    countsUnresponsive));
                    if (related.isPresent()) {
                        cluster.detected = true;
                        return related;
                    }
                    if (countsUnresponsive && isInconclusive(e)) {
                        unresponsive.add(response.getKey());
                    }
                }
            }
            return unresponsive.isEmpty()
                    ? Optional.empty()
                    : Optional.of("may still be running: neither a response nor a refused connection within "
                            + timeout.toSeconds() + " s from " + String.join(", ", unresponsive)
                            + (tls.mode() == NodeTlsMode.OFF
                                    ? ""
                                    : "; a running node that rejects the new certificates has this effect too"));
        }
    }

    private CompletableFuture<MembershipInfo> query(String target) {
        return calls.fetchInfoOfAnyNode(target, Duration.ofNanos(Math.max(1, deadlineNanos - clock.monotonicNanos())))
                .exceptionallyCompose(
                        failure -> isInconclusive(failure) && !detected && deadlineNanos - clock.monotonicNanos() > 0
                                ? CompletableFuture.supplyAsync(() -> target, RETRY_EXECUTOR)
                                        .thenCompose(this::query)
                                : CompletableFuture.failedFuture(failure));
    }

    /** Returns true if the failure is neither a response, such as one from another cluster, nor a definite connection error. */
    private static boolean isInconclusive(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return switch (Status.fromThrowable(cause).getCode()) {
            case DEADLINE_EXCEEDED, CANCELLED, UNKNOWN -> true;
            case UNAVAILABLE -> !MembershipGrpcClient.isRefusedOrUnroutable(cause);
            default -> false;
        };
    }

    /** Returns true if the node is a cluster member. A node with an empty directory serves no clients, and may be about to be restored. */
    private static boolean isMember(MembershipInfo info) {
        NodeMembershipPhase phase = info.record().phase();
        return phase == NodeMembershipPhase.FOUNDER || phase == NodeMembershipPhase.JOINED;
    }

    /** Returns true if a cluster has the configured id of the old or the new cluster. */
    private static boolean isRelated(String other, String oldId, NodeConfig config) {
        return config.cluster().isConfiguredOrRecovered(other)
                || ClusterConfig.withoutRecoverySuffix(other).equals(ClusterConfig.withoutRecoverySuffix(oldId));
    }

    private static Map<String, HostPort> targets(Set<HostPort> oldAddresses, NodeConfig config) {
        Map<String, HostPort> targets = new TreeMap<>();
        oldAddresses.forEach(address -> targets.put(address.toString(), address));
        config.cluster().members().forEach(member -> targets.put(member.peer().toString(), member.peer()));
        targets.values().removeIf(OldClusterDetector::isUnresolvable);
        return targets;
    }

    private static boolean isUnresolvable(HostPort address) {
        try {
            return address.resolve().isEmpty();
        } catch (UnknownHostException e) {
            return true;
        }
    }
}
