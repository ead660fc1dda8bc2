package io.serviceregistry.node.peer;

import io.grpc.Status;
import io.serviceregistry.node.codec.Backup;
import io.serviceregistry.node.config.Address;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.membership.Phase;
import io.serviceregistry.node.membership.Standing;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.time.SystemClock;
import io.serviceregistry.node.tls.Tls;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Detects, before a restore, whether the cluster from which a backup was taken is still running. Queries the peer addresses of both the old
 * and the new members. Two clusters that serve the same instances are rarely intended, and hard for an operator to notice.
 *
 * <p>An address counts as unused if the connection is refused, there is no route to the host, or the host name does not resolve. An
 * unresponsive node may be busy, paused or partitioned, so it is retried until the timeout and then counts as running. So does a node with
 * which the TLS handshake fails, since the old cluster accepts no certificate of the new one. Blocks.
 */
public final class OldCluster {
    /** How long an unresponsive node is retried. An overloaded machine takes seconds to respond, but rarely this long. */
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private static final Executor AFTER_A_PAUSE = CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS);

    private final MembershipGrpcClient calls;
    private final Clock clock;
    private final long untilNanos;
    private volatile boolean isKnown;

    private OldCluster(MembershipGrpcClient calls, Clock clock, long untilNanos) {
        this.calls = calls;
        this.clock = clock;
        this.untilNanos = untilNanos;
    }

    /** Returns why the old cluster counts as running, as a phrase that follows "the cluster of the backup", or empty if it is stopped. */
    public static Optional<String> findSign(Backup backup, NodeConfig config, Tls tls) {
        return findSign(backup, config, tls, PATIENCE);
    }

    static Optional<String> findSign(Backup backup, NodeConfig config, Tls tls, Duration patience) {
        Clock clock = new SystemClock();
        Map<String, Address> places = places(backup, config);
        // Use the full timeout for connecting too: the operating system takes seconds to report "no route to host".
        try (MembershipGrpcClient calls = new MembershipGrpcClient(
                backup.clusterId(),
                config.node().id(),
                places,
                (place, address) -> new PeerLink(Tls.ANY_NODE, address, tls, clock, patience))) {
            OldCluster cluster = new OldCluster(calls, clock, clock.monotonicNanos() + patience.toNanos());
            Map<String, CompletableFuture<Standing>> asked = new TreeMap<>();
            places.keySet().forEach(place -> asked.put(place, cluster.ask(place)));
            List<String> silent = new ArrayList<>();
            for (Map.Entry<String, CompletableFuture<Standing>> answer : asked.entrySet()) {
                try {
                    Standing member = answer.getValue().join();
                    if (hasPart(member)) {
                        cluster.isKnown = true;
                        return Optional.of("is still running: " + member.nodeId() + " of cluster " + backup.clusterId()
                                + " runs at " + answer.getKey());
                    }
                } catch (CompletionException e) {
                    if (isSilence(e)) {
                        silent.add(answer.getKey());
                    }
                }
            }
            return silent.isEmpty()
                    ? Optional.empty()
                    : Optional.of("may still be running: neither a response nor a refused connection within "
                            + patience.toSeconds() + " s from " + String.join(", ", silent));
        }
    }

    private CompletableFuture<Standing> ask(String place) {
        return calls.whoever(place, Duration.ofNanos(Math.max(1, untilNanos - clock.monotonicNanos())))
                .exceptionallyCompose(
                        failure -> isSilence(failure) && !isKnown && untilNanos - clock.monotonicNanos() > 0
                                ? CompletableFuture.supplyAsync(() -> place, AFTER_A_PAUSE)
                                        .thenCompose(this::ask)
                                : CompletableFuture.failedFuture(failure));
    }

    /** Returns true if the failure is neither a response, such as one from another cluster, nor a definite connection error. */
    private static boolean isSilence(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return switch (Status.fromThrowable(cause).getCode()) {
            case DEADLINE_EXCEEDED, CANCELLED, UNKNOWN -> true;
            case UNAVAILABLE -> !MembershipGrpcClient.isNobodyThere(cause);
            default -> false;
        };
    }

    /** Returns true if the node is a cluster member. A node with an empty directory serves no clients, and may be about to be restored. */
    private static boolean hasPart(Standing standing) {
        Phase phase = standing.record().phase();
        return phase == Phase.FOUNDER || phase == Phase.JOINED;
    }

    private static Map<String, Address> places(Backup backup, NodeConfig config) {
        Map<String, Address> places = new TreeMap<>();
        backup.peerAddresses().forEach(text -> places.put(text, Address.parse("peer_addresses of the backup", text)));
        config.cluster().members().forEach(member -> places.put(member.peer().toString(), member.peer()));
        places.values().removeIf(OldCluster::isNowhere);
        return places;
    }

    private static boolean isNowhere(Address address) {
        try {
            return address.lookUp().isEmpty();
        } catch (UnknownHostException e) {
            return true;
        }
    }
}
