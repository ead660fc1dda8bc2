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
 * Resets requests of one HTTP/2 connection that come too slowly, or for whose parts there is no room. Flow control does not bound them:
 * the libraries gather a request while they open the window again, so a thousand streams could hold a megabyte each.
 *
 * <p>Whole messages count as well until the library reads them, also after the end of their request. A stream whose answers are not taken
 * asks for no more of them, and gRPC opens the window of the connection regardless.
 *
 * <p>Confined to the thread of the connection. It looks now and then, as a timer for each call would cost every call.
 */
public final class UnfinishedRequests extends Http2FrameListenerDecorator {
    private static final int LOOKS = 3;

    /** Counted for a stream beside its headers, so that empty ones are not without number. */
    private static final int STREAM_BYTES = 2 << 10;

    /** Less for a stream of messages: behind a proxy a whole fleet has one each. */
    private static final int ENDLESS_STREAM_BYTES = 512;

    private final Http2ConnectionHandler http2;
    private final Seat seat;
    private final Predicate<CharSequence> endless;
    private final Map<Integer, Request> byStream = new HashMap<>();

    private static final class Request {
        /** Of a stream of messages, which has all the time it likes. */
        @Nullable
        MessageBounds messages;

        final Pieces pieces = new Pieces();
        long headerBytes;

        /** Of a message or a body that is not whole. */
        long unfinished;

        /** What the library has not asked for yet. */
        long unread;

        /** What the seat holds beside the headers: follows {@link #kept}. */
        long bytes;

        boolean ended;
        int looks;

        /**
         * The cost of the frames that the library keeps. Not by the sum: gRPC stops between two messages, so what is unread has the
         * unfinished one in it.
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

    /** Begins to watch; {@code endless} knows the paths to which callers send streams of gRPC messages. */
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

    /** Netty's decoder calls this form for all headers. */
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
            return padding; // gRPC would keep each until a byte follows, and neither a window nor the room counts them
        }
        ByteBuf own = alone(data);
        Request request = byStream.get(stream);
        if (request == null) {
            return super.onDataRead(ctx, stream, own, padding, end);
        }
        request.pieces.add(own.readableBytes());
        request.unread += own.readableBytes(); // the library may tell of reading before it returns
        request.unfinished = request.messages == null
                ? request.unfinished + own.readableBytes()
                : request.messages.unfinishedAfter(own);
        int consumed = super.onDataRead(ctx, stream, own, padding, end);
        // Afterwards, so that what the library reads at once needs no room. It may have closed the stream.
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
     * A frame is a slice of the buffer into which it was read, and gRPC keeps the slice ({@code NettyServerStream.inboundDataReceived}).
     * One byte between frames that nobody keeps would so hold kilobytes of direct memory. The copy is on the heap, and needs no release.
     */
    private static ByteBuf alone(ByteBuf frame) {
        return Unpooled.wrappedBuffer(ByteBufUtil.getBytes(frame));
    }

    /** An ordinary call has not begun to read yet, and is not refused for that: it counts if it is more than a stream takes anyway. */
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

    /** What has come and is not read; whether the window has been opened again for what is read plays no part. */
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
            throw Http2Exception.streamError(stream, Http2Error.ENHANCE_YOUR_CALM, "no room for the request");
        }
    }

    private void look(Channel connection) {
        Map.copyOf(byStream).forEach((stream, request) -> {
            if (request.messages == null && !request.ended && request.looks++ == LOOKS) {
                String why =
                        "no whole request within " + seat.limits().requestTime().toSeconds() + " s";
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
