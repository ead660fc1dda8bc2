package io.serviceregistry.node.api.cluster;

import io.serviceregistry.node.api.cluster.ClusterEvent.Kind;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.proto.v1.StatusResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records the cluster events that this node observes, for diagnosis after an incident: node restarts and outages, leader changes, and
 * self-preservation of services.
 *
 * <p>Polls the status of the other nodes once a second, or only every {@link #TICKS_IN_CONTACT} seconds if a node is ready and Raft is in
 * contact with it. The last {@link #MAX_EVENTS} events are kept in memory, so they differ between nodes and are lost on restart.
 * Thread-safe and non-blocking.
 */
public final class ClusterEventLog {
    static final int MAX_EVENTS = 1_000;

    /** Number of consecutive failed status polls after which a node counts as lost. A busy node may miss one. */
    static final int MAX_FAILED_POLLS = 3;

    static final int TICKS_IN_CONTACT = 10;

    /** If more registry time has passed between two checks of self-preservation, the time of a change is unknown. */
    private static final long MAX_CHECK_GAP_MILLIS = 10_000;

    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(1);

    /** The polling state of another node. */
    private final class PeerState {
        private final VoterAbsence absence = new VoterAbsence(clock);
        private boolean polling;
        private boolean lost;
        private boolean known;
        private boolean stopped;
        private boolean ready; // at the last poll
        private long stoppedAtNanos;
        private int failedPolls;
        private int ticksUntilPoll;
        private long uptimeMillis;
        private long firstFailureMillis;
        private long firstFailureRegistryMillis;
    }

    private final Supplier<StatusResponse> self;
    private final Supplier<? extends Collection<String>> others;
    private final Predicate<String> inContact;
    private final PeerStatusSource statuses;
    private final Clock clock;

    private final Deque<ClusterEvent> events = new ArrayDeque<>();
    private final Map<String, PeerState> peers = new HashMap<>();
    private @Nullable Set<String> held;
    private long heldAtRegistryMillis;
    private String leaderId = "";
    private long leaderTerm;
    private boolean started;

    /**
     * Creates an empty event log.
     *
     * @param others supplies the ids of the other members
     * @param inContact tests whether Raft has recently received a message from a member
     */
    public ClusterEventLog(
            Supplier<StatusResponse> self,
            Supplier<? extends Collection<String>> others,
            Predicate<String> inContact,
            PeerStatusSource statuses,
            Clock clock) {
        this.self = self;
        this.others = others;
        this.inContact = inContact;
        this.statuses = statuses;
        this.clock = clock;
    }

    /** Polls the cluster and records any changes. Must be called once a second. */
    public void tick() {
        StatusResponse now = self.get();
        List<String> members = List.copyOf(others.get());
        synchronized (this) {
            if (!started) {
                started = true;
                addEvent(Kind.NODE_STARTED, now.getHeader().getNodeId(), 0, "", now);
            }
            checkLeader(now);
            checkSelfPreservation(now);
            peers.keySet().retainAll(members);
        }
        members.forEach(this::poll);
    }

    /** Records that another member has announced its shutdown. It is not reported as lost until it has started again. */
    public synchronized void onStopping(String nodeId) {
        PeerState peer = peers.get(nodeId);
        if (peer != null) {
            peer.stopped = true;
            peer.absence.onExit();
            peer.stoppedAtNanos = clock.monotonicNanos();
            addEvent(Kind.NODE_STOPPED, nodeId, 0, "", self.get());
        }
    }

    /** Records that another member has closed its idle connection. The next tick checks whether it has exited. */
    public synchronized void onOrderlyClose(String nodeId) {
        PeerState peer = peers.get(nodeId);
        if (peer != null) {
            peer.absence.onOrderlyClose();
            peer.ticksUntilPoll = 0;
        }
    }

    /** Records that another node is ready, so the other members have a quorum. */
    public synchronized void onQuorumElsewhere() {
        peers.values().forEach(peer -> peer.absence.onQuorumElsewhere());
    }

    /** Returns true if another member has responded to the latest poll. */
    public synchronized boolean responds(String nodeId) {
        PeerState peer = peers.get(nodeId);
        return peer != null && peer.known && peer.failedPolls == 0;
    }

    /** Returns the recorded events, newest first, also within one millisecond. */
    public synchronized List<ClusterEvent> events() {
        return events.stream()
                .sorted(Comparator.comparingLong(ClusterEvent::wallMillis).reversed())
                .toList();
    }

    /** Returns false if too many of the other members are {@link VoterAbsence absent}. */
    public synchronized boolean othersMayHaveQuorum() {
        return 2
                        * peers.values().stream()
                                .filter(peer -> !peer.absence.isAbsent())
                                .count()
                > peers.size() + 1;
    }

    /** Returns true if another member was ready at the latest poll, and has not announced its shutdown. */
    public synchronized boolean isReady(String nodeId) {
        PeerState peer = peers.get(nodeId);
        return peer != null && peer.ready && !peer.stopped;
    }

    /** Returns the current time of the wall clock that timestamps the events. */
    public long wallMillis() {
        return clock.wallMillis();
    }

    private void checkLeader(StatusResponse now) {
        String current = now.getHeader().getLeaderId();
        if (current.isEmpty()) {
            if (!leaderId.isEmpty()) {
                addEvent(Kind.LEADER_LOST, leaderId, leaderTerm, "", now);
            }
            leaderId = "";
        } else if (now.getReady() && !(current.equals(leaderId) && now.getTerm() == leaderTerm)) {
            // Recorded only once this node is ready, because its registry time may be stale until then.
            addEvent(Kind.LEADER_ELECTED, current, now.getTerm(), "", now);
            leaderId = current;
            leaderTerm = now.getTerm();
        }
    }

    /**
     * Records services that enter or leave self-preservation. Skipped if this node is not ready, because it may be replaying old log
     * entries, or if the list of services may be truncated. Changes that this node has missed, as before its start, are not recorded, because
     * they would get the wrong time.
     */
    private void checkSelfPreservation(StatusResponse now) {
        if (!now.getReady() || now.getHeldServicesCount() >= NodeStatusProvider.MAX_HELD) {
            return;
        }
        Set<String> present = new HashSet<>(now.getHeldServicesList());
        long registryMillis = now.getHeader().getRegistryTimeMillis();
        Set<String> previous =
                held == null || registryMillis - heldAtRegistryMillis > MAX_CHECK_GAP_MILLIS ? present : held;
        present.stream()
                .filter(service -> !previous.contains(service))
                .sorted()
                .forEach(service -> addEvent(Kind.HOLD_BEGAN, "", 0, service, now));
        previous.stream()
                .filter(service -> !present.contains(service))
                .sorted()
                .forEach(service -> addEvent(Kind.HOLD_ENDED, "", 0, service, now));
        held = present;
        heldAtRegistryMillis = registryMillis;
    }

    private void poll(String nodeId) {
        boolean reachable = inContact.test(nodeId);
        PeerState peer;
        synchronized (this) {
            peer = peers.computeIfAbsent(nodeId, id -> new PeerState());
            if (peer.polling || (reachable && --peer.ticksUntilPoll > 0)) {
                return;
            }
            peer.ticksUntilPoll = 0;
            peer.polling = true;
        }
        long polledAtMillis = clock.wallMillis();
        long registryTimeMillis = self.get().getHeader().getRegistryTimeMillis();
        var unused = statuses.statusOf(nodeId, POLL_TIMEOUT).whenComplete((status, failure) -> {
            if (failure == null) {
                onResponse(nodeId, peer, status);
            } else {
                onFailure(nodeId, peer, failure, polledAtMillis, registryTimeMillis);
            }
        });
    }

    private synchronized void onResponse(String nodeId, PeerState peer, StatusResponse status) {
        peer.polling = false;
        boolean restarted = peer.stopped
                ? status.getUptimeMillis() < TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos() - peer.stoppedAtNanos)
                : peer.known && status.getUptimeMillis() < peer.uptimeMillis;
        if (restarted) {
            peer.stopped = false;
            addEvent(Kind.NODE_STARTED, nodeId, 0, "", self.get());
        } else if (peer.lost) {
            addEvent(Kind.NODE_BACK, nodeId, 0, "", self.get());
        }
        peer.absence.onResponse(
                !peer.stopped && !status.getHeader().getLeaderId().isEmpty());
        peer.known = true;
        peer.lost = false;
        peer.failedPolls = 0;
        peer.ready = status.getReady();
        peer.ticksUntilPoll = peer.ready ? TICKS_IN_CONTACT : 0;
        peer.uptimeMillis = status.getUptimeMillis();
    }

    private synchronized void onFailure(
            String nodeId, PeerState peer, Throwable failure, long polledAtMillis, long registryTimeMillis) {
        peer.polling = false;
        peer.ready = false;
        peer.absence.onFailure(failure);
        peer.failedPolls++;
        if (peer.failedPolls == 1) {
            peer.firstFailureMillis = polledAtMillis;
            peer.firstFailureRegistryMillis = registryTimeMillis;
        }
        // A node that never responded is not reported as lost.
        if (peer.failedPolls == MAX_FAILED_POLLS && peer.known && !peer.stopped) {
            peer.lost = true;
            append(new ClusterEvent(
                    Kind.NODE_LOST, nodeId, 0, "", peer.firstFailureMillis, peer.firstFailureRegistryMillis, null));
        }
    }

    private void addEvent(Kind kind, String nodeId, long term, String service, StatusResponse now) {
        append(new ClusterEvent(
                kind, nodeId, term, service, clock.wallMillis(), now.getHeader().getRegistryTimeMillis(), null));
    }

    private void append(ClusterEvent event) {
        if (events.size() == MAX_EVENTS) {
            events.removeLast();
        }
        events.addFirst(event);
    }
}
