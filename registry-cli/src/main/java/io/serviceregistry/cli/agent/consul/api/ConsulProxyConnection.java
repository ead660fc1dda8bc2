package io.serviceregistry.cli.agent.consul.api;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.concurrent.Future;
import io.serviceregistry.cli.agent.api.AgentListener;
import io.serviceregistry.cli.agent.consul.ConsulRequestException;
import io.serviceregistry.cli.agent.consul.upstream.ConsulReply;
import io.serviceregistry.cli.agent.consul.upstream.ConsulUpstream;
import io.serviceregistry.cli.agent.consul.upstream.UpstreamExchange;
import io.serviceregistry.cli.agent.consul.upstream.UpstreamRequest;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One caller's connection to the agent's Consul API. It serves one request at a time. The request is held in memory, so that it can be sent
 * to another node; a forwarded response is streamed at the caller's pace. Confined to the event loop.
 */
final class ConsulProxyConnection extends SimpleChannelInboundHandler<HttpObject> implements ReadCaller {
    /** The nodes' default limit. Consul's is 512 KiB, for the value of a key. */
    static final int MAX_BODY_BYTES = 1 << 20;

    private static final long REQUEST_TIMEOUT_SECONDS = 30;
    /** Longer than the idle timeouts of HTTP clients, so that they close a connection first. */
    private static final long IDLE_TIMEOUT_SECONDS = 620;

    private static final List<String> HOP_BY_HOP_HEADERS =
            List.of("Connection", "Keep-Alive", "Transfer-Encoding", "Upgrade", "Trailer");

    private enum Phase {
        IDLE,
        READING,
        SERVING,
        STREAMING,
        /** The last response is on its way. Input is discarded, because a TCP reset could destroy the unread response. */
        CLOSING
    }

    private final ConsulProxyServer server;
    private final Channel channel;
    private Phase phase = Phase.IDLE;
    private @Nullable HttpRequest request;
    private ByteArrayOutputStream body = new ByteArrayOutputStream(0);
    private int reservedBytes;
    private boolean keepAlive;
    private boolean blockingQuery;
    private boolean inputClosed;
    private @Nullable UpstreamExchange exchange;
    private @Nullable OutageTolerantRead read;
    private @Nullable Future<?> timer;

    ConsulProxyConnection(ConsulProxyServer server, Channel channel) {
        this.server = server;
        this.channel = channel;
    }

    /** Starts a task of the agent and sends its response, unless too many tasks are pending. */
    void respondWith(Supplier<CompletableFuture<ConsulReply>> task) {
        if (server.pending >= ConsulProxyServer.MAX_PENDING) {
            throw new ConsulRequestException(
                    429, "At most " + ConsulProxyServer.MAX_PENDING + " requests may wait for the agent");
        }
        CompletableFuture<ConsulReply> reply = task.get();
        server.pending++;
        var unused = reply.whenCompleteAsync(
                (given, failure) -> {
                    server.pending--;
                    if (failure == null) {
                        respond(given);
                    } else {
                        server.listener.closeAfterError(channel, failure);
                    }
                },
                channel.eventLoop());
    }

    /** Streams the registry's response to a request. */
    void forward(ConsulUpstream upstream, UpstreamRequest forwarded) {
        blockingQuery = forwarded.isBlockingQuery();
        exchange = upstream.send(forwarded, this);
    }

