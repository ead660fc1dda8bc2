package io.serviceregistry.client.internal.lease;

import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.RenewalStatus;
import io.serviceregistry.client.internal.call.ClusterIdentity;
import io.serviceregistry.client.internal.call.EndlessLoop;
import io.serviceregistry.client.internal.call.Scheduler;
import io.serviceregistry.client.internal.call.StatusMapper;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews the leases of all of a client's registrations. Renewals that are due in the same tick are batched into one request.
 *
 * <p>Each lease cycles through these states:
 *
 * <pre>
 * waiting --due: TTL/3 after the last renewal was sent--> sent to the current node
 * sent    --renewed or recovered--> waiting
 *         --replaced, unknown, or a response from another cluster--> dropped
 *         --an error, a broken stream, or no response within TTL/9--> sent to the next node
 *         --all nodes were tried--> waiting, for at most TTL/9
 *         --access denied--> sent to the next node on a new stream; after all nodes, waiting with increasing delays
 * </pre>
 *
 * <p>A late response still counts, because a slow node renews leases too. Times are measured from the sending of a renewal, so the client
 * never assumes that a lease lasts longer than it does in the registry.
 *
 * <p>Confined to the scheduler's thread.
 */
public final class LeaseKeeper {

    private static final Logger log = LoggerFactory.getLogger(LeaseKeeper.class);

    /** Maximum number of lease ids in one request, as allowed by the schema. */
    static final int MAX_LEASES_PER_REQUEST = 10_000;
    /** Batching interval for renewals. Much shorter than the smallest attempt timeout, which is TTL/9 = 111 ms. */
    static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(25);
    /** Maximum attempt timeout, so that a lease with a long TTL does not wait minutes for a hung node. */
    static final long LONGEST_ATTEMPT_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** Time without a response after which a renewal stream is reset, so that its requests do not pile up. */
    static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Maximum retry delay after access was denied, which bounds the time until a restored permission takes effect. */
    private static final long LONGEST_DENIED_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final int MAX_VOID_DUES = 1_000; // allowed in addition to one per lease
    /** Renewals are sent up to 10% early, so that many clients do not renew in lockstep. */
    private static final double JITTER = 0.1;

    private final EndlessLoop loop;
    private final RenewalStreams streams;
    private final Supplier<List<String>> nodes;
    private final RandomGenerator random;
    private final LeaseCounts counts = new LeaseCounts();

    private final Map<Long, KeptLease> leases = new HashMap<>();
    private final PriorityQueue<Due> dues = new PriorityQueue<>();
    private final Map<Long, Attempt> outstanding = new LinkedHashMap<>(); // in send order
    private final Set<String> streamsTo = new HashSet<>();
    private String current;
    private long lastCorrelationId;
    private @Nullable Long plannedNanos; // time of the scheduled tick
    private long plan; // id of the scheduled tick; ticks with older ids are ignored

    /**
     * Creates a renewer that uses the first of {@code nodes} until that node fails or leaves the list.
     *
     * @param nodes supplies the current node addresses in the order in which to try them; never empty
     */
    public LeaseKeeper(
            Scheduler scheduler, RenewalStreams streams, Supplier<List<String>> nodes, RandomGenerator random) {
        this.loop = new EndlessLoop(scheduler, this::mend);
        this.streams = streams;
        this.nodes = nodes;
        this.current = nodes.get().get(0);
        this.random = random;
    }

    /**
     * Starts renewing a lease.
     *
     * @param cluster the cluster that granted the lease
     * @param grantedNanos a time no later than the grant of the lease, such as when its Register request was first sent
     */
    public void keep(long leaseId, ClusterIdentity cluster, long ttlNanos, long grantedNanos, LeaseHolder holder) {
        KeptLease lease = new KeptLease(leaseId, cluster, ttlNanos, grantedNanos, holder);
        leases.put(leaseId, lease);
        counts.kept(leases.size());
        waitUntil(lease, dueAfter(lease, random.nextDouble()));
        planTick();
    }

    /** Stops renewing a lease. Its listener receives no further callbacks. */
    public void drop(long leaseId) {
        KeptLease lease = leases.remove(leaseId);
        if (lease != null) {
            counts.kept(leases.size());
            lease.dropped = true;
            lease.due = null;
            if (dues.size() > 2 * leases.size() + MAX_VOID_DUES) {
                dues.removeIf(due -> due.lease.due != due); // or a long TTL would retain dropped leases for hours
            }
        }
    }

    /** Returns the number of leases that are being renewed. */
    public int size() {
        return leases.size();
    }

    /** Returns the renewal counters, which are readable from any thread. */
    public LeaseCounts counts() {
        return counts;
    }

