package io.serviceregistry.bench.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslContext;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP/1.1 connection of one simulated client to a server, with one request in flight at a time. Reconnects if the server has
 * closed it. Confined to its event loop, and closed with it. The JDK's HTTP client is unsuitable because it would pool the connections of
 * all clients.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failure closes the channel, which fails the request.
public final class HttpClientConnection {
    private static final int MAX_BODY_BYTES = 256 << 20;
    private static final int TIMEOUT_SECONDS = 90; // longer than a long poll

    public record Request(String method, String path, String body, Map<String, String> headers) {
        public Request(String method, String path, String body) {
            this(method, path, body, Map.of());
        }
    }

    /** A 2xx or 304 response. The body is stored as received, possibly compressed. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Response(HttpHeaders headers, byte[] body) {
        public String text() {
            if (!headers.contains("content-encoding", "gzip", true)) {
                return new String(body, UTF_8);
            }
            try (InputStream unpacked = new GZIPInputStream(new ByteArrayInputStream(body))) {
                return new String(unpacked.readAllBytes(), UTF_8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** The failure of a request whose response has a status other than 2xx or 304. */
    public static final class HttpStatusException extends IOException {
        private static final long serialVersionUID = 1;

        private final int status;

        HttpStatusException(int status) {
            super("status " + status);
            this.status = status;
        }

        public int status() {
            return status;
        }
    }

    private final EventLoop loop;
    private final ChannelFactory<Channel> sockets;
    private final String host;
    private final int port;
    private final @Nullable SslContext tls;
    private final String acceptEncoding;
    private @Nullable Socket socket;

    /** Creates a plaintext loopback connection that accepts compressed responses if {@code gzip} is true. */
    public HttpClientConnection(EventLoop loop, int port, boolean gzip) {
        this(loop, "127.0.0.1", port, null, gzip);
    }

    /** Creates a connection that is opened by its first request, with TLS unless {@code tls} is null. */
    public HttpClientConnection(EventLoop loop, String host, int port, @Nullable SslContext tls, boolean gzip) {
        this(loop, NioSocketChannel::new, host, port, tls, gzip);
    }

    /** Creates a connection whose sockets come from the given factory. */
    public HttpClientConnection(
            EventLoop loop,
            ChannelFactory<Channel> sockets,
            String host,
            int port,
            @Nullable SslContext tls,
            boolean gzip) {
        this.loop = loop;
        this.sockets = sockets;
        this.host = host;
        this.port = port;
        this.tls = tls;
        this.acceptEncoding = gzip ? "gzip" : "identity";
    }

    /** Sends a request; may be called from any thread. The future fails if the status is neither 2xx nor 304. */
    public CompletableFuture<Response> send(Request request) {
        CompletableFuture<Response> result = new CompletableFuture<>();
        loop.execute(() -> {
            if (socket == null || !socket.isReusable()) {
                socket = new Socket();
            }
            socket.send(request, result);
        });
        return result.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private FullHttpRequest encode(Request request) {
        HttpMethod method = HttpMethod.valueOf(request.method());
        var body = Unpooled.copiedBuffer(request.body(), UTF_8);
        FullHttpRequest encoded = new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, method, request.path(), body);
        encoded.headers()
                .set("host", host + ':' + port)
                .set("accept", "application/json")
                .set("accept-encoding", acceptEncoding)
                .set("content-type", "application/json")
                .setInt("content-length", encoded.content().readableBytes());
        request.headers().forEach(encoded.headers()::set);
        return encoded;
    }

    private final class Socket extends SimpleChannelInboundHandler<FullHttpResponse> {
        private CompletableFuture<Response> pending = new CompletableFuture<>();
        private final ChannelFuture connected = new Bootstrap()
                .group(loop)
                .channelFactory(sockets)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (tls != null) {
                            channel.pipeline().addLast(tls.newHandler(channel.alloc(), host, port));
                        }
                        channel.pipeline()
                                .addLast(new HttpClientCodec(), new HttpObjectAggregator(MAX_BODY_BYTES), Socket.this);
                    }
                })
                .connect(host, port);

        boolean isReusable() {
            return connected.channel().isActive() && !pending.isCompletedExceptionally();
        }

        void send(Request request, CompletableFuture<Response> result) {
            pending = result;
            result.whenComplete((unused, failure) -> {
                if (failure != null) {
                    connected.channel().close(); // A late response must not be matched to the next request.
                }
            });
            connected.addListener(attempt -> {
                if (attempt.isSuccess()) {
                    connected.channel().writeAndFlush(encode(request));
                } else {
                    result.completeExceptionally(attempt.cause());
                }
            });
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response) {
            if (response.status().code() / 100 == 2 || response.status().code() == 304) {
                pending.complete(new Response(response.headers(), ByteBufUtil.getBytes(response.content())));
                pending = new CompletableFuture<>(); // Otherwise each client would retain its last response body.
            } else {
                pending.completeExceptionally(
                        new HttpStatusException(response.status().code()));
            }
            if (!HttpUtil.isKeepAlive(response)) {
                context.close();
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            pending.completeExceptionally(new IOException("connection closed without a response"));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            pending.completeExceptionally(cause);
            context.close();
        }
    }
}
