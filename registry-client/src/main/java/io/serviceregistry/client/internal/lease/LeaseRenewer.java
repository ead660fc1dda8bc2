package io.serviceregistry.client.internal.lease;

import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.RenewalStatus;
import io.serviceregistry.client.internal.call.ClusterIdentity;
import io.serviceregistry.client.internal.call.GrpcExceptionMapper;
import io.serviceregistry.client.internal.call.RecoveringScheduler;
import io.serviceregistry.client.internal.call.SerialScheduler;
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
public final class LeaseRenewer {

    private static final Logger log = LoggerFactory.getLogger(LeaseRenewer.class);

    /** Maximum number of lease ids in one request, as allowed by the schema. */
    static final int MAX_LEASES_PER_REQUEST = 10_000;
    /** Batching interval for renewals. Much shorter than the smallest attempt timeout, which is TTL/9 = 111 ms. */
    static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(25);
    /** Maximum attempt timeout, so that a lease with a long TTL does not wait minutes for a hung node. */
    static final long MAX_ATTEMPT_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** Time without a response after which a renewal stream is reset, so that its requests do not pile up. */
    static final long STREAM_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Maximum retry delay after access was denied, which bounds the time until a restored permission takes effect. */
    private static final long MAX_DENIED_DELAY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final int MAX_STALE_ENTRIES = 1_000; // allowed in addition to one per lease
    /** Renewals are sent up to 10% early, so that many clients do not renew in lockstep. */
    private static final double JITTER = 0.1;

    private final RecoveringScheduler loop;
    private final RenewalStreams streams;
    private final Supplier<List<String>> nodes;
    private final RandomGenerator random;
    private final LeaseCounters counts = new LeaseCounters();

