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
final class StampSource {

    private static final long LONGEST_NANOS = TimeUnit.SECONDS.toNanos(3);
    /** Timeout of one Status attempt. A node serves Status locally, so a slow response indicates a hung node. */
    private static final long ATTEMPT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Caller caller;
    private @Nullable CompletableFuture<StatusResponse> asking;

    StampSource(Caller caller) {
        this.caller = caller;
    }

    /** Returns the timestamp for a request. The future completes well before the request's deadline and never fails. */
    CompletableFuture<Long> stamp(CallLimits limits) {
        long now = caller.nowNanos();
        if (caller.registryTime().isFresh(now)) {
            return CompletableFuture.completedFuture(caller.registryTime().stampMillis(now));
        }
        return ask(limits, now).handle((answer, error) -> caller.registryTime().stampMillis(caller.nowNanos()));
    }

    /** Returns a Status call. Its response confirms the registry time only if the node is ready. */
    static Call<StatusRequest, StatusResponse> statusCall() {
        return new Call<StatusRequest, StatusResponse>(
                        AdminServiceGrpc.getStatusMethod(),
                        StatusRequest.getDefaultInstance(),
                        CallKind.READ,
                        StatusResponse::getHeader)
                .upToDateIf(StatusResponse::getReady);
    }

    private synchronized CompletableFuture<StatusResponse> ask(CallLimits limits, long nowNanos) {
        if (asking == null || asking.isDone()) {
            // Use at most half of the remaining time, and leave the rest for the write itself.
            long span = Math.min(LONGEST_NANOS, Math.max(1, (limits.deadlineAtNanos() - nowNanos) / 2));
            long attempt = Math.min(Math.min(ATTEMPT_NANOS, limits.attemptNanos()), Math.max(1, span / 2));
            asking = caller.call(statusCall().fromUpToDateOnly(), new CallLimits(nowNanos, nowNanos + span, attempt));
        }
        return asking;
    }
}
