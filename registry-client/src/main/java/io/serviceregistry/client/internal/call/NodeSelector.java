package io.serviceregistry.client.internal.call;

import io.grpc.ConnectivityState;
import io.serviceregistry.client.internal.concurrent.ClientLog;
import io.serviceregistry.internal.ExponentialDelay;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.StatusResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the node for each attempt. A client sticks to one node of the ring (the list of node addresses), so that it needs one connection.
 * After that node fails, the first node to serve a request is preferred, and finally the one that renews the leases. The ring is shuffled
 * to spread clients over the nodes.
 *
 * <p>A failed node is chosen last for a penalty period that doubles with each failure. After that period a single trial attempt is sent,
 * and other calls follow if it succeeds. A hung node thus costs an occasional slow attempt, not one per call.
 *
 * <p>An address at which a server other than a registry node responds is ranked last of all, until a node responds there.
 *
 * <p>Thread-safe.
 */
public final class NodeSelector {

    private static final ClientLog log = ClientLog.of(NodeSelector.class);

    private static final long INITIAL_PENALTY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long MAX_PENALTY_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** Maximum penalty for a leader address that is known only from headers, which clients may never be able to reach. */
    private static final long MAX_LEARNED_PENALTY_NANOS = TimeUnit.MINUTES.toNanos(5);

    private static final long PROBATION_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int MAX_LEARNED = 64; // bounds the addresses taken from responses

    /** How long a replica's report of a lost quorum counts. Twice the longest interval between two status requests. */
    private static final long AWAIT_QUORUM_NANOS = TimeUnit.SECONDS.toNanos(20);

    /** Notified when a node responds or fails. Called on any thread, and must return quickly. */
    public interface HealthListener {
        default void onNodeResponse() {}

        /** Called with the version of the member list that a response has carried. */
        default void onMembersVersion(long version) {}

        /** Called when a node did not respond or reported that it cannot serve requests. */
        default void onNodeFailure() {}
    }

    private final Map<String, Penalty> penalties = new HashMap<>();
    private final String home;
    private final LeaderTracker leaderTracker = new LeaderTracker();
    private volatile List<String> ring; // never empty; immutable
    private volatile HealthListener listener = new HealthListener() {};
    private volatile Runnable onFailure = () -> {};
    private String sticky; // the preferred node; always in the ring
    private @Nullable Preference preference; // null until the preferred node has served a request
    private long decisions;
    private volatile OptionalLong noQuorumAtNanos = OptionalLong.empty();
    private final Random random;
    private final Set<String> connected = new HashSet<>();
    private @Nullable String disconnected; // the node whose connection ended last

    /** A preferred node that has served a request. The number distinguishes it from earlier decisions for the same node. */
    public record Preference(String node, long number) {}

    private static final class Penalty {
        int failures;
        long untilNanos;
        boolean wrongAddress;
    }

    /** Creates a selector over the configured addresses, shuffled with {@code random}. */
    public NodeSelector(List<String> addresses, Random random) {
        this(addresses, random, "");
    }

    /** Creates a selector for the home cluster with the given name, which is empty for the cluster that the client was configured with. */
    public NodeSelector(List<String> addresses, Random random, String home) {
        this.home = home;
        this.random = random;
        this.ring = shuffled(addresses, random);
        this.sticky = ring.get(0);
    }

    /** Returns the immutable list of node addresses in the order in which they are tried. Initially these are the configured addresses. */
    public List<String> ring() {
        return ring;
    }

    /** Returns the ring, rotated so that it starts with the node that a new stream should try first. */
    public synchronized List<String> ringFromPreferred() {
        List<String> rotated = new ArrayList<>(ring);
        Collections.rotate(rotated, -ring.indexOf(sticky));
        return rotated;
    }

    /** Returns the preferred node, or empty if no node has served a request since the last one failed. */
    public synchronized Optional<Preference> preference() {
        return Optional.ofNullable(preference);
    }

    /** Returns true if an attempt at the node has failed or timed out since its last response. */
    public synchronized boolean hasFailed(String address) {
        return penalties.containsKey(address);
    }

    public synchronized boolean isConnected(String address) {
        return connected.contains(address);
    }

