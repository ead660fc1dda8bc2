package io.serviceregistry.node.boot;

import io.grpc.BindableService;
import io.serviceregistry.node.config.Address;
import io.serviceregistry.node.config.ClusterConfig;
import io.serviceregistry.node.config.Member;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.connection.Rooms;
import io.serviceregistry.node.dns.DnsServer;
import io.serviceregistry.node.door.CallObserver;
import io.serviceregistry.node.door.Door;
import io.serviceregistry.node.door.Listener;
import io.serviceregistry.node.door.PortInUseException;
import io.serviceregistry.node.http.NotReadyRoutes;
import io.serviceregistry.node.http.ProbeRoutes;
import io.serviceregistry.node.membership.Founding;
import io.serviceregistry.node.membership.LostDiskAdvice;
import io.serviceregistry.node.membership.Membership;
import io.serviceregistry.node.membership.Phase;
import io.serviceregistry.node.membership.ReplacementRequester;
import io.serviceregistry.node.membership.Standing;
import io.serviceregistry.node.peer.MembershipGrpcClient;
import io.serviceregistry.node.peer.MembershipGrpcService;
import io.serviceregistry.node.peer.PeerServer;
import io.serviceregistry.node.peer.ReplacementGrpcClient;
import io.serviceregistry.node.rpc.NotReadyGrpcServer;
import io.serviceregistry.node.service.NodeStatus;
import io.serviceregistry.node.service.NotServingException;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.time.SystemClock;
import io.serviceregistry.node.tls.Tls;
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
 * {@link Founding}. Meanwhile Raft does not run. The node responds to membership queries and health probes, and rejects client requests of
 * every protocol as not ready. Used by a single thread.
 */
final class Lobby {
    private static final Logger LOG = LoggerFactory.getLogger(Lobby.class);
    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(1);
    private static final long ASK_EVERY_MILLIS = 200;

    /** Time within which nodes that start together usually find each other. During it, a node polls faster and opens no client ports. */
    private static final Duration SHORT_WAIT = Duration.ofSeconds(1);

    private static final long ASK_AT_FIRST_EVERY_MILLIS = 25;

    /** Timeout for closing a temporary server. Long enough for a slow machine, because the node binds the same ports right afterwards. */
    private static final Duration STOP_WITHIN = Duration.ofSeconds(10);

    private final NodeConfig config;
    private final Tls tls;
    private final Membership membership;
    private final int supportedLevel;
    private final Clock clock = new SystemClock();
    private final long enteredAtNanos = clock.monotonicNanos();
    private final ReplacementRequester replacement;
    private volatile String reason = "";
    private @Nullable Door forPeers;

    Lobby(NodeConfig config, Tls tls, Membership membership, int supportedLevel) {
        this.config = config;
        this.tls = tls;
        this.membership = membership;
        this.supportedLevel = supportedLevel;
        this.replacement = new ReplacementRequester(
                config.cluster(),
                membership,
                new ReplacementGrpcClient(config.cluster().id(), tls, clock),
                clock,
                Runnable::run); // no clients are served yet, so a disk write may block the connection's thread
    }

    /** Waits without a timeout until the node has bootstrapped or joined the cluster. The peer port stays open until {@link #close}. */
    void await() throws IOException, PortInUseException, InterruptedException {
        if (decided(List.of())) {
            return; // single-node cluster
        }
        Rooms rooms = Rooms.of(config, clock);
        List<Door> doors = List.of();
        forPeers = peerServer(rooms);
        forPeers.start();
        long startedAtNanos = clock.monotonicNanos();
        try (MembershipGrpcClient others = others()) {
            while (membership.phase() == Phase.NEW && !decided(ask(others))) {
                if (doors.isEmpty() && clock.monotonicNanos() - startedAtNanos >= SHORT_WAIT.toNanos()) {
                    doors = doors(rooms);
                    for (Door door : doors) {
                        door.start();
                    }
                }
                membership.awaitPart(doors.isEmpty() ? ASK_AT_FIRST_EVERY_MILLIS : ASK_EVERY_MILLIS);
                tls.reload(); // the wait may outlast a certificate, or be caused by a missing CA
            }
        } finally {
            for (Door door : doors) {
                door.close(STOP_WITHIN);
            }
        }
        LOG.info(
                "Node {} has {} the cluster",
                config.node().id(),
                membership.phase() == Phase.JOINED ? "joined" : "bootstrapped");
    }

    /** Frees the peer port. Call this as late as possible, because the other bootstrap nodes may still need to reach this node. */
    void close() throws InterruptedException {
        if (forPeers != null) {
            forPeers.close(STOP_WITHIN);
        }
    }

