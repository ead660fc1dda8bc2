package io.serviceregistry.client.internal.call;

import io.serviceregistry.proto.v1.ResponseHeader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the node for each attempt. Writes go to the leader if it is known and healthy. All other attempts stick to one node of the ring
 * (the list of node addresses) until it fails, preferably the node that renews the leases. The ring is shuffled to spread clients over the
 * nodes.
 *
 * <p>A failed node is chosen last for a penalty period that doubles with each failure. After that period a single trial attempt is sent,
 * and other calls follow if it succeeds. A hung node thus costs an occasional slow attempt, not one per call.
 *
 * <p>An address at which a server other than a registry node responds is ranked last of all, until a node responds there.
 *
 * <p>Thread-safe.
 */
public final class NodeSelector {

    private static final Logger log = LoggerFactory.getLogger(NodeSelector.class);

    private static final long FIRST_SUSPICION_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long LONGEST_SUSPICION_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** Maximum penalty for a leader address that is known only from headers, which clients may never be able to reach. */
    private static final long LONGEST_SUSPICION_OF_LEARNED_NANOS = TimeUnit.MINUTES.toNanos(5);

    private static final long PROBATION_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int MAX_DOUBLINGS = 20;
    private static final int MAX_LEARNED = 64; // bounds the addresses taken from responses

    /** Notified when a node responds or fails. Called on any thread, and must return quickly. */
    public interface Witness {
        /** Called when a node has responded. */
        void answered();

        /** Called when a node did not respond or reported that it cannot serve requests. */
        void failed();
    }

    private static final Witness NOBODY = new Witness() {
        @Override
        public void answered() {}

        @Override
        public void failed() {}
    };

    private final Map<String, Suspicion> suspicions = new HashMap<>();
    private final LeaderTracker leaderTracker = new LeaderTracker();
    private volatile List<String> ring; // never empty; immutable
    private volatile Witness witness = NOBODY;
    private String sticky; // the preferred node; always in the ring

    private static final class Suspicion {
        int failures;
        long untilNanos;
        boolean stranger;
    }

    /** Creates a selector over the configured addresses, shuffled with {@code random}. */
    public NodeSelector(List<String> addresses, Random random) {
        List<String> shuffled = new ArrayList<>(addresses);
        Collections.shuffle(shuffled, random);
        this.ring = List.copyOf(shuffled);
        this.sticky = ring.get(0);
    }

    /** Returns the immutable list of node addresses in the order in which they are tried. Initially these are the configured addresses. */
    public List<String> ring() {
        return ring;
    }

    /**
     * Replaces the address list with a non-empty one. A removed node is chosen only while it leads. Remaining nodes keep their penalties.
     */
    public synchronized void change(List<String> newRing) {
        ring = List.copyOf(newRing);
        if (!ring.contains(sticky)) {
            sticky = ring.get(0);
        }
    }

    /** Sets the only listener for node responses and failures. */
    public void tell(Witness newWitness) {
        witness = newWitness;
    }

    /** Returns the leader's address, if known. */
    public synchronized Optional<String> leader() {
        return leaderTracker.leader();
    }

    /** Returns the node for the next attempt of a call, avoiding the nodes in {@code tried}. */
    synchronized String pick(boolean preferLeader, Set<String> tried, long nowNanos) {
        if (preferLeader) {
            Optional<String> leader = leaderTracker.leader();
            if (leader.isPresent() && !tried.contains(leader.get()) && isWell(leader.get(), nowNanos)) {
                return onProbation(leader.get(), nowNanos);
            }
        }
        Optional<String> well = next(address -> !tried.contains(address) && isWell(address, nowNanos));
        if (well.isPresent()) {
            return onProbation(well.get(), nowNanos);
        }
        return next(address -> !tried.contains(address) && !isStranger(address))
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
    public synchronized void answered(String address) {
        suspicions.remove(address);
    }

    /** Makes the node that renews the leases the preferred one, so that new calls share its connection. */
    public synchronized void settle(String address) {
        if (ring.contains(address)) {
            sticky = address;
        }
    }

    /** Records the header of a response from a node. */
    public void learn(String address, ResponseHeader header) {
        synchronized (this) {
            leaderTracker.observe(address, header);
        }
        witness.answered();
    }

    /** Penalizes a node that did not respond or reported that it cannot serve requests. */
    public void failed(String address, long nowNanos) {
        suspect(address, nowNanos);
        witness.failed();
    }

    /** Marks an address at which a server other than a registry node responded. */
    public synchronized void stranger(String address) {
        Suspicion suspicion = suspicionOf(address);
        if (!suspicion.stranger) {
            suspicion.stranger = true;
            log.warn(
                    "The server at {} is not a registry node and will be tried last; check that this is a"
                            + " gRPC address",
                    address);
        }
        leave(address);
    }

    /** Returns false if every address is known to lead to a server that is not a registry node. */
    synchronized boolean mayFindNode() {
        return !ring.stream().allMatch(this::isStranger);
    }

    private synchronized void suspect(String address, long nowNanos) {
        boolean inRing = ring.contains(address);
        Suspicion suspicion = suspicionOf(address);
        long longest = inRing ? LONGEST_SUSPICION_NANOS : LONGEST_SUSPICION_OF_LEARNED_NANOS;
        long span = Math.min(longest, FIRST_SUSPICION_NANOS << Math.min(suspicion.failures, MAX_DOUBLINGS));
        suspicion.failures++;
        suspicion.untilNanos = nowNanos + span;
        leave(address);
    }

    private Suspicion suspicionOf(String address) {
        if (suspicions.size() >= ring.size() + MAX_LEARNED) {
            suspicions.keySet().retainAll(ring);
        }
        return suspicions.computeIfAbsent(address, unused -> new Suspicion());
    }

    private void leave(String address) {
        if (sticky.equals(address)) {
            sticky = ring.get((ring.indexOf(sticky) + 1) % ring.size());
        }
    }

    private boolean isWell(String address, long nowNanos) {
        Suspicion suspicion = suspicions.get(address);
        return suspicion == null || !suspicion.stranger && nowNanos - suspicion.untilNanos >= 0;
    }

    private boolean isStranger(String address) {
        Suspicion suspicion = suspicions.get(address);
        return suspicion != null && suspicion.stranger;
    }

    private String onProbation(String address, long nowNanos) {
        Suspicion suspicion = suspicions.get(address);
        if (suspicion != null) {
            suspicion.untilNanos = nowNanos + PROBATION_NANOS;
        }
        return address;
    }
}