    /** Returns a node of the ring to which the client is connected, preferably the preferred one. */
    synchronized Optional<String> findConnected() {
        return connected.contains(sticky) ? Optional.of(sticky) : next(connected::contains);
    }

    /** Returns the node whose connection ended last, if it has failed. Returns it only once. */
    synchronized Optional<String> takeFailedConnection() {
        Optional<String> node = Optional.ofNullable(disconnected).filter(this::hasFailed);
        disconnected = null;
        return node;
    }

    /** Records the state of the connection to a node. A client without a connection continues with the first one that is established. */
    public synchronized void onConnectionState(String address, ConnectivityState state) {
        if (connected.remove(address)) {
            disconnected = address;
        }
        if (state == ConnectivityState.SHUTDOWN) {
            moveAwayFrom(address);
        } else if (state == ConnectivityState.READY) {
            if (preference == null && connected.isEmpty() && ring.contains(address) && !isWrongAddress(address)) {
                sticky = address;
                penalties.remove(address);
            }
            connected.add(address);
        }
    }

    /** Describes a node for an error message. Names its cluster if a redirect led there, because the user never configured its address. */
    public String describe(String address) {
        return home.isEmpty() ? address : address + " in the home cluster " + home + ' ' + ring;
    }

    /**
     * Replaces the address list with a non-empty one. A removed node is chosen only while it leads. Remaining nodes keep their penalties.
     */
    public synchronized void setRing(List<String> newRing) {
        ring = List.copyOf(newRing);
        if (!ring.contains(sticky)) {
            sticky = ring.get(0);
            preference = null;
        }
    }

    /** Starts over with other configured addresses, which may belong to another cluster. */
    public synchronized void reset(List<String> addresses) {
        setRing(shuffled(addresses, random));
        leaderTracker.reset();
    }

    /** Sets the action that runs whenever a node is {@link #markFailed marked as failed}. It must not block. */
    public void setFailureAction(Runnable action) {
        onFailure = action;
    }

    /** Sets the only listener for node responses and failures. */
    public void setListener(HealthListener newListener) {
        listener = newListener;
    }

    public synchronized Optional<String> leader() {
        return leaderTracker.leader();
    }

    /** Returns the node for the next attempt of a call, avoiding the nodes in {@code tried}. */
    synchronized String pick(boolean preferLeader, Set<String> tried, long nowNanos) {
        if (preferLeader) {
            Optional<String> leader = leaderTracker.leader();
            if (leader.isPresent() && !tried.contains(leader.get()) && isHealthy(leader.get(), nowNanos)) {
                return onProbation(leader.get(), nowNanos);
            }
        }
        Optional<String> healthy = next(address -> !tried.contains(address) && isHealthy(address, nowNanos));
        if (healthy.isPresent()) {
            return onProbation(healthy.get(), nowNanos);
        }
        return next(address -> !tried.contains(address) && !isWrongAddress(address))
                .or(() -> next(address -> !tried.contains(address)))
                .orElse(sticky);
    }

    private Optional<String> next(Predicate<String> wanted) {
        int first = ring.indexOf(sticky);
        return IntStream.range(0, ring.size())
                .mapToObj(i -> ring.get((first + i) % ring.size()))
                .filter(wanted)
                .findFirst();
    }

    /** Returns the node for a read stream, avoiding the nodes in {@code tried} if another one is left. */
    public synchronized String pickForReading(Set<String> tried, long nowNanos) {
        return pick(false, tried, nowNanos);
    }

    /** Clears the penalty of a node that has responded, even if it rejected the request. */
    public synchronized void markHealthy(String address) {
        penalties.remove(address);
    }

    /** Makes a node that has served a request the preferred one, so that calls and watches share its connection. */
    public synchronized void prefer(String address) {
        if (ring.contains(address) && (preference == null || !sticky.equals(address))) {
            sticky = address;
            preference = new Preference(address, ++decisions);
        }
    }

    /** Prefers a node that has served a request, unless a working node is preferred already. */
    public synchronized void preferIfUndecided(String address) {
        if (preference == null) {
            prefer(address);
        }
    }

