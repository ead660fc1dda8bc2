package io.serviceregistry.node.protocol.dns;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.LengthFieldPrepender;
import io.serviceregistry.node.protocol.dns.wire.DnsQuery;
import io.serviceregistry.node.protocol.dns.wire.DnsResponseCode;
import io.serviceregistry.node.protocol.dns.wire.DnsResponseWriter;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends queries to the configured resolvers: over UDP, and again over TCP if the response is truncated. Each attempt has a new socket and
 * a random id, which makes responses hard to forge (RFC 5452). Nothing is cached. Confined to the DNS thread, where its futures complete.
 */
final class RecursorClient implements UpstreamResolver {
    private static final Logger LOG = LoggerFactory.getLogger(RecursorClient.class);

    /** Maximum number of pending upstream queries, each of which holds a socket. Also breaks a forwarding loop back to this node. */
    static final int MAX_PENDING = 256;

    /** Timeout of one attempt to query a recursor, as in Consul. */
    static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** Size of the receive buffer. A datagram that fills it may have been cut off, and counts as truncated. */
    private static final int DATAGRAM_BYTES = 4_096;

    private final List<InetSocketAddress> servers;
    private final EventLoopGroup thread;
    private final Random ids;
    private final Duration timeout;
    private int pending;
    private boolean hasWarned;

    /** Index of the recursor that responded last. It is tried first, so that one that is down does not delay every query. */
    private int preferred;

    RecursorClient(List<InetSocketAddress> servers, EventLoopGroup thread, Random ids, Duration timeout) {
        this.servers = servers;
        this.thread = thread;
        this.ids = ids;
        this.timeout = timeout;
    }

    @Override
    public CompletableFuture<Optional<byte[]>> exchange(DnsQuery query) {
        if (pending == MAX_PENDING) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        pending++;
        return tryInTurn(query, preferred, servers.size()).whenComplete((response, failure) -> pending--);
    }

    private CompletableFuture<Optional<byte[]>> tryInTurn(DnsQuery query, int index, int left) {
        InetSocketAddress server = servers.get(index);
        return send(query, server, false)
                .thenCompose(
                        response -> response.filter(RecursorClient::isTruncated).isPresent()
                                ? send(query, server, true)
                                : CompletableFuture.completedFuture(response))
                .thenCompose(response -> {
                    if (response.filter(RecursorClient::isConclusive).isPresent()) {
                        preferred = index;
                        return CompletableFuture.completedFuture(response);
                    }
                    if (response.isEmpty() && !hasWarned) {
                        hasWarned = true;
                        LOG.warn("The DNS recursor {} did not respond; further failures are not logged", server);
                    }
                    return left > 1
                            ? tryInTurn(query, (index + 1) % servers.size(), left - 1)
                            : CompletableFuture.completedFuture(Optional.empty());
                });
    }

    private static boolean isTruncated(byte[] response) {
        return (ByteBuffer.wrap(response).getChar(2) & DnsResponseWriter.TRUNCATED) != 0
                || response.length == DATAGRAM_BYTES;
    }

    private static boolean isConclusive(byte[] response) {
        int code = response[3] & 0xF;
        return code == DnsResponseCode.NOERROR.number() || code == DnsResponseCode.NXDOMAIN.number();
    }

    private CompletableFuture<Optional<byte[]>> send(DnsQuery query, InetSocketAddress server, boolean tcp) {
        Attempt attempt = new Attempt(query, (short) ids.nextInt());
        Future<?> deadline = thread.schedule(attempt::fail, timeout.toMillis(), TimeUnit.MILLISECONDS);
        ChannelFuture connected = new Bootstrap()
                .group(thread)
                .channel(tcp ? NioSocketChannel.class : NioDatagramChannel.class)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.config().setRecvByteBufAllocator(new FixedRecvByteBufAllocator(DATAGRAM_BYTES));
                        if (tcp) {
                            channel.pipeline()
                                    .addLast(
                                            new LengthFieldBasedFrameDecoder(
                                                    Short.BYTES + DnsResponseWriter.MAX_BYTES,
                                                    0,
                                                    Short.BYTES,
                                                    0,
                                                    Short.BYTES),
                                            new LengthFieldPrepender(Short.BYTES));
                        }
                        channel.pipeline().addLast(attempt);
                    }
                })
                .connect(server)
                .addListener(done -> {
                    if (!done.isSuccess()) {
                        attempt.fail();
                    }
                });
        // If no socket can be opened, Netty reports that on another thread.
        return attempt.response.whenCompleteAsync(
                (response, failure) -> {
                    deadline.cancel(false);
                    if (connected.channel().isOpen()) {
                        var unused = connected.channel().close();
                    }
                },
                thread);
    }

    /** Sends one query, and ignores every message that is not the response to it. */
    private static final class Attempt extends SimpleChannelInboundHandler<Object> {
        private final CompletableFuture<Optional<byte[]>> response = new CompletableFuture<>();
        private final DnsQuery query;
        private final short id;

        Attempt(DnsQuery query, short id) {
            this.query = query;
            this.id = id;
        }

        void fail() {
            response.complete(Optional.empty());
        }

        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            var unused = ctx.writeAndFlush(Unpooled.wrappedBuffer(query.withId(id)));
        }

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, Object read) {
            ByteBuffer message = ByteBuffer.wrap(
                    ByteBufUtil.getBytes(read instanceof DatagramPacket packet ? packet.content() : (ByteBuf) read));
            if (isResponse(message)) {
                response.complete(Optional.of(message.putShort(0, query.id()).array()));
            }
        }

        private boolean isResponse(ByteBuffer message) {
            int questionBytes = query.questionSection().remaining();
            return message.limit() >= DnsQuery.HEADER_BYTES + questionBytes
                    && message.getShort(0) == id
                    && (message.getChar(2) & DnsQuery.RESPONSE) != 0
                    && message.getShort(4) == 1
                    && new String(message.array(), DnsQuery.HEADER_BYTES, questionBytes, ISO_8859_1)
                            .equalsIgnoreCase(
                                    ISO_8859_1.decode(query.questionSection()).toString());
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            fail();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            fail();
        }
    }
}
