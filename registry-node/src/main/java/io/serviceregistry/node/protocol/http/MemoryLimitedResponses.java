package io.serviceregistry.node.protocol.http;

import static io.serviceregistry.node.net.limits.ResponseMemoryPool.CHUNK_BYTES;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.netty.channel.Channel;
import io.netty.util.AsciiString;
import io.netty.util.AttributeKey;
import io.serviceregistry.node.net.limits.MemoryReservation;
import io.serviceregistry.node.net.limits.ParsedRequestPool;
import io.serviceregistry.node.net.limits.ResponseMemoryException;
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.net.listener.ConnectionAcceptor;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Applies the response memory limit to HTTP by giving each request a {@link MemoryReservation}. Routes with large responses use {@link #build}
 * and {@link #send}; any other response is charged when it is written. Armeria requests the next chunk of a response when the previous one
 * has been written to the socket.
 */
public record MemoryLimitedResponses(ResponseMemoryPool budget) implements HttpRoutes {
    private static final AttributeKey<MemoryReservation> RESERVATION =
            AttributeKey.valueOf(MemoryLimitedResponses.class, "RESERVATION");
    private static final AttributeKey<Boolean> CHARGED = AttributeKey.valueOf(MemoryLimitedResponses.class, "CHARGED");

    /** Measured heap usage of an open event stream or blocking query, in bytes. */
    private static final int REQUEST_BYTES = 12 << 10;

    /** The bytes of an ordinary request's headers and body, which {@link #REQUEST_BYTES} includes. */
    static final int ORDINARY_BYTES = 4 << 10;

    public static MemoryReservation reservation(ServiceRequestContext ctx) {
        return Objects.requireNonNull(ctx.attr(RESERVATION));
    }

    /** Builds a response once its memory is reserved. */
    public static CompletableFuture<HttpResponse> build(
            ServiceRequestContext ctx, long estimatedBytes, Supplier<HttpResponse> response) {
        return reservation(ctx).build(estimatedBytes, response);
    }

    /** Builds and sends a response body that is not shared with other requests. */
    public static HttpResponse send(ServiceRequestContext ctx, ResponseHeaders headers, ResponseBody.Writer content) {
        try {
            return send(ctx, headers, ResponseBody.of(reservation(ctx), content));
        } catch (ResponseMemoryException e) {
            // Kind.READ is used for a write too, because the write has been applied and must not be reported as
            // rejected.
            return ProblemMapper.httpResponse(e, CallKind.READ);
        }
    }

    public static HttpResponse send(ServiceRequestContext ctx, ResponseHeaders headers, ResponseBody body) {
        charge(ctx, body.length());
        return body.toResponse(headers);
    }

    /** Sends a shared body that the request's reservation retains. Only the chunk in transit is charged to the request. */
    public static CompletableFuture<HttpResponse> sendShared(
            ServiceRequestContext ctx, ResponseHeaders headers, ResponseBody body) {
        Supplier<HttpResponse> response = () -> {
            charge(ctx, Math.min(body.length(), CHUNK_BYTES));
            return body.toResponse(headers);
        };
        ctx.clearRequestTimeout();
        return body.length() <= CHUNK_BYTES
                ? reservation(ctx).build(body.length(), response)
                : reservation(ctx).buildPart(CHUNK_BYTES, response);
    }

    /** Charges bytes that a route is about to write. For a large response, the stall limit then replaces the request timeout. */
    public static void charge(ServiceRequestContext ctx, long bytes) {
        reservation(ctx).charge(bytes);
        if (bytes > ResponseMemoryPool.UNCOUNTED_BYTES && ctx.setAttr(CHARGED, true) == null) {
            ctx.clearRequestTimeout();
        }
    }

    @Override
    public void addTo(ServerBuilder server) {
        server.decorator(this::serve);
    }

    private HttpResponse serve(HttpService route, ServiceRequestContext ctx, HttpRequest request) throws Exception {
        Channel connection = Objects.requireNonNull(ctx.log().partial().channel());
        MemoryReservation reservation;
        try {
            reservation = budget.admit(
                    ConnectionAcceptor.slotOf(connection),
                    openRequestBytes(request.headers()),
                    request.method() != HttpMethod.GET || ConnectionLimitDecorator.EXEMPT_PATHS.contains(ctx.path()),
                    () -> disconnect(ctx, connection));
        } catch (ResponseMemoryException e) {
            // The response has no body, because a client could leave a body unread to keep the request open.
            return HttpResponse.of(ResponseHeaders.builder(HttpStatus.SERVICE_UNAVAILABLE)
                    .add("retry-after", "1")
                    .endOfStream(true)
                    .build());
        }
        ctx.setAttr(RESERVATION, reservation);
        var unused = ctx.log().whenComplete().thenRun(reservation::close);
        return route.serve(ctx, request).peekData(data -> {
            if (ctx.hasAttr(CHARGED)) {
                reservation.onRead(data.length());
            } else {
                reservation.charge(data.length());
            }
        });
    }

    /** Returns the memory of an open request, which retains its headers and body while it waits. A larger body has its own limit. */
    static int openRequestBytes(RequestHeaders headers) {
        // The path and the query also exist in their decoded forms.
        int bytes =
                2 * headers.path().length() + (int) Math.min(headers.contentLength(), ParsedRequestPool.EXEMPT_BYTES);
        for (Map.Entry<AsciiString, String> header : headers) {
            bytes += header.getKey().length() + header.getValue().length();
        }
        return REQUEST_BYTES + Math.max(0, bytes - ORDINARY_BYTES);
    }

    /**
     * Cancels a request, and closes its connection if that does not complete it: Armeria cannot reset a response after its last chunk, and
     * a reset is queued behind unread data.
     */
    private static void disconnect(ServiceRequestContext ctx, Channel connection) {
        ctx.timeoutNow();
        Runnable close = () -> {
            if (!ctx.log().isComplete()) {
                connection.unsafe().close(connection.voidPromise());
            }
        };
        long delayNanos = ctx.sessionProtocol().isMultiplex() ? ResponseMemoryPool.GRACE.toNanos() : 0;
        var unused = connection.eventLoop().schedule(close, delayNanos, TimeUnit.NANOSECONDS);
    }
}