    public void observeHeader(String address, ResponseHeader header) {
        // The header of a federated read may identify a remote cluster, which would look like a replacement of this
        // one.
        if (!header.hasCluster()) {
            synchronized (this) {
                leaderTracker.observe(address, header);
            }
        }
        listener.onNodeResponse();
    }

    /** Records the status of the node behind the only address. */
    public void observeStatus(StatusResponse status, long nowNanos) {
        noQuorumAtNanos = status.getAwaitsQuorum() ? OptionalLong.of(nowNanos) : OptionalLong.empty();
    }

    /** Returns true if the node is a read replica whose voters have no quorum, so that no other node is better. */
    public boolean awaitsQuorum(long nowNanos) {
        OptionalLong reported = noQuorumAtNanos;
        return reported.isPresent() && nowNanos - reported.getAsLong() < AWAIT_QUORUM_NANOS;
    }

    /** Records the version of the member list in a response, which is 0 if the node reports none. */
    public void observeMembersVersion(long version) {
        if (version != 0) {
            listener.onMembersVersion(version);
        }
    }

    /**
     * Returns true if the header certainly describes the mirror of a remote cluster. A fresh mirror whose name equals its cluster id is
     * recognized only once another response has identified the local cluster.
     */
    public synchronized boolean isFromMirror(ResponseHeader header) {
        String localId = leaderTracker.clusterId().isEmpty() ? header.getClusterId() : leaderTracker.clusterId();
        return header.hasCluster() && (header.getStale() || !header.getCluster().equals(localId));
    }

    /** Returns true if a header comes from the cluster that sent the latest observed response, or if there was none. */
    public synchronized boolean isOfCurrentCluster(ResponseHeader header) {
        return leaderTracker.clusterId().isEmpty() || ClusterIdentity.of(header).continues(leaderTracker.cluster());
    }

    /** Penalizes a node that did not respond or reported that it cannot serve requests. */
    public void markFailed(String address, long nowNanos) {
        penalize(address, nowNanos);
        listener.onNodeFailure();
        onFailure.run();
    }

    /** Marks an address at which a server other than a registry node responded. */
    public synchronized void markWrongAddress(String address) {
        Penalty penalty = penaltyOf(address);
        if (!penalty.wrongAddress) {
            penalty.wrongAddress = true;
            log.warn(
                    "The server at {} is not a registry node and will be tried last; check that this is a gRPC address",
                    address);
        }
        moveAwayFrom(address);
    }

    /** Returns false if every address is known to lead to a server that is not a registry node. */
    synchronized boolean mayFindNode() {
        return !ring.stream().allMatch(this::isWrongAddress);
    }

    private synchronized void penalize(String address, long nowNanos) {
        boolean inRing = ring.contains(address);
        Penalty penalty = penaltyOf(address);
        long longest = inRing ? MAX_PENALTY_NANOS : MAX_LEARNED_PENALTY_NANOS;
        penalty.untilNanos = nowNanos + ExponentialDelay.nanos(INITIAL_PENALTY_NANOS, penalty.failures++, longest);
        moveAwayFrom(address);
    }

    private static List<String> shuffled(List<String> addresses, Random random) {
        List<String> shuffled = new ArrayList<>(addresses);
        Collections.shuffle(shuffled, random);
        return List.copyOf(shuffled);
    }

    private Penalty penaltyOf(String address) {
        if (penalties.size() >= ring.size() + MAX_LEARNED) {
            penalties.keySet().retainAll(ring);
        }
        return penalties.computeIfAbsent(address, unused -> new Penalty());
    }

    private void moveAwayFrom(String address) {
        if (sticky.equals(address)) {
            preference = null;
            sticky = ring.get((ring.indexOf(sticky) + 1) % ring.size());
        }
    }

    private boolean isHealthy(String address, long nowNanos) {
        Penalty penalty = penalties.get(address);
        return penalty == null || !penalty.wrongAddress && nowNanos - penalty.untilNanos >= 0;
    }

    private boolean isWrongAddress(String address) {
        Penalty penalty = penalties.get(address);
        return penalty != null && penalty.wrongAddress;
    }

    private String onProbation(String address, long nowNanos) {
        Penalty penalty = penalties.get(address);
        if (penalty != null) {
            penalty.untilNanos = nowNanos + PROBATION_NANOS;
        }
        return address;
    }
}
