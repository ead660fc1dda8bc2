package io.serviceregistry.node.api.request;

import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.replication.ViewPublisher;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * Assigns request ids to requests that have none, so that this node's own retries are deduplicated. Thread-safe.
 *
 * <p>The client id identifies this process. A restarted node gets a new one, and the records of the old one expire.
 */
public final class RequestIdGenerator {
    private final String clientId;
    private final ViewPublisher views;
    private final SortedSet<Long> pending = new TreeSet<>();
    private long lastSequence;

    /**
     * @param random must be seeded by the system, so that the client id differs after a restart
     */
    public RequestIdGenerator(String nodeId, RandomGenerator random, ViewPublisher views) {
        this.clientId = RequestId.ASSIGNED_PREFIX
                + String.format("%s:%016x%016x", nodeId, random.nextLong(), random.nextLong());
        this.views = views;
    }

    /** Returns the id for a new request. The caller must eventually pass it to {@link #complete}. */
    public RequestId next() {
        long issuedAtMillis = views.current().image().timeMillis();
        synchronized (this) {
            long sequence = ++lastSequence;
            pending.add(sequence);
            return new RequestId(clientId, sequence, pending.first(), issuedAtMillis);
        }
    }

    /** Marks a request as finished: it will not be retried, so its outcome need not be retained for deduplication. */
    public synchronized void complete(RequestId request) {
        pending.remove(request.sequence());
    }
}
