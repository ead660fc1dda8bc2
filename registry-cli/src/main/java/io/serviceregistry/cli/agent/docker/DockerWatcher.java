package io.serviceregistry.cli.agent.docker;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.serviceregistry.checks.HealthCheckEngine;
import io.serviceregistry.cli.definition.InstanceDefinition;
import io.serviceregistry.cli.definition.InstanceDefinitionSet;
import io.serviceregistry.client.InstanceKey;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Watches a Docker engine, and reports its labelled containers as instance definitions.
 *
 * <p>Every event triggers a full container listing, so lost events and reconnects need no special handling. The {@code die} event also
 * reveals crashes, and restarts that are too quick to appear in a listing. While Docker is unreachable, the last listing stays in effect: containers can
 * outlive the engine, and their health checks detect failures. The results that come from Docker itself end after a time.
 *
 * <p>Confined to its own event loop.
 */
public final class DockerWatcher implements AutoCloseable {
    // Path of the container listing. It has no API version, because old and new engines accept no common one, and all
    // versions have the fields used here. It has no label filter, because an unlabelled container may own the network
    // of a labelled one.
    private static final String LIST = "/containers/json";
    private static final String EVENTS = "/events?filters="
            + URLEncoder.encode(
                    "{\"event\":[\"start\",\"kill\",\"oom\",\"die\",\"pause\",\"unpause\",\"connect\",\"disconnect\",\"health_status\"]}",
                    UTF_8);
    private static final long TICK_MILLIS = 250;
    private static final int RETRY_TICKS = 4;
    private static final int REFRESH_TICKS = 120;
    private static final int LISTS_PER_EVENT = 2; // the first listing may not reflect the event yet
    private static final int READ_TIMEOUT_SECONDS = 30;
    private static final int MAX_LIST_BYTES = 32 << 20; // about 3 KB per container
    private static final int MAX_EVENT_BYTES = 1 << 20; // an event includes all labels of its container

    /** Covers a real list of the maximum size, unless the heap is too small. A tree can be thirty times as large as its text. */
    private static final long MAX_TOKENS =
            Math.min(3_000_000, Runtime.getRuntime().maxMemory() / 64);

