package io.serviceregistry.node.core.kernel;

import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.RequestId;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Stores the outcomes of requests, so that a retried request takes effect only once.
 *
 * <p>An outcome is kept until its client acknowledges it ({@code lowestPending}), or else for between one and about two deduplication
 * windows. A client is cleaned up one window after its last acknowledgement, and once per window after that. The cleanup queue is derived
 * state, so it is ordered by replicated fields only: a restored table must clean up the same clients at the same time.
 */
public final class IdempotencyTable {
    private static final int CLIENT = 8;
    private static final int REQUEST = 9;

    /** The number of outcomes that are discarded one by one. A client that never acknowledges can have a million, which form one range. */
    private static final int MAX_SINGLE_EVICTIONS = 64;

    /** The heap of an outcome, and about that of a session with its client id. */
    private static final int RECORD_BYTES = 192;

    /** The number of records that the table may hold however low the limit on data is. */
    private static final int MIN_CAPACITY = 32_768;

    /** A client with this many outcomes does not acknowledge them, and gets none of the reserve. */
    private static final int MAX_OUTCOMES_IN_RESERVE = 1_024;

    private final FingerprintedMap<String, DeduplicationSession> clients;
    private final FingerprintedMap<CompletedRequest.Key, CompletedRequest> requests;
    private final NavigableSet<DeduplicationSession> byCleanupTime =
            new TreeSet<>(IdempotencyTable::compareCleanupTimes);

    public IdempotencyTable(
            TreePMap<String, DeduplicationSession> clients, TreePMap<CompletedRequest.Key, CompletedRequest> requests) {
        this.clients = new FingerprintedMap<>(CLIENT, clients);
        this.requests = new FingerprintedMap<>(REQUEST, requests);
        byCleanupTime.addAll(clients.values());
    }

    /** Returns the stored result of a request, or null if there is none. */
    @Nullable
    CompletedRequest find(RequestId request) {
        return requests.find(key(request));
    }

    /** Returns true if the client has acknowledged the response to this request. */
    boolean isAcknowledged(RequestId request) {
        DeduplicationSession client = clients.find(request.clientId());
        return client != null && request.sequence() < client.lowestPending();
    }

    /**
     * Discards the outcomes that the client has acknowledged. The client's session is then kept for another window, because a delayed retry
     * of an acknowledged request may still arrive, and only the session identifies it as a duplicate.
     */
    void evictAcknowledged(RequestId request, long nowMillis, long windowMillis) {
        DeduplicationSession client = clients.find(request.clientId());
        if (client == null || request.lowestPending() <= client.lowestPending()) {
            return;
        }
        put(new DeduplicationSession(client.id(), request.lowestPending(), nowMillis + windowMillis));
        evictWhile(client.id(), stored -> stored.key().sequence() < request.lowestPending());
    }

    /** Returns true if storing the request, and a session for its client if needed, would exceed the limit. */
    boolean isFullFor(RequestId request, long limit) {
        int needed = clients.find(request.clientId()) == null ? 2 : 1;
        return (long) requests.size() + clients.size() + needed > limit;
    }

    /**
     * Returns the number of records up to which a request may be stored, so that the table takes at most a third as much heap as the data.
     * The last eighth of the table is a reserve for removals and for known clients that acknowledge their outcomes, so that they outlast a
     * caller that fills it.
     */
    long capacityFor(RequestId request, boolean removal, long maxDataBytes) {
        long capacity = Math.max(MIN_CAPACITY, maxDataBytes / 3 / RECORD_BYTES);
        long common = capacity - capacity / 8;
        return isFullFor(request, common) && (removal || acknowledges(request.clientId())) ? capacity : common;
    }

    private boolean acknowledges(String clientId) {
        CompletedRequest.Key first = new CompletedRequest.Key(clientId, Long.MIN_VALUE);
        CompletedRequest.Key last = new CompletedRequest.Key(clientId, Long.MAX_VALUE);
        return clients.find(clientId) != null
                && requests.map().subMap(first, true, last, true).size() < MAX_OUTCOMES_IN_RESERVE;
    }

    /** Stores the result of a request, and creates a session for its client if needed. */
    void store(RequestId request, long fingerprint, CommandResult result, long windowMillis) {
        DeduplicationSession client = clients.find(request.clientId());
        if (client == null) {
            long cleanupAtMillis = result.position().timeMillis() + windowMillis;
            client = new DeduplicationSession(request.clientId(), request.lowestPending(), cleanupAtMillis);
            put(client);
        }
        // All outcomes of a client share the string of its id.
        CompletedRequest.Key key = new CompletedRequest.Key(client.id(), request.sequence());
        requests.put(key, new CompletedRequest(key, fingerprint, result));
    }

    /** Discards outcomes older than the deduplication window, for each client whose cleanup is due. */
    void evictOld(long nowMillis, long windowMillis) {
        while (!byCleanupTime.isEmpty() && byCleanupTime.first().cleanupAtMillis() <= nowMillis) {
            cleanUp(byCleanupTime.first(), nowMillis, windowMillis);
        }
    }

    public TreePMap<String, DeduplicationSession> clients() {
        return clients.map();
    }

    public TreePMap<CompletedRequest.Key, CompletedRequest> requests() {
        return requests.map();
    }

    long sum() {
        return clients.sum() + requests.sum();
    }

    /** Discards a client's old outcomes, stopping at the first recent one, because requests are almost always applied in sequence order. */
    private void cleanUp(DeduplicationSession client, long nowMillis, long windowMillis) {
        evictWhile(client.id(), stored -> stored.result().position().timeMillis() + windowMillis <= nowMillis);
        if (first(client.id()) == null) {
            clients.remove(client.id());
            byCleanupTime.remove(client);
        } else {
            put(new DeduplicationSession(client.id(), client.lowestPending(), nowMillis + windowMillis));
        }
    }

    private void put(DeduplicationSession client) {
        DeduplicationSession previous = clients.find(client.id());
        if (previous != null) {
            byCleanupTime.remove(previous);
        }
        clients.put(client.id(), client);
        byCleanupTime.add(client);
    }

    private void evictWhile(String clientId, Predicate<CompletedRequest> old) {
        int evicted = 0;
        for (CompletedRequest first = first(clientId); first != null && old.test(first); first = first(clientId)) {
            if (evicted++ < MAX_SINGLE_EVICTIONS) {
                requests.remove(first.key());
            } else {
                CompletedRequest last = requests.map().tailMap(first.key()).values().stream()
                        .takeWhile(stored -> stored.key().clientId().equals(clientId) && old.test(stored))
                        .reduce(first, (earlier, later) -> later);
                requests.removeRange(first.key(), last.key());
            }
        }
    }

    private @Nullable CompletedRequest first(String clientId) {
        CompletedRequest first = requests.findCeiling(new CompletedRequest.Key(clientId, Long.MIN_VALUE));
        return first == null || !first.key().clientId().equals(clientId) ? null : first;
    }

    /** Avoids a comparator chain for speed, because each write compares dozens of sessions. */
    private static int compareCleanupTimes(DeduplicationSession one, DeduplicationSession other) {
        int byTime = Long.compare(one.cleanupAtMillis(), other.cleanupAtMillis());
        return byTime != 0 ? byTime : one.id().compareTo(other.id());
    }

    private static CompletedRequest.Key key(RequestId request) {
        return new CompletedRequest.Key(request.clientId(), request.sequence());
    }
}
