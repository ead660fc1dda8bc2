package io.serviceregistry.client.internal.call;

import io.serviceregistry.proto.v1.RequestId;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Allocates the request ids of one client's writes and tracks the pending ones, so that the registry can drop the deduplication records of
 * the others.
 *
 * <p>Every id must be released with {@link #release} once it will not be sent again. Otherwise the registry retains the result of every
 * later request for the full ten minutes.
 *
 * <p>Thread-safe.
 */
public final class RequestIdAllocator {

    private final TreeSet<Long> pending = new TreeSet<>();
    private @Nullable String clientId;
    private long lastSequence;

    /** Returns the client's random id. It is drawn at its first use, because a short program that only reads would wait for SecureRandom. */
    public synchronized String clientId() {
        if (clientId == null) {
            clientId = UUID.randomUUID().toString();
        }
        return clientId;
    }

    /** Returns a new request id, which must be used for every attempt of one request. */
    public synchronized RequestId next(long issuedAtMillis) {
        long sequence = ++lastSequence;
        pending.add(sequence);
        return RequestId.newBuilder()
                .setClientId(clientId())
                .setSequence(sequence)
                .setLowestUnanswered(pending.first())
                .setIssuedAtMillis(issuedAtMillis)
                .build();
    }

    /** Releases the id of a request that completed or was abandoned. The id must not be sent again. */
    public synchronized void release(RequestId id) {
        pending.remove(id.getSequence());
    }

    /** Returns the number of request ids that have not been released. */
    public synchronized int pendingCount() {
        return pending.size();
    }
}