    /** Returns a server for every client port, with HTTP last, so that all ports respond once a health probe succeeds. */
    private List<Door> doors(Rooms rooms) {
        HttpPorts http = new HttpPorts(config, tls, rooms);
        http.add(() -> List.of(new ProbeRoutes(this::status)));
        http.add(config.consul().door(), () -> server -> {});
        http.add(config.eureka().door(), () -> server -> {});
        List<Door> doors = new ArrayList<>();
        doors.add(new NotReadyGrpcServer(Listener.forClients(config, tls, rooms), this::notReady));
        if (config.dns().door().enabled()) {
            doors.add(new DnsServer(
                    Listener.forDoor(config, config.dns().door(), tls, rooms),
                    NodeSettings.responseBudget(Runnable::run, clock),
                    config.dns()));
        }
        doors.addAll(http.servers(List.of(new NotReadyRoutes(this::notReady)), CallObserver.NONE));
        return doors;
    }

    private Door peerServer(Rooms rooms) {
        BindableService introductions = new MembershipGrpcService(
                config.cluster().id(), membership, List::of, told -> List.of(), supportedLevel);
        return new PeerServer(config.node().id(), Listener.forPeers(config, tls, rooms), List.of(introductions));
    }

    private NotServingException notReady() {
        return new NotServingException(NotServingException.Reason.NOT_READY, reason);
    }

    private boolean decided(List<Standing> answers) throws IOException {
        Founding.Decision decision = Founding.decide(membership.standing(), answers);
        if (decision instanceof Founding.Found found) {
            membership.found(found.founders());
            return true;
        }
        boolean outsider = decision instanceof Founding.Outsider;
        String advice = LostDiskAdvice.of(membership.standing(), answers);
        if (outsider && config.membership().autoReplace()) {
            replacement.poll();
            advice = replacementStatus() + advice;
        }
        say(reasonOf(decision) + (advice.isEmpty() ? "" : " (" + advice + ')'), outsider);
        return false;
    }

    private String replacementStatus() {
        String obstacle = replacement.obstacle();
        return obstacle.isEmpty()
                ? "automatic replacement is requested; if it does not start, "
                : "no automatic replacement: " + obstacle + "; ";
    }

    private static String reasonOf(Founding.Decision decision) {
        return decision instanceof Founding.Outsider outsider
                ? "the data directory is empty and " + outsider.reason() + "; waiting to be added"
                : ((Founding.Wait) decision).reason();
    }

    private void say(String now, boolean forOperators) {
        if (!now.equals(reason)) {
            LOG.atLevel(forOperators ? Level.WARN : Level.INFO)
                    .log(
                            "Node {} is not a cluster member yet: {}",
                            config.node().id(),
                            now);
        }
        reason = now;
    }

    private MembershipGrpcClient others() {
        Map<String, Address> addresses = new TreeMap<>();
        config.cluster().members().stream()
                .filter(member -> !member.id().equals(config.node().id()))
                .forEach(member -> addresses.put(member.id(), member.peer()));
        return new MembershipGrpcClient(config.cluster().id(), config.node().id(), addresses, tls, clock);
    }

    /** Queries the other members for their membership state, and returns the responses that arrive in time. */
    private List<Standing> ask(MembershipGrpcClient others) {
        Set<String> otherClusters = new ConcurrentSkipListSet<>();
        List<CompletableFuture<Optional<Standing>>> asked = config.cluster().members().stream()
                .map(Member::id)
                .filter(id -> !id.equals(config.node().id()))
                .map(id -> others.introduce(id, ANSWER_WITHIN).handle((standing, failure) -> {
                    MembershipGrpcClient.findOtherClusterId(failure).ifPresent(otherClusters::add);
                    return Optional.ofNullable(standing);
                }))
                .toList();
        List<Standing> answers = asked.stream()
                .map(CompletableFuture::join)
                .flatMap(Optional::stream)
                .toList();
        otherClusters.forEach(this::followIfRecovered);
        return answers;
    }

    /**
     * Restarts the node under the given cluster id if its cluster was recovered with that id. The new id is not in the configuration, so a
     * node with an empty data directory learns it from the members.
     */
    private void followIfRecovered(String clusterId) {
        ClusterConfig own = config.cluster();
        if (own.id().equals(own.configuredId())
                && own.isConfiguredOrRecovered(clusterId)
                && !membership.standing().record().isRestored()) {
            LOG.info("Cluster {} was recovered as {}; restarting with that id", own.id(), clusterId);
            throw new RecoveredClusterException(clusterId);
        }
    }

    private NodeStatus status() {
        return NodeStatus.withoutPart(
                config.node().id(),
                Version.CURRENT,
                reason,
                TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos() - enteredAtNanos),
                tls.status());
    }
}