    private final Map<Long, TrackedLease> leases = new HashMap<>();
    private final PriorityQueue<DueEntry> dueQueue = new PriorityQueue<>();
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
    public LeaseRenewer(
            SerialScheduler scheduler, RenewalStreams streams, Supplier<List<String>> nodes, RandomGenerator random) {
        this.loop = new RecoveringScheduler(scheduler, this::recover);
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
    public void startRenewing(
            long leaseId, ClusterIdentity cluster, long ttlNanos, long grantedNanos, RenewalListener listener) {
        TrackedLease lease = new TrackedLease(leaseId, cluster, ttlNanos, grantedNanos, listener);
        leases.put(leaseId, lease);
        counts.active(leases.size());
        waitUntil(lease, dueAfter(lease, random.nextDouble()));
        scheduleTick();
    }

    /** Stops renewing a lease. Its listener receives no further callbacks. */
    public void stopRenewing(long leaseId) {
        TrackedLease lease = leases.remove(leaseId);
        if (lease != null) {
            counts.active(leases.size());
            lease.dropped = true;
            lease.due = null;
            if (dueQueue.size() > 2 * leases.size() + MAX_STALE_ENTRIES) {
                dueQueue.removeIf(due -> due.lease.due != due); // or a long TTL would retain dropped leases for hours
            }
        }
    }

    /** Returns the number of leases that are being renewed. */
    public int size() {
        return leases.size();
    }

    /** Returns the renewal counters, which are readable from any thread. */
    public LeaseCounters counts() {
        return counts;
    }

    /** Handles a node's response to a renewal request. Leases that are absent from {@code exceptions} were renewed. */
    public void onResponse(
            String node, long correlationId, ClusterIdentity cluster, Map<Long, RenewalStatus> exceptions) {
        Attempt attempt = remove(node, correlationId);
        if (attempt != null) {
            loop.runStep(() -> applyResult(attempt, cluster, exceptions));
        }
    }

    private void applyResult(Attempt attempt, ClusterIdentity cluster, Map<Long, RenewalStatus> exceptions) {
        double jitter = random.nextDouble(); // one jitter for the batch, so that its leases stay together
        for (TrackedLease lease : attempt.leases) {
            if (!lease.dropped) {
                RenewalStatus status = exceptions.getOrDefault(lease.id, RenewalStatus.RENEWED);
                applyResult(lease, attempt, lease.belongsTo(cluster) ? status : RenewalStatus.UNKNOWN, jitter);
            }
        }
        if (exceptions.containsValue(RenewalStatus.DENIED)) {
            abandonStream(attempt.node);
        }
        scheduleTick();
    }

    /** Handles a node-specific error, such as no leader, that failed all leases of a renewal request. */
    public void onRejected(String node, long correlationId) {
        Attempt attempt = remove(node, correlationId);
        if (attempt != null) {
            counts.refused(attempt.leases.size());
            loop.runStep(() -> {
                tryNext(attempt);
                scheduleTick();
            });
        }
    }

    /** Handles a stream that a node closed with an access error. The error names no request, so it applies to the oldest pending one. */
    public void onAccessDenied(String node, AccessRefusedException denial) {
        Attempt oldest = oldestOutstanding(node);
        if (oldest != null) {
            onAccessDenied(node, oldest.correlationId, denial);
        }
    }

    /** Handles an access error for all leases of a renewal request. */
    public void onAccessDenied(String node, long correlationId, AccessRefusedException denial) {
        Attempt attempt = remove(node, correlationId);
        if (attempt != null) {
            counts.refused(attempt.leases.size());
            loop.runStep(() -> {
                double jitter = random.nextDouble();
                attempt.leases.forEach(lease -> deny(lease, attempt, denial, jitter));
                abandonStream(node);
                scheduleTick();
            });
        }
    }

    /**
     * Reschedules a denied lease. The denial is reported only after a new stream to every node was tried, because an older stream still
     * uses the token it was opened with.
     */
    private void deny(TrackedLease lease, Attempt attempt, AccessRefusedException denial, double jitter) {
        if (lease.dropped || lease.attempt != attempt) {
            return;
        }
        lease.attempt = null;
        lease.denials++;
        long confirmed = Math.max(0, lease.denials - nodes.get().size());
        long maxDelay = Math.min(MAX_DENIED_DELAY_NANOS, confirmed * lease.attemptNanos());
        waitUntil(lease, loop.nowNanos() + (long) (maxDelay * (1 + jitter) / 2));
        if (confirmed > 0) {
            notifyListener(lease, listener -> listener.onDenied(lease.id, denial));
            notifyListener(lease, listener -> listener.onUnreachable(lease.id, lease.renewedNanos));
        }
    }

    /** Resets the stream on which access was denied. Its other pending renewals have not failed, and become due immediately. */
    private void abandonStream(String node) {
        reset(node);
        if (current.equals(node)) {
            current = nodeAfter(node);
        }
        for (Attempt attempt : removeAll(node)) {
            for (TrackedLease lease : attempt.leases) {
                if (!lease.dropped && lease.attempt == attempt) {
                    lease.attempt = null;
                    waitUntil(lease, loop.nowNanos());
                }
            }
        }
    }

    /** Handles a broken stream to a node by retrying its pending renewals on the next node. */
    public void onStreamBroken(String node) {
        loop.runStep(() -> {
            failAttempts(node);
            scheduleTick();
        });
    }

    /** Recovers from an exception by rescheduling leases that are neither scheduled nor in flight, which would otherwise expire. */
    private void recover() {
        long now = loop.nowNanos();
        for (TrackedLease lease : leases.values()) {
            Attempt attempt = lease.attempt;
            boolean requested = attempt != null && !attempt.timedOut && outstanding.containsKey(attempt.correlationId);
            if (lease.due == null && !requested) {
                lease.attempt = null;
                waitUntil(lease, now + lease.attemptNanos() / 2);
            }
        }
        scheduleTick();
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
            if (oldest != null && now - oldest.sentNanos >= STREAM_TIMEOUT_NANOS) {
                log.debug(
                        "Resetting the renewal stream to {}: no response for {} ms",
                        node,
                        STREAM_TIMEOUT_NANOS / 1_000_000);
                reset(node);
                failAttempts(node);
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
        List<TrackedLease> due = new ArrayList<>();
        while (!dueQueue.isEmpty() && dueQueue.peek().atNanos - (now + TICK_NANOS) <= 0) {
            DueEntry next = dueQueue.poll();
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
    private String nodeAfter(String node) {
        List<String> all = nodes.get();
        return all.get((all.indexOf(node) + 1) % all.size());
    }

    private void send(List<TrackedLease> requested, String node, int turn) {
        long now = loop.nowNanos();
        long timeout = Long.MAX_VALUE;
        List<Long> ids = new ArrayList<>(requested.size());
        for (TrackedLease lease : requested) {
            ids.add(lease.id);
            timeout = Math.min(timeout, lease.attemptNanos());
        }
        Attempt attempt = new Attempt(++lastCorrelationId, node, requested, turn, now, now + timeout);
        for (TrackedLease lease : requested) {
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
            current = nodeAfter(current);
        }
        List<TrackedLease> waiting = new ArrayList<>();
        for (TrackedLease lease : attempt.leases) {
            if (!lease.dropped && lease.attempt == attempt) {
                waiting.add(lease);
            }
        }
        if (waiting.isEmpty()) {
            return;
        }
        if (attempt.turn < nodes.get().size()) {
            send(waiting, nodeAfter(attempt.node), attempt.turn + 1);
            return;
        }
        log.debug("No node renewed {} leases; trying again", waiting.size());
        double jitter = random.nextDouble();
        for (TrackedLease lease : waiting) {
            backOff(lease, jitter);
            notifyListener(lease, listener -> listener.onUnreachable(lease.id, lease.renewedNanos));
        }
    }

    private void applyResult(TrackedLease lease, Attempt attempt, RenewalStatus status, double jitter) {
        counts.recordResult(status);
        switch (status) {
            case RENEWED, RECOVERED -> {
                lease.denials = 0;
                lease.attempt = null;
                if (attempt.sentNanos - lease.renewedNanos > 0) {
                    lease.renewedNanos = attempt.sentNanos;
                }
                waitUntil(lease, dueAfter(lease, jitter));
                notifyListener(lease, listener -> listener.onRenewed(lease.id, status == RenewalStatus.RECOVERED));
            }
            case REPLACED -> {
                stopRenewing(lease.id);
                notifyListener(lease, listener -> listener.onReplaced(lease.id));
            }
            case UNKNOWN -> {
                stopRenewing(lease.id);
                notifyListener(lease, listener -> listener.onLeaseUnknown(lease.id));
            }
            case DENIED ->
                deny(
                        lease,
                        attempt,
                        GrpcExceptionMapper.renewalDenied(attempt.node, ErrorReason.PERMISSION_DENIED),
                        jitter);
            case UNRECOGNIZED -> {
                if (lease.attempt == attempt) {
                    backOff(lease, jitter);
                }
            }
        }
    }

    /** Fails all pending attempts at a node whose stream broke or timed out. */
    private void failAttempts(String node) {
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

    private static long dueAfter(TrackedLease lease, double jitter) {
        double third = lease.ttlNanos / 3.0;
        return lease.renewedNanos + (long) (third * (1 - JITTER * jitter));
    }

    /** Delays a lease's next round over all nodes by a random 50% to 100% of its attempt timeout. */
    private void backOff(TrackedLease lease, double jitter) {
        lease.attempt = null;
        double maxDelay = lease.attemptNanos();
        waitUntil(lease, loop.nowNanos() + (long) (maxDelay * (1 + jitter) / 2));
    }

    private void waitUntil(TrackedLease lease, long atNanos) {
        DueEntry due = new DueEntry(atNanos, lease);
        lease.due = due;
        dueQueue.add(due);
    }

    /** Schedules a tick for the next due renewal or timeout. Schedules none if there is no work. */
    private void scheduleTick() {
        if (dueQueue.isEmpty() && outstanding.isEmpty()) {
            return;
        }
        long now = loop.nowNanos();
        long next = Math.max(0, nextEventNanos(now) - now);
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
                scheduleTick();
            }
        });
    }

    private long nextEventNanos(long now) {
        DueEntry due = dueQueue.peek();
        long next = due == null ? now + STREAM_TIMEOUT_NANOS : due.atNanos;
        for (Attempt attempt : outstanding.values()) {
            long event = attempt.timedOut ? attempt.sentNanos + STREAM_TIMEOUT_NANOS : attempt.timeoutNanos;
            next = event - next < 0 ? event : next;
        }
        return next;
    }

    /** Calls a lease's listener and logs any exception, so that other leases are not affected. */
    private static void notifyListener(TrackedLease lease, Consumer<RenewalListener> callback) {
        try {
            callback.accept(lease.listener);
        } catch (RuntimeException | Error e) {
            log.error("The renewal listener of lease {} threw an exception", lease.id, e);
        }
    }

    private static final class TrackedLease {
        final long id;
        final long ttlNanos;
        final RenewalListener listener;
        ClusterIdentity cluster;
        long renewedNanos; // send time of the last successful renewal

        @Nullable
        Attempt attempt; // the attempt in flight, if any

        @Nullable
        DueEntry due; // the current queue entry; any others are stale

        boolean dropped;
        int denials; // since the last successful renewal

        TrackedLease(long id, ClusterIdentity cluster, long ttlNanos, long renewedNanos, RenewalListener listener) {
            this.id = id;
            this.cluster = cluster;
            this.ttlNanos = ttlNanos;
            this.renewedNanos = renewedNanos;
            this.listener = listener;
        }

        /**
         * Returns true if the lease id is valid in the responding cluster. Also records a bootstrap id that was assigned after the grant.
         */
        boolean belongsTo(ClusterIdentity responding) {
            if (responding.continues(cluster)) {
                cluster = responding;
            }
            return responding.sharesLease(id, cluster);
        }

        long attemptNanos() {
            return Math.min(ttlNanos / 9, MAX_ATTEMPT_NANOS);
        }
    }

    /** An entry in the queue of due renewals. Compared by identity, because a lease may also have stale entries with the same time. */
    private static final class DueEntry implements Comparable<DueEntry> {
        final long atNanos;
        final TrackedLease lease;

        DueEntry(long atNanos, TrackedLease lease) {
            this.atNanos = atNanos;
            this.lease = lease;
        }

        @Override
        public int compareTo(DueEntry other) {
            return Long.compare(atNanos - other.atNanos, 0); // nanoTime may wrap around
        }
    }

    private static final class Attempt {
        final long correlationId;
        final String node;
        final List<TrackedLease> leases;
        final int turn; // number of nodes tried in this round, including this one
        final long sentNanos;
        final long timeoutNanos;
        boolean timedOut;

        Attempt(
                long correlationId,
                String node,
                List<TrackedLease> leases,
                int turn,
                long sentNanos,
                long timeoutNanos) {
            this.correlationId = correlationId;
            this.node = node;
            this.leases = leases;
            this.turn = turn;
            this.sentNanos = sentNanos;
            this.timeoutNanos = timeoutNanos;
        }
    }
}
