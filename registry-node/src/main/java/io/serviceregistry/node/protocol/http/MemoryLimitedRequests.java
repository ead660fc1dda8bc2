package io.serviceregistry.node.protocol.http;

import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.netty.util.AttributeKey;
import io.serviceregistry.node.api.operation.AdmissionControl;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.net.limits.ParsedRequestPool;
import io.serviceregistry.node.net.limits.RequestMemoryException;
import io.serviceregistry.node.net.listener.ConnectionAcceptor;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Limits what the bodies of HTTP requests cost. A large body is not parsed until its caller is authenticated, and then on one thread, so
 * that the event loops stay free and the parser's buffers exist only once. The body and its parsed form count in the
 * {@link ParsedRequestPool} until the response is complete. Thread-safe.
 *
 * @param thread parses large bodies; the number of open calls and the pool bound its queue
 */
public record MemoryLimitedRequests(AdmissionControl admission, Executor thread) implements HttpRoutes {
    /** Maximum size of a body that is parsed on an event loop, which takes less than a millisecond. */
    static final int MAX_SMALL_BYTES = 16 << 10;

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
        try {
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

    private static void reserve(ServiceRequestContext ctx, long bytes) {
        if (bytes <= ParsedRequestPool.EXEMPT_BYTES) {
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