    /** Handles a node's response to a renewal request. Leases that are absent from {@code exceptions} were renewed. */
    public void answered(
            String node, long correlationId, ClusterIdentity cluster, Map<Long, RenewalStatus> exceptions) {
        Attempt attempt = remove(node, correlationId);
        if (attempt != null) {
            loop.step(() -> settle(attempt, cluster, exceptions));
        }
    }

    private void settle(Attempt attempt, ClusterIdentity cluster, Map<Long, RenewalStatus> exceptions) {
        double chance = random.nextDouble(); // one jitter for the batch, so that its leases stay together
        for (KeptLease lease : attempt.leases) {
            if (!lease.dropped) {
                RenewalStatus status = exceptions.getOrDefault(lease.id, RenewalStatus.RENEWED);
                settle(lease, attempt, lease.belongsTo(cluster) ? status : RenewalStatus.UNKNOWN, chance);
            }
        }
        if (exceptions.containsValue(RenewalStatus.DENIED)) {
            leave(attempt.node);
        }
        planTick();
    }

    /** Handles a node-specific error, such as no leader, that failed all leases of a renewal request. */
    public void refused(String node, long correlationId) {
        Attempt attempt = remove(node, correlationId);
        if (attempt != null) {
            counts.refused(attempt.leases.size());
            loop.step(() -> {
                tryNext(attempt);
                planTick();
            });
        }
    }

    /** Handles a stream that a node closed with an access error. The error names no request, so it applies to the oldest pending one. */
    public void denied(String node, AccessRefusedException refusal) {
        Attempt oldest = oldestOutstanding(node);
        if (oldest != null) {
            denied(node, oldest.correlationId, refusal);
        }
    }

    /** Handles an access error for all leases of a renewal request. */
    public void denied(String node, long correlationId, AccessRefusedException refusal) {
        Attempt attempt = remove(node, correlationId);
        if (attempt != null) {
            counts.refused(attempt.leases.size());
            loop.step(() -> {
                double chance = random.nextDouble();
                attempt.leases.forEach(lease -> deny(lease, attempt, refusal, chance));
                leave(node);
                planTick();
            });
        }
    }

    /**
     * Reschedules a denied lease. The denial is reported only after a new stream to every node was tried, because an older stream still
     * uses the token it was opened with.
     */
    private void deny(KeptLease lease, Attempt attempt, AccessRefusedException refusal, double chance) {
        if (lease.dropped || lease.attempt != attempt) {
            return;
        }
        lease.attempt = null;
        lease.denials++;
        long believed = Math.max(0, lease.denials - nodes.get().size());
        long longest = Math.min(LONGEST_DENIED_NANOS, believed * lease.attemptNanos());
        waitUntil(lease, loop.nowNanos() + (long) (longest * (1 + chance) / 2));
        if (believed > 0) {
            tell(lease, holder -> holder.denied(lease.id, refusal));
            tell(lease, holder -> holder.unanswered(lease.id, lease.renewedNanos));
        }
    }

    /** Resets the stream on which access was denied. Its other pending renewals have not failed, and become due immediately. */
    private void leave(String node) {
        reset(node);
        if (current.equals(node)) {
            current = after(node);
        }
        for (Attempt attempt : removeAll(node)) {
            for (KeptLease lease : attempt.leases) {
                if (!lease.dropped && lease.attempt == attempt) {
                    lease.attempt = null;
                    waitUntil(lease, loop.nowNanos());
                }
            }
        }
    }

    /** Handles a broken stream to a node by retrying its pending renewals on the next node. */
    public void broken(String node) {
        loop.step(() -> {
            giveUp(node);
            planTick();
        });
    }

    /** Recovers from an exception by rescheduling leases that are neither scheduled nor in flight, which would otherwise expire. */
    private void mend() {
        long now = loop.nowNanos();
        for (KeptLease lease : leases.values()) {
            Attempt attempt = lease.attempt;
            boolean asked = attempt != null && !attempt.timedOut && outstanding.containsKey(attempt.correlationId);
            if (lease.due == null && !asked) {
                lease.attempt = null;
                waitUntil(lease, now + lease.attemptNanos() / 2);
            }
        }
        planTick();
    }

    private void tick() {
        long now = loop.nowNanos();
        for (Attempt attempt : List.copyOf(outstanding.values())) {
            if (!attempt.timedOut && now - attempt.timeoutNanos >= 0) {
                attempt.timedOut = true; // stays outstanding, as a late response still counts
                counts.unanswered(attempt.leases.size());
                tryNext(attempt);
            }
        }
        List<String> members = nodes.get();
        for (String node : List.copyOf(streamsTo)) {
            Attempt oldest = oldestOutstanding(node);
            if (oldest != null && now - oldest.sentNanos >= SILENCE_NANOS) {
                log.debug("Resetting the renewal stream to {}: no response for {} ms", node, SILENCE_NANOS / 1_000_000);
                reset(node);
                giveUp(node);
            } else if (oldest == null && !members.contains(node)) {
                reset(node); // the node has left the ring and has no pending requests
                streamsTo.remove(node);
            }
        }
        sendDue(now);
    }

