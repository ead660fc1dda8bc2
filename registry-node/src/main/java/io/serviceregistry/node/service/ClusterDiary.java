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
 * What this node has seen of the cluster since it started: who was lost and came back, who led, what the storm governor held. For people who
 * look when it is over.
 *
 * <p>It looks once a second, requests the status of the other nodes, and notes what has changed. A node that responds and that Raft
 * is in contact with is asked only every {@link #TICKS_IN_CONTACT} seconds. All of it is in memory, the last
 * {@link #MAX_EVENTS}: another node, or this one before it was started again, may have seen something else. Thread-safe, never
 * blocks.
 */
public final class ClusterDiary {
    static final int MAX_EVENTS = 1_000;

    /** A node that is busy may miss a second. */
    static final int SILENCES = 3;

    static final int TICKS_IN_CONTACT = 10;

    private static final Duration ASK_FOR = Duration.ofSeconds(1);

    /** Another node as it was when it answered last. */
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
     * Empty.
     *
     * @param others the ids of the other members
     * @param inContact whether Raft has just heard from a member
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

    /** Once a second: looks around. */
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

    /** What was seen, the newest first. */
    public synchronized List<ClusterEvent> events() {
        return events.stream()
                .sorted(Comparator.comparingLong(ClusterEvent::wallMillis).reversed())
                .toList();
    }

    /** The clock that the events are dated by. */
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
            // Not before it is ready: until then its registry time may be of long ago.
            note(Kind.LEADER_ELECTED, now.leaderId(), now.term(), "", now);
            leaderId = now.leaderId();
            leaderTerm = now.term();
        }
    }

    /** A node that is not ready may be reading holds of long ago from its log, and of very many it names some only. */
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
        if (peer.silences == SILENCES && peer.known) { // one that has not been there yet is not lost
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