    private static final ObjectMapper JSON = new ObjectMapper(JsonFactory.builder()
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxTokenCount(MAX_TOKENS).build())
            .build());

    /** Receives the crashes of containers. Must not block. */
    public interface CrashListener {
        /** Called before the definitions change. The incarnation may belong to a container without a definition. */
        void crashed(long incarnation, String reason);
    }

    private final Path socket;
    private final String namespace;
    private final long maxListingAgeTicks;
    private final Consumer<InstanceDefinitionSet> listener;
    private final CrashListener crashListener;
    private final ContainerCrashDetector crashes = new ContainerCrashDetector();
    private final EventLoopGroup eventLoop = new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("agent-docker", true), NioIoHandler.newFactory());
    private final ContainerRestartTracker incarnations = new ContainerRestartTracker();
    private Map<InstanceKey, InstanceDefinition> known = Map.of();
    private @Nullable Channel events;
    private @Nullable Channel listing;
    private int listsDue;
    private long ticks;
    private long listedAtTick;

    /** Starts watching the Docker engine at {@code socket}. The listener must not block. */
    public DockerWatcher(
            Path socket, String namespace, Consumer<InstanceDefinitionSet> listener, CrashListener crashListener) {
        this(socket, namespace, HealthCheckEngine.MAX_RESULT_AGE, listener, crashListener);
    }

    DockerWatcher(
            Path socket,
            String namespace,
            Duration maxListingAge,
            Consumer<InstanceDefinitionSet> listener,
            CrashListener crashListener) {
        this.socket = socket;
        this.namespace = namespace;
        this.maxListingAgeTicks = maxListingAge.toMillis() / TICK_MILLIS;
        this.listener = listener;
        this.crashListener = crashListener;
        var unused = eventLoop.scheduleWithFixedDelay(this::tick, 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        var unused = eventLoop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    private void tick() {
        if (ticks % RETRY_TICKS == 0 && (events == null || !events.isOpen())) {
            events = get(EVENTS, new EventHandler());
        }
        if (++ticks % REFRESH_TICKS == 0) {
            listsDue = Math.max(listsDue, 1);
        }
        if (listsDue > 0 && (listing == null || !listing.isOpen())) {
            listsDue--;
            listing = get(
                    LIST,
                    new ReadTimeoutHandler(READ_TIMEOUT_SECONDS),
                    new HttpObjectAggregator(MAX_LIST_BYTES),
                    new ListHandler());
        }
    }

    /** Sends a GET request to Docker on a new connection. Returns null if connecting fails immediately, as when no socket is available. */
    private @Nullable Channel get(String uri, ChannelHandler... readers) {
        ChannelFuture connecting = new Bootstrap()
                .group(eventLoop)
                .channel(NioDomainSocketChannel.class)
                .handler(new HttpClientCodec())
                .connect(UnixDomainSocketAddress.of(socket));
        var unused = connecting.addListener(done -> {
            if (!done.isSuccess()) {
                onFailure(done.cause());
                return;
            }
            FullHttpRequest request = new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, uri);
            request.headers().set("Host", "docker");
            var unusedWrite = connecting.channel().pipeline().addLast(readers).writeAndFlush(request);
        });
        return connecting.cause() == null ? connecting.channel() : null;
    }

    private void onFailure(Throwable cause) {
        String why =
                Objects.requireNonNullElse(cause.getMessage(), cause.getClass().getSimpleName());
        if (ticks - listedAtTick >= maxListingAgeTicks) {
            known = InstanceDefinitionSet.of(
                            known.values().stream()
                                    .map(ContainerLabelReader::withoutEngine)
                                    .toList(),
                            List.of())
                    .instances();
        }
        listener.accept(new InstanceDefinitionSet(known, List.of("Docker at " + socket + ": " + why + "; retrying")));
    }

    private void onCrash(long incarnation, String reason) {
        known = new HashMap<>(known);
        known.values().removeIf(container -> container.incarnation() == incarnation);
        crashListener.crashed(incarnation, reason);
    }

    /** Handles Docker's event stream. The response headers count as an event, so that a listing covers any earlier changes. */
    private final class EventHandler extends SimpleChannelInboundHandler<HttpObject> {
        private final ByteArrayOutputStream line = new ByteArrayOutputStream();

        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
            listsDue = LISTS_PER_EVENT;
            if (part instanceof HttpContent chunk) {
                for (byte next : ByteBufUtil.getBytes(chunk.content())) {
                    if (next == '\n') {
                        onEvent(line.toByteArray());
                        line.reset();
                    } else if (line.size() < MAX_EVENT_BYTES) {
                        line.write(next);
                    }
                }
            }
            if (part instanceof LastHttpContent || part.decoderResult().isFailure()) {
                var unused = context.close();
            }
        }

        private void onEvent(byte[] json) {
            try {
                JsonNode event = JSON.readTree(json);
                Optional<String> crash = crashes.onEvent(event, ticks * TICK_MILLIS);
                if (event.path("Action").asText().equals("die")) {
                    incarnations
                            .onDeath(event.at("/Actor/ID").asText())
                            .ifPresent(incarnation -> crash.ifPresent(reason -> onCrash(incarnation, reason)));
                }
            } catch (IOException ignored) {
                // A listing follows even if the event is malformed.
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var unused = context.close();
        }
    }

    private final class ListHandler extends SimpleChannelInboundHandler<FullHttpResponse> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response) throws IOException {
            JsonNode containers = response.status().equals(HttpResponseStatus.OK)
                    ? JSON.readTree(response.content().toString(UTF_8))
                    : JSON.missingNode();
            if (!containers.isArray()) {
                throw new IOException("returned " + response.status() + " without a list of containers");
            }
            for (JsonNode container : containers) {
                // Registering it again would end with a planned stop, which would hide the crash.
                if (container instanceof ObjectNode listed
                        && crashes.hasCrashed(listed.path("Id").asText(), ticks * TICK_MILLIS)) {
                    listed.put("State", "exited");
                }
            }
            incarnations.update(containers);
            InstanceDefinitionSet definitions =
                    ContainerLabelReader.read(containers, namespace, incarnations::incarnationOf);
            known = definitions.instances();
            listedAtTick = ticks;
            listener.accept(definitions);
            var unused = context.close();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var unused = context.close();
            listsDue = 1;
            onFailure(cause);
        }
    }
}
