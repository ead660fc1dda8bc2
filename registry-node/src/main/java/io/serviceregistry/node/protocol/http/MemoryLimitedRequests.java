package io.serviceregistry.node.protocol.http;

import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.AggregationOptions;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.netty.util.AttributeKey;
import io.serviceregistry.node.api.operation.AdmissionControl;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.net.limits.ParsedRequestPool;
import io.serviceregistry.node.net.limits.RequestMemoryException;
import io.serviceregistry.node.net.limits.ResponseMemoryException;
import io.serviceregistry.node.net.listener.ConnectionAcceptor;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Limits what the bodies of HTTP requests cost. A large body is not parsed until its caller is authenticated, and then on one thread, so
 * that the event loops stay free and the parser's buffers exist only once. The body and its parsed form count in the
 * {@link ParsedRequestPool} until the handler has produced the response. Thread-safe.
 *
 * @param thread parses large bodies; the number of open calls and the pool bound its queue
 */
public record MemoryLimitedRequests(AdmissionControl admission, Executor thread) implements HttpRoutes {
    /** Maximum size of a body that is parsed on an event loop, which takes less than a millisecond. */
    static final int MAX_SMALL_BYTES = 16 << 10;

    /** Size up to which an uncompressed body cannot need a reservation, even if each byte is a value. */
    private static final int MAX_TINY_BYTES = 512;

    /** Maximum size of a renewal that is exempt from the pool. It covers 10,000 leases, so that a full pool cannot make them expire. */
    private static final int MAX_RENEWAL_BYTES = 256 << 10;

    /** The estimate for such a renewal, which counts its text twice. */
    private static final int EXEMPT_RENEWAL_BYTES = 2 * MAX_RENEWAL_BYTES + 10_100 * ParsedRequestPool.VALUE_BYTES;

    private static final AttributeKey<Boolean> RENEWAL = AttributeKey.valueOf(MemoryLimitedRequests.class, "RENEWAL");
    private static final AttributeKey<MemoryLimitedRequests> LIMITS =
            AttributeKey.valueOf(MemoryLimitedRequests.class, "LIMITS");
    private static final AttributeKey<ParsedRequestPool.Reservation> RESERVATION =
            AttributeKey.valueOf(MemoryLimitedRequests.class, "RESERVATION");

    @Override
    public void addTo(ServerBuilder server) {
        server.decorator((route, ctx, request) -> {
            ctx.setAttr(LIMITS, this);
            return route.serve(ctx, request);
        });
    }

    /** Reads a whole request. Unlike {@link HttpRequest#aggregate()}, this does not keep the body until the response has been read. */
    public static CompletableFuture<AggregatedHttpRequest> aggregate(HttpRequest request) {
        return request.aggregate(AggregationOptions.builder()
                .executor(request.defaultSubscriberExecutor())
                .cacheResult(false)
                .build());
    }

    /** Exempts a renewal from the pool, unless it is larger than any real one. Must precede {@link #handle}. */
    public static void exemptRenewal(ServiceRequestContext ctx, AggregatedHttpRequest request) {
        int length = request.content().length();
        if (length > MAX_TINY_BYTES && length <= MAX_RENEWAL_BYTES) {
            ctx.setAttr(RENEWAL, true);
        }
    }

    /** Returns true if a body is large, or is compressed and may therefore be. */
    public static boolean isLarge(HttpData body) {
        return body.length() > MAX_SMALL_BYTES || isGzip(body);
    }

    public static boolean isGzip(HttpData body) {
        return body.length() >= 2 && body.array()[0] == 0x1F && body.array()[1] == (byte) 0x8B;
    }

    /**
     * Runs the handler of a request: at once if its body is small, and otherwise on the thread for large bodies. The future fails if the
     * handler throws, if the caller of a large request is unknown, or if there is no memory for the request.
     */
    public static <T> CompletableFuture<T> handle(
            ServiceRequestContext ctx,
            AggregatedHttpRequest request,
            Supplier<ApiCaller> caller,
            Supplier<CompletableFuture<T>> handler) {
        CompletableFuture<T> response = start(ctx, request, caller, handler);
        if (request.content().length() <= MAX_TINY_BYTES && !isGzip(request.content())) {
            return response;
        }
        return response.whenComplete((done, failure) -> release(ctx));
    }

    /** Releases the memory of a request early. The handler must not refer to its body afterwards. */
    public static void release(ServiceRequestContext ctx) {
        ParsedRequestPool.Reservation memory = ctx.attr(RESERVATION);
        if (memory != null) {
            memory.close();
        }
    }

    private static <T> CompletableFuture<T> start(
            ServiceRequestContext ctx,
            AggregatedHttpRequest request,
            Supplier<ApiCaller> caller,
            Supplier<CompletableFuture<T>> handler) {
        try {
            retain(ctx, request, 0);
            MemoryLimitedRequests limits = isLarge(request.content()) ? ctx.attr(LIMITS) : null;
            if (limits == null) {
                return handler.get();
            }
            reserve(ctx, request.content().length());
            return limits.admission
                    .authenticateInAdvance(caller.get())
                    // Nothing is parsed for a client that has disconnected or timed out.
                    .thenComposeAsync(
                            known -> ctx.log().isComplete() ? new CompletableFuture<>() : handler.get(), limits.thread);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Returns a function that reserves memory for the parsed form of a request, given its estimated size in bytes. The function throws
     * {@link RequestMemoryException} if there is none.
     */
    public static LongConsumer parsedMemory(ServiceRequestContext ctx, AggregatedHttpRequest request) {
        return bytes -> reserve(ctx, request.content().length() + bytes);
    }

    /**
     * Counts what a request keeps while it waits in the memory for open calls: {@code bytes}, and the part of its body that neither the
     * pool nor its {@code Content-Length} header accounts for.
     *
     * @throws ResponseMemoryException if that memory is used up
     */
    public static void retain(ServiceRequestContext ctx, AggregatedHttpRequest request, long bytes) {
        int length = request.content().length();
        if (bytes + length <= MemoryLimitedResponses.ORDINARY_BYTES) {
            return;
        }
        long body = ctx.hasAttr(RENEWAL) ? length : Math.min(length, ParsedRequestPool.EXEMPT_BYTES);
        long declared = Math.min(ctx.request().headers().contentLength(), ParsedRequestPool.EXEMPT_BYTES);
        long uncounted = bytes + body - Math.max(0, declared);
        if (uncounted > MemoryLimitedResponses.ORDINARY_BYTES) {
            MemoryLimitedResponses.reservation(ctx).retain(uncounted);
        }
    }

    private static void reserve(ServiceRequestContext ctx, long bytes) {
        if (bytes <= ParsedRequestPool.EXEMPT_BYTES || (bytes <= EXEMPT_RENEWAL_BYTES && ctx.hasAttr(RENEWAL))) {
            return;
        }
        ParsedRequestPool.Reservation memory = ctx.attr(RESERVATION);
        if (memory == null) {
            memory = ConnectionAcceptor.slotOf(
                            Objects.requireNonNull(ctx.log().partial().channel()))
                    .parsedRequests()
                    .open();
            ctx.setAttr(RESERVATION, memory);
            var unused = ctx.log().whenComplete().thenRun(memory::close);
        }
        memory.growTo(bytes);
    }
}
