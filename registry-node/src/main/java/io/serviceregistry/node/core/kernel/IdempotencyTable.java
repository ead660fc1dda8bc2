package io.serviceregistry.node.core.kernel;

import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.common.Fingerprint;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Stores the outcomes of requests, so that a retried request takes effect only once.
 *
 * <p>An outcome is kept until its client acknowledges it ({@code lowestPending}), or else for between one and about two deduplication
 * windows. A client is cleaned up one window after its last acknowledgement, and once per window after that.
 *
 * <p>Every write passes through this table, so it costs one lookup and one update of the persistent map, whatever it acknowledges.
 */
public final class IdempotencyTable {
    private static final int CLIENT = 8;
    private static final int REQUEST = 9;

    /** The heap of an outcome, and about that of a session with its client id. */
    private static final int RECORD_BYTES = 192;

    /** The number of records that the table may hold however low the limit on data is. */
    private static final int MIN_CAPACITY = 32_768;

    /** A client with this many outcomes does not acknowledge them, and gets none of the reserve. */
    private static final int MAX_OUTCOMES_IN_RESERVE = 1_024;

    /** A time that is not after the cleanup of a client. Acknowledgements postpone the cleanup without reordering the queue. */
    private record CleanupCheck(long atMillis, String clientId) {}

    private final NavigableSet<CleanupCheck> checks =
            new TreeSet<>(Comparator.comparingLong(CleanupCheck::atMillis).thenComparing(CleanupCheck::clientId));

    /** The sessions by client id. Lacks the latest changes of {@link #open} while {@link #isDirty} is set. */
    private TreePMap<String, DeduplicationSession> clients;

    /** The session that was used last, or null if the client {@link #openId} has none. */
    private @Nullable DeduplicationSession open;

    private @Nullable String openId;
    private boolean isDirty;

    /** The number of sessions and outcomes, and the sum of their fingerprints. */
    private long records;

    private long sum;

    public IdempotencyTable(TreePMap<String, DeduplicationSession> clients) {
        this.clients = clients;
        for (DeduplicationSession client : clients.values()) {
            count(CLIENT, client, 1);
            client.outcomes().values().forEach(stored -> count(REQUEST, stored, 1));
            checks.add(new CleanupCheck(client.cleanupAtMillis(), client.id()));
        }
    }

    /** Returns the stored result of a request, or null if there is none. */
    @Nullable
    CompletedRequest find(RequestId request) {
        DeduplicationSession client = findSession(request.clientId());
        return client == null ? null : client.outcomes().get(request.sequence());
    }

    /** Returns true if the client has acknowledged the response to this request. */
    boolean isAcknowledged(RequestId request) {
        DeduplicationSession client = findSession(request.clientId());
        return client != null && request.sequence() < client.lowestPending();
    }

    /**
     * Discards the outcomes that the client has acknowledged. The client's session is then kept for another window, because a delayed retry
     * of an acknowledged request may still arrive, and only the session identifies it as a duplicate.
     */
    void evictAcknowledged(RequestId request, long nowMillis, long windowMillis) {
        DeduplicationSession client = findSession(request.clientId());
        if (client != null && request.lowestPending() > client.lowestPending()) {
            var rest = evictWhile(client, stored -> stored.key().sequence() < request.lowestPending());
            put(new DeduplicationSession(client.id(), request.lowestPending(), nowMillis + windowMillis, rest));
        }
    }

    /** Returns true if storing the request, and a session for its client if needed, would exceed the limit. */
    boolean isFullFor(RequestId request, long limit) {
        return records + (findSession(request.clientId()) == null ? 2 : 1) > limit;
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
        DeduplicationSession client = findSession(clientId);
        return client != null && client.outcomes().size() < MAX_OUTCOMES_IN_RESERVE;
    }

    /** Stores the result of a request that has none yet, and creates a session for its client if needed. */
    void store(RequestId request, long fingerprint, CommandResult result, long windowMillis) {
        DeduplicationSession client = findSession(request.clientId());
        if (client == null) {
            long cleanupAtMillis = result.position().timeMillis() + windowMillis;
            client = new DeduplicationSession(
                    request.clientId(), request.lowestPending(), cleanupAtMillis, TreePMap.empty());
            put(client);
        }
        // All outcomes of a client share the string of its id.
        var stored =
                new CompletedRequest(new CompletedRequest.Key(client.id(), request.sequence()), fingerprint, result);
        count(REQUEST, stored, 1);
        open = client.withOutcomes(client.outcomes().plus(request.sequence(), stored));
        isDirty = true;
    }

    /** Discards outcomes older than the deduplication window, for each client whose cleanup is due. */
    void evictOld(long nowMillis, long windowMillis) {
        while (!checks.isEmpty() && checks.first().atMillis() <= nowMillis) {
            DeduplicationSession client = findSession(checks.pollFirst().clientId());
            if (client != null && client.cleanupAtMillis() <= nowMillis) {
                cleanUp(client, nowMillis, windowMillis);
            }
            if (open != null) {
                checks.add(new CleanupCheck(open.cleanupAtMillis(), open.id()));
            }
        }
    }

    /** Returns an immutable copy of the sessions, by client id. */
    public TreePMap<String, DeduplicationSession> clients() {
        if (isDirty) {
            clients = open == null ? clients.minus(openId) : clients.plus(open.id(), open);
            isDirty = false;
        }
        return clients;
    }

    long sum() {
        return sum;
    }

    /** Discards a client's old outcomes, stopping at the first recent one, because requests are almost always applied in sequence order. */
    private void cleanUp(DeduplicationSession client, long nowMillis, long windowMillis) {
        var rest = evictWhile(client, stored -> stored.result().position().timeMillis() + windowMillis <= nowMillis);
        if (rest.isEmpty()) {
            count(CLIENT, client, -1);
            open = null;
            isDirty = true;
        } else {
            put(new DeduplicationSession(client.id(), client.lowestPending(), nowMillis + windowMillis, rest));
        }
    }

    /** Returns the session of a client, or null if it has none, and makes it the {@link #open} one. */
    private @Nullable DeduplicationSession findSession(String clientId) {
        if (!clientId.equals(openId)) {
            open = clients().get(clientId);
            openId = clientId;
        }
        return open;
    }

    private void put(DeduplicationSession client) {
        DeduplicationSession previous = findSession(client.id());
        if (previous != null) {
            count(CLIENT, previous, -1);
        }
        // A cleanup moves forward if the window was shortened.
        if (previous == null || client.cleanupAtMillis() < previous.cleanupAtMillis()) {
            checks.add(new CleanupCheck(client.cleanupAtMillis(), client.id()));
        }
        count(CLIENT, client, 1);
        open = client;
        isDirty = true;
    }

    /** Returns the outcomes of a client from the first one that is not old, and stops counting the others. */
    private TreePMap<Long, CompletedRequest> evictWhile(DeduplicationSession client, Predicate<CompletedRequest> old) {
        for (CompletedRequest stored : client.outcomes().values()) {
            if (!old.test(stored)) {
                return client.outcomes().tailMap(stored.key().sequence());
            }
            count(REQUEST, stored, -1);
        }
        return TreePMap.empty();
    }

    private void count(int kind, Fingerprint.Part row, int sign) {
        records += sign;
        sum += sign * new Fingerprint(kind).add(row).value();
    }
}
