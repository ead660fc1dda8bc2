package io.serviceregistry.cli.agent.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpChunkedInput;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.stream.ChunkedStream;
import io.netty.handler.stream.ChunkedWriteHandler;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.serviceregistry.cli.agent.Agent;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.client.RegistryClient;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP server of the agent's API. Uses Netty, which the client library already depends on, so a long poll holds no thread and is
 * cancelled when its connection closes.
 */
public final class AgentApiServer implements AutoCloseable {
    private static final int CHUNK_BYTES = 16 << 10;
    private static final byte[] NO_INSTANCES = {};
    private static final long IDLE_TIMEOUT_SECONDS =
            AgentApiRoutes.MAX_WAIT.plusMinutes(1).toSeconds();

    private final AgentListener listener;
    private final BrowserRequestGuard guard;
    private final AgentApiRoutes routes;
    private final Consumer<String> warnings;

    /** Connections whose response is not fully written, oldest first, each with the shared encoded instances that it retains. */
    private final Map<Channel, byte[]> unread = new LinkedHashMap<>();

    /** Creates the server. If {@code token} is not null, requests must present it as a bearer token. */
    public AgentApiServer(
            Agent agent,
            RegistryClient client,
            String defaultNamespace,
            AgentListenAddresses addresses,
            @Nullable String token,
            Consumer<String> warnings) {
        this.warnings = warnings;
        listener = new AgentListener("API", "agent-api", addresses, warnings);
        guard = new BrowserRequestGuard(addresses, token);
        routes = new AgentApiRoutes(agent, new ServiceViewCache(client, listener.loop()), defaultNamespace);
    }

    /** Binds to the given port, or to a free port if it is 0, and returns the URLs for the log. */
    public String listen(int port) {
        try {
            return listener.listen(port, this::setUp);
        } catch (IOException e) {
            throw new CliException(CliExitCode.FAILED, "PORT_BUSY", "--api-port " + port + ": " + e.getMessage());
        }
    }

    @Override
    public void close() {
        listener.close();
    }

    private void setUp(Channel channel) {
        channel.pipeline()
                .addLast(
                        new ReadTimeoutHandler(IDLE_TIMEOUT_SECONDS, TimeUnit.SECONDS),
                        new HttpServerCodec(),
                        new LimitedRequestAggregator(),
                        new ChunkedWriteHandler(),
                        new Connection());
    }

    private final class Connection extends SimpleChannelInboundHandler<FullHttpRequest> {
        private Future<?> inFlight = CompletableFuture.completedFuture(null);

        @Override
        public void channelActive(ChannelHandlerContext context) {
            if (listener.hasTooManyConnections()) {
                send(
                        context,
                        AgentResponse.error(
                                503,
                                "TOO_MANY_CONNECTIONS",
                                "the agent accepts at most " + AgentListener.MAX_CONNECTIONS + " connections"),
                        false);
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            inFlight.cancel(false);
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
            if (!inFlight.isDone() || unread.containsKey(context.channel())) {
                var unused = context.close(); // no pipelining: responses would pile up or be reordered
                return;
            }
            if (request.decoderResult().isFailure() || !ByteBufUtil.isText(request.content(), UTF_8)) {
                send(context, LimitedRequestAggregator.decodeError(request), false);
                return;
            }
            boolean keepAlive = HttpUtil.isKeepAlive(request);
            CompletableFuture<AgentResponse> answer = guard.findRejection(request.headers())
                    .map(AgentResponse::asFuture)
                    .orElseGet(() -> routes.handle(
                            request.method().name(),
                            request.uri(),
                            request.content().toString(UTF_8)));
            inFlight = answer;
            var unused = answer.thenAccept(given -> send(context, given, keepAlive))
                    .exceptionally(failure -> {
                        if (!answer.isCancelled()) {
                            exceptionCaught(context, failure);
                        }
                        return null;
                    });
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            listener.closeAfterError(context.channel(), cause);
        }
    }

    private void send(ChannelHandlerContext context, AgentResponse answer, boolean keepAlive) {
        FullHttpResponse response = answer.toHttpResponse(keepAlive);
        unread.put(context.channel(), Objects.requireNonNullElse(answer.instances(), NO_INSTANCES));
        var unused = context.write(
                new DefaultHttpResponse(response.protocolVersion(), response.status(), response.headers()));
        // Write in chunks, because Netty copies each written buffer to direct memory, once per connection.
        var unusedToo = context.writeAndFlush(new HttpChunkedInput(
                        new ChunkedStream(new ByteBufInputStream(response.content()), CHUNK_BYTES)))
                .addListener(written -> {
                    unread.remove(context.channel());
                    if (!written.isSuccess()) {
                        context.pipeline().fireExceptionCaught(written.cause());
                    } else if (!keepAlive) {
                        var closing = context.close();
                    }
                });
        disconnectSlowReaders();
    }

    /** Closes the oldest slow connections while unread responses, which retain old snapshots, exceed a quarter of the heap. */
    private void disconnectSlowReaders() {
        while (unread.size() > 1
                && unread.values().stream()
                                .distinct()
                                .mapToLong(shared -> shared.length)
                                .sum()
                        > Runtime.getRuntime().maxMemory() / 4) {
            Channel slowest = unread.keySet().iterator().next();
            unread.remove(slowest);
            warnings.accept("Disconnected " + slowest.remoteAddress()
                    + " from the API: unread responses fill a quarter of the heap");
            var unused = slowest.close();
        }
    }
}