    private void reset(String node) {
        try {
            streams.reset(node);
        } catch (RuntimeException | Error e) {
            log.error("Failed to reset the renewal stream to {}", node, e); // renewals must continue
        }
    }

    private void sendDue(long now) {
        List<KeptLease> due = new ArrayList<>();
        while (!dues.isEmpty() && dues.peek().atNanos - (now + TICK_NANOS) <= 0) {
            Due next = dues.poll();
            if (next.lease.due != next) {
                continue; // dropped or rescheduled since
            }
            next.lease.due = null;
            due.add(next.lease);
            if (due.size() == MAX_LEASES_PER_REQUEST) {
                send(due, currentNode(), 1);
                due = new ArrayList<>();
            }
        }
        if (!due.isEmpty()) {
            send(due, currentNode(), 1);
        }
    }

    private String currentNode() {
        List<String> all = nodes.get();
        if (!all.contains(current)) {
            current = all.get(0);
        }
        return current;
    }

    /** Returns the node after the given one in the ring, or the first node if the given one is no longer in the ring. */
    private String after(String node) {
        List<String> all = nodes.get();
        return all.get((all.indexOf(node) + 1) % all.size());
    }

    private void send(List<KeptLease> asked, String node, int turn) {
        long now = loop.nowNanos();
        long timeout = Long.MAX_VALUE;
        List<Long> ids = new ArrayList<>(asked.size());
        for (KeptLease lease : asked) {
            ids.add(lease.id);
            timeout = Math.min(timeout, lease.attemptNanos());
        }
        Attempt attempt = new Attempt(++lastCorrelationId, node, asked, turn, now, now + timeout);
        for (KeptLease lease : asked) {
            lease.attempt = attempt;
        }
        outstanding.put(attempt.correlationId, attempt);
        counts.sent(ids.size());
        streamsTo.add(node);
        try {
            streams.send(node, attempt.correlationId, ids);
        } catch (RuntimeException | Error e) {
            log.error("Failed to send renewals to {}", node, e); // the attempt will time out normally
        }
    }

    /** Sends the remaining leases of a failed attempt to the next node, or backs off if all nodes were tried. */
    private void tryNext(Attempt attempt) {
        if (current.equals(attempt.node)) {
            current = after(current);
        }
        List<KeptLease> waiting = new ArrayList<>();
        for (KeptLease lease : attempt.leases) {
            if (!lease.dropped && lease.attempt == attempt) {
                waiting.add(lease);
            }
        }
        if (waiting.isEmpty()) {
            return;
        }
        if (attempt.turn < nodes.get().size()) {
            send(waiting, after(attempt.node), attempt.turn + 1);
            return;
        }
        log.debug("No node renewed {} leases; trying again", waiting.size());
        double chance = random.nextDouble();
        for (KeptLease lease : waiting) {
            rest(lease, chance);
            tell(lease, holder -> holder.unanswered(lease.id, lease.renewedNanos));
        }
    }

    private void settle(KeptLease lease, Attempt attempt, RenewalStatus status, double chance) {
        counts.answered(status);
        switch (status) {
            case RENEWED, RECOVERED -> {
                lease.denials = 0;
                lease.attempt = null;
                if (attempt.sentNanos - lease.renewedNanos > 0) {
                    lease.renewedNanos = attempt.sentNanos;
                }
                waitUntil(lease, dueAfter(lease, chance));
                tell(lease, holder -> holder.renewed(lease.id, status == RenewalStatus.RECOVERED));
            }
            case REPLACED -> {
                drop(lease.id);
                tell(lease, holder -> holder.replaced(lease.id));
            }
            case UNKNOWN -> {
                drop(lease.id);
                tell(lease, holder -> holder.unknown(lease.id));
            }
            case DENIED ->
                deny(lease, attempt, StatusMapper.renewalRefused(attempt.node, ErrorReason.PERMISSION_DENIED), chance);
            case UNRECOGNIZED -> {
                if (lease.attempt == attempt) {
                    rest(lease, chance);
                }
            }
        }
    }

    /** Fails all pending attempts at a node whose stream broke or timed out. */
    private void giveUp(String node) {
        removeAll(node).forEach(this::tryNext);
    }

    private List<Attempt> removeAll(String node) {
        List<Attempt> lost = new ArrayList<>();
        for (Iterator<Attempt> all = outstanding.values().iterator(); all.hasNext(); ) {
            Attempt attempt = all.next();
            if (attempt.node.equals(node)) {
                all.remove();
                lost.add(attempt);
            }
        }
        lost.stream()
                .filter(attempt -> !attempt.timedOut) // timed-out attempts are already counted
                .forEach(attempt -> counts.unanswered(attempt.leases.size()));
        return lost;
    }

