package io.serviceregistry.node.net.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.serviceregistry.node.net.limits.ConnectionSlot;
import io.serviceregistry.node.net.limits.PortLimitKind;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Resets the requests of one HTTP/2 connection that arrive too slowly or exceed the request memory limit. Flow control does not bound their
 * memory, because gRPC and Armeria reopen the window while they buffer a request, so 1,000 streams could hold a megabyte each.
 *
 * <p>Complete messages also count until the server reads them, even after the end of their request. A call whose responses are unread stops
 * requesting messages, but gRPC still reopens the connection window.
 *
 * <p>Confined to the event loop of the connection. Timeouts are checked periodically, to avoid the cost of a timer per call.
 */
public final class Http2RequestLimiter extends Http2FrameListenerDecorator {
    private static final int CHECKS_PER_TIMEOUT = 3;

    /** Bytes counted for each stream in addition to its headers, so that the number of empty streams is bounded too. */
    private static final int STREAM_BYTES = 2 << 10;

    /** Bytes counted for each client-streaming call. Lower than for other streams: a proxy may carry one for each client of a fleet. */
    private static final int STREAMING_CALL_BYTES = 512;

    private final Http2ConnectionHandler http2;
    private final ConnectionSlot slot;
    private final Predicate<CharSequence> isStreamingPath;
    private final Map<Integer, Request> byStream = new HashMap<>();

    private static final class Request {
        /** Tracks the messages of a client-streaming call, which has no request timeout. Null for other requests. */
        @Nullable
        GrpcMessageTracker messages;

        final RequestBufferEstimator fragments = new RequestBufferEstimator();
        long headerBytes;

        /** Bytes received of the incomplete message or request body. */
        long partialBytes;

        /** Bytes received that gRPC or Armeria has not consumed yet. */
        long unread;

        /** Bytes reserved in the connection slot besides the headers. Updated to match {@link #retainedBytes}. */
        long bytes;

        boolean complete;
        int checks;

        /**
         * Returns the memory cost of the frames that gRPC or Armeria retains. Uses the maximum instead of the sum, because gRPC stops
         * reading between two messages, so the unread bytes include the incomplete message.
         */
        long retainedBytes() {
            return fragments.retainLast(Math.max(partialBytes, unread));
        }
    }

    private Http2RequestLimiter(
            Http2ConnectionHandler http2, ConnectionSlot slot, Predicate<CharSequence> isStreamingPath) {
        super(http2.decoder().frameListener());
        this.http2 = http2;
        this.slot = slot;
        this.isStreamingPath = isStreamingPath;
    }