    /** Sends the registry's response to a read. Unless it is a blocking query, the response is late after {@code patience}. */
    void forward(ConsulUpstream upstream, UpstreamRequest forwarded, OutageTolerantRead listener, Duration patience) {
        read = listener;
        blockingQuery = forwarded.isBlockingQuery();
        if (!blockingQuery) {
            timer = channel.eventLoop().schedule(() -> onLate(listener), patience.toMillis(), TimeUnit.MILLISECONDS);
        }
        exchange = upstream.send(forwarded, listener);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        enter(Phase.IDLE);
        if (server.listener.hasTooManyConnections()) {
            reject(429, "The agent accepts at most " + AgentListener.MAX_CONNECTIONS + " connections");
            var unused = channel.close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        enter(Phase.CLOSING);
        if (timer != null) {
            timer.cancel(false);
        }
        endExchange();
    }

    /** Lets a caller that has closed its side read the response, as {@code nc} does. The caller of a blocking query has given up. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (!(event instanceof ChannelInputShutdownEvent)) {
            context.fireUserEventTriggered(event);
            return;
        }
        inputClosed = true;
        keepAlive = false;
        if (phase != Phase.SERVING && phase != Phase.STREAMING) {
            enter(Phase.CLOSING);
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        } else if (blockingQuery) {
            var unused = channel.close();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (exchange != null) {
            exchange.setReading(channel.isWritable());
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
        if (phase == Phase.CLOSING) {
            return;
        }
        if (phase == Phase.SERVING || phase == Phase.STREAMING || (phase == Phase.IDLE && !channel.isWritable())) {
            enter(Phase.CLOSING);
            var unused = channel.close(); // no pipelining: responses would pile up or be reordered
        } else if (message.decoderResult().isFailure()) {
            reject(400, "Malformed request, or its line or headers are too long");
        } else if (message instanceof HttpRequest head) {
            request = head;
            keepAlive = HttpUtil.isKeepAlive(head);
            enter(Phase.READING);
        } else if (append(((HttpContent) message).content()) && message instanceof LastHttpContent && request != null) {
            byte[] content = body.toByteArray();
            body = new ByteArrayOutputStream(0);
            enter(Phase.SERVING);
            server.routes.serve(request, content, this);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        server.listener.closeAfterError(channel, cause);
    }

    @Override
    public void onHead(HttpResponse head) {
        HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, head.status(), head.headers());
        HOP_BY_HOP_HEADERS.forEach(response.headers()::remove);
        if (!HttpUtil.isContentLengthSet(response)) {
            boolean chunked = request != null && request.protocolVersion().equals(HttpVersion.HTTP_1_1);
            HttpUtil.setTransferEncodingChunked(response, chunked);
            keepAlive &= chunked;
        }
        response.headers().set("Connection", keepAlive ? "keep-alive" : "close");
        enter(Phase.STREAMING);
        var unused = channel.write(response);
    }

    @Override
    public void onContent(HttpContent content) {
        if (content instanceof LastHttpContent) {
            finish(content.retain());
        } else {
            var unused = channel.writeAndFlush(content.retain());
        }
    }

    @Override
    public void onFailure(ConsulReply error) {
        if (phase == Phase.SERVING) {
            respond(error);
        } else {
            var unused = channel.close(); // the only way to show that the response is incomplete
        }
    }

    private boolean append(ByteBuf chunk) {
        int bytes = chunk.readableBytes();
        if (reservedBytes + bytes > MAX_BODY_BYTES) {
            reject(413, "Request body too large, max size: " + MAX_BODY_BYTES + " bytes");
        } else if (server.bufferedBytes + bytes > ConsulProxyServer.MAX_BUFFERED_BYTES) {
            reject(429, "The agent holds at most " + ConsulProxyServer.MAX_BUFFERED_BYTES + " bytes of requests");
        } else {
            reservedBytes += bytes;
            server.bufferedBytes += bytes;
            body.writeBytes(ByteBufUtil.getBytes(chunk));
        }
        return phase == Phase.READING;
    }

    private void reject(int status, String text) {
        keepAlive = false;
        respond(new ConsulReply(status, text));
    }

    void respond(ConsulReply reply) {
        respond(BufferedResponse.of(reply));
    }

    @Override
    public void respond(BufferedResponse buffered) {
        if (phase == Phase.CLOSING) {
            return;
        }
        FullHttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                HttpResponseStatus.valueOf(buffered.status()),
                Unpooled.wrappedBuffer(buffered.body()));
        response.headers().add(buffered.headers());
        HOP_BY_HOP_HEADERS.forEach(response.headers()::remove);
        response.headers()
                .setInt("Content-Length", response.content().readableBytes())
                .set("X-Content-Type-Options", "nosniff")
                .set("Connection", keepAlive ? "keep-alive" : "close");
        finish(response);
    }

    private void onLate(OutageTolerantRead late) {
        late.findResponseIfLate().ifPresent(response -> {
            if (exchange != null && server.lateReads.tryContinue(late, exchange)) {
                exchange = null;
                read = null;
            }
            respond(response);
        });
    }

    private void finish(HttpObject last) {
        endExchange();
        request = null;
        enter(keepAlive ? Phase.IDLE : Phase.CLOSING);
        ChannelFuture written = channel.writeAndFlush(last);
        if (phase == Phase.CLOSING) {
            written.addListener(done -> {
                var unused = !inputClosed && channel instanceof DuplexChannel socket
                        ? socket.shutdownOutput()
                        : channel.close();
            });
        }
    }

    private void endExchange() {
        if (exchange != null) {
            exchange.cancel();
        }
        if (read != null) {
            read.onEnd();
        }
        exchange = null;
        read = null;
        blockingQuery = false;
    }

    /** Changes the phase, and limits the time in those phases that wait for the caller. The upstream request limits the others. */
    private void enter(Phase next) {
        phase = next;
        if (next != Phase.READING && next != Phase.SERVING) {
            server.bufferedBytes -= reservedBytes;
            reservedBytes = 0;
            body = new ByteArrayOutputStream(0);
        }
        if (timer != null) {
            timer.cancel(false);
        }
        if (next != Phase.SERVING && next != Phase.STREAMING) {
            Runnable close = channel::close;
            timer = channel.eventLoop()
                    .schedule(
                            close,
                            next == Phase.IDLE ? IDLE_TIMEOUT_SECONDS : REQUEST_TIMEOUT_SECONDS,
                            TimeUnit.SECONDS);
        }
    }
}