    private @Nullable Attempt remove(String node, long correlationId) {
        Attempt attempt = outstanding.get(correlationId);
        return attempt != null && attempt.node.equals(node) ? outstanding.remove(correlationId) : null;
    }

    private @Nullable Attempt oldestOutstanding(String node) {
        for (Attempt attempt : outstanding.values()) {
            if (attempt.node.equals(node)) {
                return attempt;
            }
        }
        return null;
    }

    private static long dueAfter(KeptLease lease, double chance) {
        double third = lease.ttlNanos / 3.0;
        return lease.renewedNanos + (long) (third * (1 - JITTER * chance));
    }

    /** Delays a lease's next round over all nodes by a random 50% to 100% of its attempt timeout. */
    private void rest(KeptLease lease, double chance) {
        lease.attempt = null;
        double longest = lease.attemptNanos();
        waitUntil(lease, loop.nowNanos() + (long) (longest * (1 + chance) / 2));
    }

    private void waitUntil(KeptLease lease, long atNanos) {
        Due due = new Due(atNanos, lease);
        lease.due = due;
        dues.add(due);
    }

    /** Schedules a tick for the next due renewal or timeout. Schedules none if there is no work. */
    private void planTick() {
        if (dues.isEmpty() && outstanding.isEmpty()) {
            return;
        }
        long now = loop.nowNanos();
        long next = Math.max(0, nextConcernNanos(now) - now);
        long delay = Math.max(TICK_NANOS, next);
        if (plannedNanos != null && plannedNanos - (now + delay) <= 0) {
            return; // the scheduled tick is early enough, and schedules the next one
        }
        plannedNanos = now + delay;
        long mine = ++plan;
        loop.schedule(delay, () -> {
            if (plan == mine) {
                plannedNanos = null;
                tick();
                planTick();
            }
        });
    }

    private long nextConcernNanos(long now) {
        Due due = dues.peek();
        long next = due == null ? now + SILENCE_NANOS : due.atNanos;
        for (Attempt attempt : outstanding.values()) {
            long concern = attempt.timedOut ? attempt.sentNanos + SILENCE_NANOS : attempt.timeoutNanos;
            next = concern - next < 0 ? concern : next;
        }
        return next;
    }

    /** Calls a lease's listener and logs any exception, so that other leases are not affected. */
    private static void tell(KeptLease lease, Consumer<LeaseHolder> news) {
        try {
            news.accept(lease.holder);
        } catch (RuntimeException | Error e) {
            log.error("The renewal listener of lease {} threw an exception", lease.id, e);
        }
    }

    private static final class KeptLease {
        final long id;
        final long ttlNanos;
        final LeaseHolder holder;
        ClusterIdentity cluster;
        long renewedNanos; // send time of the last successful renewal

        @Nullable
        Attempt attempt; // the attempt in flight, if any

        @Nullable
        Due due; // the current queue entry; any others are stale

        boolean dropped;
        int denials; // since the last successful renewal

        KeptLease(long id, ClusterIdentity cluster, long ttlNanos, long renewedNanos, LeaseHolder holder) {
            this.id = id;
            this.cluster = cluster;
            this.ttlNanos = ttlNanos;
            this.renewedNanos = renewedNanos;
            this.holder = holder;
        }

        /**
         * Returns true if the lease id is valid in the responding cluster. Also records a bootstrap id that was assigned after the grant.
         */
        boolean belongsTo(ClusterIdentity answering) {
            if (answering.continues(cluster)) {
                cluster = answering;
            }
            return answering.sharesLease(id, cluster);
        }

        long attemptNanos() {
            return Math.min(ttlNanos / 9, LONGEST_ATTEMPT_NANOS);
        }
    }

    /** An entry in the queue of due renewals. Compared by identity, because a lease may also have stale entries with the same time. */
    private static final class Due implements Comparable<Due> {
        final long atNanos;
        final KeptLease lease;

        Due(long atNanos, KeptLease lease) {
            this.atNanos = atNanos;
            this.lease = lease;
        }

        @Override
        public int compareTo(Due other) {
            return Long.compare(atNanos - other.atNanos, 0); // nanoTime may wrap around
        }
    }

    private static final class Attempt {
        final long correlationId;
        final String node;
        final List<KeptLease> leases;
        final int turn; // number of nodes tried in this round, including this one
        final long sentNanos;
        final long timeoutNanos;
        boolean timedOut;

        Attempt(long correlationId, String node, List<KeptLease> leases, int turn, long sentNanos, long timeoutNanos) {
            this.correlationId = correlationId;
            this.node = node;
            this.leases = leases;
            this.turn = turn;
            this.sentNanos = sentNanos;
            this.timeoutNanos = timeoutNanos;
        }
    }
}