    /** Installs the limiter on a connection. {@code isStreamingPath} matches the paths of client-streaming gRPC methods. */
    public static void install(
            Channel connection, Http2ConnectionHandler http2, Predicate<CharSequence> isStreamingPath) {
        Http2RequestLimiter requests =
                new Http2RequestLimiter(http2, ConnectionAcceptor.slotOf(connection), isStreamingPath);
        http2.decoder().frameListener(requests);
        NotifyingFlowController.install(http2.connection(), requests::onConsumed);
        http2.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                requests.removeRequest(stream.id());
            }
        });
        long everyNanos = requests.slot.limits().requestTime().toNanos() / CHECKS_PER_TIMEOUT;
        Future<?> checks = connection
                .eventLoop()
                .scheduleWithFixedDelay(
                        () -> requests.checkTimeouts(connection), everyNanos, everyNanos, TimeUnit.NANOSECONDS);
        connection.closeFuture().addListener(closed -> checks.cancel(false));
    }

    /** Starts tracking a request, or completes it on trailers. Netty's decoder calls this overload for all HEADERS frames. */
    @Override
    public void onHeadersRead(
            ChannelHandlerContext ctx,
            int stream,
            Http2Headers headers,
            int dependsOn,
            short weight,
            boolean exclusive,
            int padding,
            boolean end)
            throws Http2Exception {
        Request existing = byStream.get(stream);
        if (existing != null && end) {
            complete(stream, existing);
        } else if (existing == null && !end) {
            Request request = new Request();
            CharSequence path = headers.path();
            request.messages = path != null && isStreamingPath.test(path) ? new GrpcMessageTracker() : null;
            request.headerBytes = request.messages == null ? STREAM_BYTES : STREAMING_CALL_BYTES;
            headers.forEach(header -> request.headerBytes +=
                    header.getKey().length() + header.getValue().length());
            byStream.put(stream, request);
            reserveOrReset(stream, request.headerBytes);
        }
        super.onHeadersRead(ctx, stream, headers, dependsOn, weight, exclusive, padding, end);
    }

    @Override
    public int onDataRead(ChannelHandlerContext ctx, int stream, ByteBuf data, int padding, boolean end)
            throws Http2Exception {
        if (!end && !data.isReadable()) {
            return padding; // drop it: gRPC would retain empty frames, and no limit counts them
        }
        ByteBuf copy = copyToHeap(data);
        Request request = byStream.get(stream);
        if (request == null) {
            return super.onDataRead(ctx, stream, copy, padding, end);
        }
        request.fragments.add(copy.readableBytes());
        request.unread += copy.readableBytes(); // first, because the delegate may consume bytes before it returns
        request.partialBytes = request.messages == null
                ? request.partialBytes + copy.readableBytes()
                : request.messages.partialBytesAfter(copy);
        int consumed = super.onDataRead(ctx, stream, copy, padding, end);
        // Count after delegating, so that bytes consumed immediately need no reservation. The delegate may have closed
        // the stream.
        if (byStream.containsKey(stream)) {
            request.unread = unconsumed(http2.connection().stream(stream)) - consumed;
            if (end) {
                complete(stream, request);
            } else {
                updateReservation(stream, request);
            }
        }
        return consumed;
    }

    /**
     * Copies a frame to the heap, where it needs no release. A frame is a slice of its read buffer, and gRPC retains the slice
     * ({@code NettyServerStream.inboundDataReceived}), so a one-byte frame could otherwise pin kilobytes of direct memory.
     */
    private static ByteBuf copyToHeap(ByteBuf frame) {
        return Unpooled.wrappedBuffer(ByteBufUtil.getBytes(frame));
    }

    /**
     * Handles the end of a request. An ordinary call has not read its request yet and must not be rejected for that, so the data stays
     * counted only if it exceeds the fixed cost of a stream.
     */
    private void complete(int stream, Request request) throws Http2Exception {
        request.partialBytes = 0;
        if (request.retainedBytes() <= STREAM_BYTES) {
            removeRequest(stream);
            return;
        }
        slot.release(request.headerBytes);
        request.headerBytes = 0;
        request.complete = true;
        updateReservation(stream, request);
    }

    private void onConsumed(Http2Stream stream) {
        Request request = byStream.get(stream.id());
        if (request != null && request.unread > 0) {
            request.unread = Math.min(request.unread, unconsumed(stream));
            releaseSpare(request);
        }
    }

    /** Returns the bytes of a stream that were received but not consumed, regardless of which window updates have been sent. */
    private long unconsumed(Http2Stream stream) {
        return http2.decoder().flowController().unconsumedBytes(stream);
    }

    private void updateReservation(int stream, Request request) throws Http2Exception {
        releaseSpare(request);
        long more = request.retainedBytes() - request.bytes;
        request.bytes += more;
        reserveOrReset(stream, more);
    }

    private void releaseSpare(Request request) {
        long spare = Math.max(0, request.bytes - request.retainedBytes());
        request.bytes -= spare;
        slot.release(spare);
    }

    private void reserveOrReset(int stream, long bytes) throws Http2Exception {
        if (bytes > 0 && !slot.reserve(bytes)) {
            throw Http2Exception.streamError(stream, Http2Error.ENHANCE_YOUR_CALM, "request memory limit exceeded");
        }
    }

    private void checkTimeouts(Channel connection) {
        Map.copyOf(byStream).forEach((stream, request) -> {
            if (request.messages == null && !request.complete && request.checks++ == CHECKS_PER_TIMEOUT) {
                String reason = "request not fully received within "
                        + slot.limits().requestTime().toSeconds() + " s";
                slot.recordRejection(PortLimitKind.REQUEST_TIME, reason);
                http2.onError(
                        connection.pipeline().context(http2),
                        false,
                        Http2Exception.streamError(stream, Http2Error.CANCEL, "%s", reason));
            }
        });
    }

    private void removeRequest(int stream) {
        Request request = byStream.remove(stream);
        if (request != null) {
            slot.release(request.headerBytes + request.bytes);
        }
    }
}
