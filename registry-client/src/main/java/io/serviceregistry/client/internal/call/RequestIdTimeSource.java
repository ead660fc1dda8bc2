package io.serviceregistry.client.internal.call;

import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.StatusResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Provides the registry time with which new request ids are stamped. If no recent time is known, as before the first write or after a long
 * idle period, it queries a node. Concurrent writes share one query.
 *
 * <p>If no node responds, requests are sent unstamped. The registry then deduplicates them for ten minutes from the first attempt.
 *
 * <p>Thread-safe.
 */
final class RequestIdTimeSource {

    private static final long MAX_QUERY_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** Maximum time to wait for one node before another is tried too, whatever the attempt timeout of the write. */
    private static final long ATTEMPT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final CallExecutor caller;
    private @Nullable CompletableFuture<StatusResponse> pendingQuery;

    RequestIdTimeSource(CallExecutor caller) {
        this.caller = caller;
    }

    /** Returns the timestamp for a request. The future completes well before the request's deadline and never fails. */
    CompletableFuture<Long> stamp(CallTimeLimits limits) {
        long now = caller.nowNanos();
        if (caller.registryTime.isFresh(now)) {
            return CompletableFuture.completedFuture(caller.registryTime.stampMillis(now));
        }
        return queryTime(limits, now).handle((response, error) -> caller.registryTime.stampMillis(caller.nowNanos()));
    }

    /** Queries the time only for the failover that it causes. Does nothing in a slow cluster, where that would only add load. */
    void probe(CallTimeLimits limits) {
        long now = caller.nowNanos();
        if (!caller.timeouts.isSlow(now)) {
            var unused = queryTime(limits, now);
        }
    }

    /** Returns a Status call. Its response confirms the registry time only if the node is ready. */
    static UnaryCallSpec<StatusRequest, StatusResponse> statusCall() {
        return new UnaryCallSpec<StatusRequest, StatusResponse>(
                        AdminServiceGrpc.getStatusMethod(),
                        StatusRequest.getDefaultInstance(),
                        CallRetrySafety.READ,
                        StatusResponse::getHeader)
                .upToDateIf(StatusResponse::getReady);
    }

    private synchronized CompletableFuture<StatusResponse> queryTime(CallTimeLimits limits, long nowNanos) {
        if (pendingQuery == null || pendingQuery.isDone()) {
            // Use at most half of the remaining time, and leave the rest for the write itself.
            long span = Math.min(MAX_QUERY_NANOS, Math.max(1, (limits.deadlineAtNanos() - nowNanos) / 2));
            long attempt = Math.min(Math.min(ATTEMPT_NANOS, limits.attemptNanos()), Math.max(1, span / 2));
            pendingQuery = caller.call(
                    statusCall().fromUpToDateOnly(), new CallTimeLimits(nowNanos, nowNanos + span, attempt));
        }
        return pendingQuery;
    }
}
