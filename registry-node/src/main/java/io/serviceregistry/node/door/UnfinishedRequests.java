package io.serviceregistry.node.door;

import io.netty.buffer.ByteBuf;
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

        long headerBytes;
        long bytes;
        int looks;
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
        if (end) {
            forget(stream);
        } else if (!byStream.containsKey(stream)) {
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
        Request request = byStream.get(stream);
        if (end) {
            forget(stream);
        } else if (request != null) {
            seat.release(request.bytes);
            request.bytes = request.messages == null
                    ? request.bytes + data.readableBytes()
                    : request.messages.unfinishedAfter(data);
            hold(stream, request.bytes);
        }
        return super.onDataRead(ctx, stream, data, padding, end);
    }

    private void hold(int stream, long bytes) throws Http2Exception {
        if (bytes > 0 && !seat.hold(bytes)) {
            throw Http2Exception.streamError(stream, Http2Error.ENHANCE_YOUR_CALM, "no room for the request");
        }
    }

    private void look(Channel connection) {
        Map.copyOf(byStream).forEach((stream, request) -> {
            if (request.messages == null && request.looks++ == LOOKS) {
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
