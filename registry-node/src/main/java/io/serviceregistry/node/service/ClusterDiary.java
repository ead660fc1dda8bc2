package io.serviceregistry.node.service;

import io.serviceregistry.node.service.ClusterEvent.Kind;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Records the cluster events that this node observes, for diagnosis after an incident: node restarts and outages, leader changes, and
 * self-preservation of services.
 *
 * <p>Polls the status of the other nodes once a second, or only every {@link #TICKS_IN_CONTACT} seconds if a node responds and Raft is in
 * contact with it. The last {@link #MAX_EVENTS} events are kept in memory, so they differ between nodes and are lost on restart.
 * Thread-safe and non-blocking.
 */
public final class ClusterDiary {
    static final int MAX_EVENTS = 1_000;

    /** Number of consecutive failed status polls after which a node counts as lost. A busy node may miss one. */
    static final int SILENCES = 3;

    static final int TICKS_IN_CONTACT = 10;

    private static final Duration ASK_FOR = Duration.ofSeconds(1);

    /** The polling state of another node. */
    private static final class Peer {
        private boolean asked;
        private boolean lost;
        private boolean known;
        private int silences;
        private int ticksUntilAsked;
        private long uptimeMillis;
        private long silentSinceMillis;
        private long silentSinceRegistryMillis;
    }

    private final Supplier<NodeStatus> self;
    private final Supplier<? extends Collection<String>> others;
    private final Predicate<String> inContact;
    private final PeerStatuses statuses;
    private final Clock clock;

    private final List<ClusterEvent> events = new ArrayList<>();
    private final Map<String, Peer> peers = new HashMap<>();
    private Set<String> held = Set.of();
    private String leaderId = "";
    private long leaderTerm;
    private boolean begun;

    /**
     * Creates an empty event log.
     *
     * @param others supplies the ids of the other members
     * @param inContact tests whether Raft has recently received a message from a member
     */
    public ClusterDiary(
            Supplier<NodeStatus> self,
            Supplier<? extends Collection<String>> others,
            Predicate<String> inContact,
            PeerStatuses statuses,
            Clock clock) {
        this.self = self;
        this.others = others;
        this.inContact = inContact;
        this.statuses = statuses;
        this.clock = clock;
    }

    /** Polls the cluster and records any changes. Must be called once a second. */
    public void tick() {
        NodeStatus now = self.get();
        List<String> members = List.copyOf(others.get());
        synchronized (this) {
            if (!begun) {
                begun = true;
                note(Kind.NODE_STARTED, now.nodeId(), 0, "", now);
            }
            lookAtLeader(now);
            lookAtHolds(now);
            peers.keySet().retainAll(members);
        }
        members.forEach(this::ask);
    }

    /** Returns the recorded events, newest first. */
    public synchronized List<ClusterEvent> events() {
        return events.stream()
                .sorted(Comparator.comparingLong(ClusterEvent::wallMillis).reversed())
                .toList();
    }

    /** Returns the current time of the wall clock that timestamps the events. */
    public long wallMillis() {
        return clock.wallMillis();
    }

    private void lookAtLeader(NodeStatus now) {
        if (now.leaderId().isEmpty()) {
            if (!leaderId.isEmpty()) {
                note(Kind.LEADER_LOST, leaderId, leaderTerm, "", now);
            }
            leaderId = "";
        } else if (now.ready() && !(now.leaderId().equals(leaderId) && now.term() == leaderTerm)) {
            // Recorded only once this node is ready, because its registry time may be stale until then.
            note(Kind.LEADER_ELECTED, now.leaderId(), now.term(), "", now);
            leaderId = now.leaderId();
            leaderTerm = now.term();
        }
    }

    /**
     * Records services that enter or leave self-preservation. Skipped if this node is not ready, because it may be replaying old log
     * entries, or if the list of services may be truncated.
     */
    private void lookAtHolds(NodeStatus now) {
        if (!now.ready() || now.heldServices().size() >= NodeStatus.MAX_HELD) {
            return;
        }
        Set<String> present = new HashSet<>(now.heldServices());
        present.stream()
                .filter(service -> !held.contains(service))
                .sorted()
                .forEach(service -> note(Kind.HOLD_BEGAN, "", 0, service, now));
        held.stream()
                .filter(service -> !present.contains(service))
                .sorted()
                .forEach(service -> note(Kind.HOLD_ENDED, "", 0, service, now));
        held = present;
    }

    private void ask(String nodeId) {
        boolean heard = inContact.test(nodeId);
        Peer peer;
        synchronized (this) {
            peer = peers.computeIfAbsent(nodeId, id -> new Peer());
            if (peer.asked || (heard && --peer.ticksUntilAsked > 0)) {
                return;
            }
            peer.ticksUntilAsked = 0;
            peer.asked = true;
        }
        long askedAtMillis = clock.wallMillis();
        long registryTimeMillis = self.get().state().timeMillis();
        var unused = statuses.statusOf(nodeId, ASK_FOR).whenComplete((status, failure) -> {
            if (failure == null) {
                answered(nodeId, peer, status);
            } else {
                silent(nodeId, peer, askedAtMillis, registryTimeMillis);
            }
        });
    }

    private synchronized void answered(String nodeId, Peer peer, NodeStatus status) {
        peer.asked = false;
        boolean restarted = peer.known && status.uptimeMillis() < peer.uptimeMillis;
        if (restarted) {
            note(Kind.NODE_STARTED, nodeId, 0, "", self.get());
        } else if (peer.lost) {
            note(Kind.NODE_BACK, nodeId, 0, "", self.get());
        }
        peer.known = true;
        peer.lost = false;
        peer.silences = 0;
        peer.ticksUntilAsked = TICKS_IN_CONTACT;
        peer.uptimeMillis = status.uptimeMillis();
    }

    private synchronized void silent(String nodeId, Peer peer, long askedAtMillis, long registryTimeMillis) {
        peer.asked = false;
        peer.silences++;
        if (peer.silences == 1) {
            peer.silentSinceMillis = askedAtMillis;
            peer.silentSinceRegistryMillis = registryTimeMillis;
        }
        if (peer.silences == SILENCES && peer.known) { // a node that never responded is not reported as lost
            peer.lost = true;
            keep(new ClusterEvent(
                    Kind.NODE_LOST, nodeId, 0, "", peer.silentSinceMillis, peer.silentSinceRegistryMillis));
        }
    }

    private void note(Kind kind, String nodeId, long term, String service, NodeStatus now) {
        keep(new ClusterEvent(
                kind, nodeId, term, service, clock.wallMillis(), now.state().timeMillis()));
    }

    private void keep(ClusterEvent event) {
        if (events.size() == MAX_EVENTS) {
            events.remove(0);
        }
        events.add(event);
    }
}
