package io.serviceregistry.node.door;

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
import io.serviceregistry.node.connection.Limit;
import io.serviceregistry.node.connection.Seat;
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
public final class UnfinishedRequests extends Http2FrameListenerDecorator {
    private static final int LOOKS = 3;

    /** Bytes counted for each stream in addition to its headers, so that the number of empty streams is bounded too. */
    private static final int STREAM_BYTES = 2 << 10;

    /**
     * Bytes counted for each client-streaming call. Lower than for other streams, because a proxy may carry one such call for each client
     * of a whole fleet.
     */
    private static final int ENDLESS_STREAM_BYTES = 512;

    private final Http2ConnectionHandler http2;
    private final Seat seat;
    private final Predicate<CharSequence> endless;
    private final Map<Integer, Request> byStream = new HashMap<>();

    private static final class Request {
        /** Tracks the messages of a client-streaming call, which has no request timeout. Null for other requests. */
        @Nullable
        MessageBounds messages;

        final Pieces pieces = new Pieces();
        long headerBytes;

        /** Bytes received of the incomplete message or request body. */
        long unfinished;

        /** Bytes received that gRPC or Armeria has not consumed yet. */
        long unread;

        /** Bytes reserved in the connection slot besides the headers. Updated to match {@link #kept}. */
        long bytes;

        boolean ended;
        int looks;

        /**
         * Returns the memory cost of the frames that gRPC or Armeria retains. Uses the maximum instead of the sum, because gRPC stops
         * reading between two messages, so the unread bytes include the incomplete message.
         */
        long kept() {
            return pieces.keepLast(Math.max(unfinished, unread));
        }
    }

    private UnfinishedRequests(Http2ConnectionHandler http2, Seat seat, Predicate<CharSequence> endless) {
        super(http2.decoder().frameListener());
        this.http2 = http2;
        this.seat = seat;
        this.endless = endless;
    }

    /** Installs the limiter on a connection. {@code endless} matches the paths of client-streaming gRPC methods. */
    public static void limit(Channel connection, Http2ConnectionHandler http2, Predicate<CharSequence> endless) {
        UnfinishedRequests requests = new UnfinishedRequests(http2, Entrance.seatOf(connection), endless);
        http2.decoder().frameListener(requests);
        ConsumedBytes.follow(http2.connection(), requests::consumed);
        http2.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                requests.forget(stream.id());
            }
        });
        long everyNanos = requests.seat.limits().requestTime().toNanos() / LOOKS;
        Future<?> looks = connection
                .eventLoop()
                .scheduleWithFixedDelay(() -> requests.look(connection), everyNanos, everyNanos, TimeUnit.NANOSECONDS);
        connection.closeFuture().addListener(closed -> looks.cancel(false));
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
        Request begun = byStream.get(stream);
        if (begun != null && end) {
            ended(stream, begun);
        } else if (begun == null && !end) {
            Request request = new Request();
            CharSequence path = headers.path();
            request.messages = path != null && endless.test(path) ? new MessageBounds() : null;
            request.headerBytes = request.messages == null ? STREAM_BYTES : ENDLESS_STREAM_BYTES;
            headers.forEach(header -> request.headerBytes +=
                    header.getKey().length() + header.getValue().length());
            byStream.put(stream, request);
            hold(stream, request.headerBytes);
        }
        super.onHeadersRead(ctx, stream, headers, dependsOn, weight, exclusive, padding, end);
    }

    @Override
    public int onDataRead(ChannelHandlerContext ctx, int stream, ByteBuf data, int padding, boolean end)
            throws Http2Exception {
        if (!end && !data.isReadable()) {
            return padding; // drop it: gRPC would retain empty frames, and no limit counts them
        }
        ByteBuf own = alone(data);
        Request request = byStream.get(stream);
        if (request == null) {
            return super.onDataRead(ctx, stream, own, padding, end);
        }
        request.pieces.add(own.readableBytes());
        request.unread += own.readableBytes(); // first, because the delegate may consume bytes before it returns
        request.unfinished = request.messages == null
                ? request.unfinished + own.readableBytes()
                : request.messages.unfinishedAfter(own);
        int consumed = super.onDataRead(ctx, stream, own, padding, end);
        // Count after delegating, so that bytes consumed immediately need no reservation. The delegate may have closed
        // the stream.
        if (byStream.containsKey(stream)) {
            request.unread = unconsumed(http2.connection().stream(stream)) - consumed;
            if (end) {
                ended(stream, request);
            } else {
                count(stream, request);
            }
        }
        return consumed;
    }

    /**
     * Copies a frame to the heap, where it needs no release. A frame is a slice of its read buffer, and gRPC retains the slice
     * ({@code NettyServerStream.inboundDataReceived}), so a one-byte frame could otherwise pin kilobytes of direct memory.
     */
    private static ByteBuf alone(ByteBuf frame) {
        return Unpooled.wrappedBuffer(ByteBufUtil.getBytes(frame));
    }

    /**
     * Handles the end of a request. An ordinary call has not read its request yet and must not be rejected for that, so the data stays
     * counted only if it exceeds the fixed cost of a stream.
     */
    private void ended(int stream, Request request) throws Http2Exception {
        request.unfinished = 0;
        if (request.kept() <= STREAM_BYTES) {
            forget(stream);
            return;
        }
        seat.release(request.headerBytes);
        request.headerBytes = 0;
        request.ended = true;
        count(stream, request);
    }

    private void consumed(Http2Stream stream) {
        Request request = byStream.get(stream.id());
        if (request != null && request.unread > 0) {
            request.unread = Math.min(request.unread, unconsumed(stream));
            releaseSpare(request);
        }
    }

    /**
     * Returns the bytes of a stream that were received but not consumed, whether or not a window update has been sent for the consumed
     * ones.
     */
    private long unconsumed(Http2Stream stream) {
        return http2.decoder().flowController().unconsumedBytes(stream);
    }

    private void count(int stream, Request request) throws Http2Exception {
        releaseSpare(request);
        long more = request.kept() - request.bytes;
        request.bytes += more;
        hold(stream, more);
    }

    private void releaseSpare(Request request) {
        long spare = Math.max(0, request.bytes - request.kept());
        request.bytes -= spare;
        seat.release(spare);
    }

    private void hold(int stream, long bytes) throws Http2Exception {
        if (bytes > 0 && !seat.hold(bytes)) {
            throw Http2Exception.streamError(stream, Http2Error.ENHANCE_YOUR_CALM, "request memory limit exceeded");
        }
    }

    private void look(Channel connection) {
        Map.copyOf(byStream).forEach((stream, request) -> {
            if (request.messages == null && !request.ended && request.looks++ == LOOKS) {
                String why = "request not fully received within "
                        + seat.limits().requestTime().toSeconds() + " s";
                seat.met(Limit.REQUEST_TIME, why);
                http2.onError(
                        connection.pipeline().context(http2),
                        false,
                        Http2Exception.streamError(stream, Http2Error.CANCEL, "%s", why));
            }
        });
    }

    private void forget(int stream) {
        Request request = byStream.remove(stream);
        if (request != null) {
            seat.release(request.headerBytes + request.bytes);
        }
    }
}
