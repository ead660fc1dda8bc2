package io.serviceregistry.cli.agent.consul.upstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBufUtil;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.LastHttpContent;
import io.serviceregistry.cli.text.ConsulJson;
import io.serviceregistry.cli.time.CliClock;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Sends Consul API requests to the registry, on behalf of one Consul node. All requests go to the same registry node, so that the agent's
 * heartbeats also detect its failure for the blocking queries that wait there.
 *
 * <p>Confined to its event loop, except for {@link #call}.
 */
public final class ConsulUpstream {

    /** Maximum size of a response that is held in memory. Forwarded responses are streamed, and have no limit. */
    private static final int MAX_REPLY_BYTES = 16 << 20;

    final EventLoop loop;
    final CliClock clock;
    private final AgentIdentity identity;
    final UpstreamConnections connections;
    private final String consulNode;
    final Set<UpstreamExchange> exchanges = new HashSet<>();

    /** Set when a node fails, and cleared by the {@link UpstreamNodeFinder}. */
    final AtomicBoolean nodeFailed = new AtomicBoolean();

    /** The registry's nodes in the order in which they are tried. */
    private final Deque<UpstreamNode> nodes = new ArrayDeque<>();

    /** The blocking queries that were open when an address that may be a load balancer last failed. */
    private List<UpstreamExchange> stranded = List.of();

    private boolean mayBeBalancers;
    private String noNodesReason = "the agent has not reached the registry yet";

    public ConsulUpstream(EventLoop loop, CliClock clock, AgentIdentity identity, String consulNode) {
        this.loop = loop;
        this.clock = clock;
        this.identity = identity;
        this.connections = new UpstreamConnections(loop, identity);
        this.consulNode = consulNode;
    }

    public AgentIdentity identity() {
        return identity;
    }

    public String consulNode() {
        return consulNode;
    }

    /** Starts a request. The listener may be called before this method returns. */
    public UpstreamExchange send(UpstreamRequest request, UpstreamResponseListener listener) {
        return send(null, request, listener);
    }

    private UpstreamExchange send(
            @Nullable UpstreamNode only, UpstreamRequest request, UpstreamResponseListener listener) {
        UpstreamExchange exchange = new UpstreamExchange(this, only, request, listener);
        exchanges.add(exchange);
        exchange.attempt();
        return exchange;
    }

    /** Sends a request from any thread. The future does not fail: if no node serves the request, the reply has a status of 500 or more. */
    public CompletableFuture<ConsulReply> call(UpstreamRequest request) {
        return callAt(null, request);
    }

    /** Like {@link #call}, but if a node is given, makes one attempt there that does not affect other requests. */
    CompletableFuture<ConsulReply> callAt(@Nullable UpstreamNode only, UpstreamRequest request) {
        BufferingListener listener = new BufferingListener();
        try {
            loop.execute(() -> send(only, request, listener));
        } catch (RejectedExecutionException e) {
            listener.onFailure(new ConsulReply(500, "The agent is stopping"));
        }
        return listener.reply;
    }

    /** Replaces the known nodes from any thread. New ones are added in the given order, after those that are already known. */
    void setNodes(List<UpstreamNode> known, boolean balancers, String reasonIfEmpty) {
        loop.execute(() -> {
            nodes.retainAll(known);
            known.stream().filter(node -> !nodes.contains(node)).forEach(nodes::add);
            mayBeBalancers = balancers;
            noNodesReason = reasonIfEmpty;
        });
    }

    Optional<UpstreamNode> findNodeExcept(Set<UpstreamNode> tried) {
        return nodes.stream().filter(node -> !tried.contains(node)).findFirst();
    }

    String noNodesReason() {
        return noNodesReason;
    }

    /** Makes a node the last choice, and moves the requests that wait for it and may be repeated. */
    void onNodeFailure(UpstreamNode node) {
        connections.closeIdle(node);
        nodeFailed.set(true);
        boolean hasOthers = nodes.size() > 1 && nodes.remove(node);
        if (hasOthers) {
            nodes.addLast(node);
            List.copyOf(exchanges).forEach(exchange -> exchange.moveFrom(node));
        }
        if (mayBeBalancers || !hasOthers) {
            stranded =
                    exchanges.stream().filter(UpstreamExchange::isBlockingQuery).toList();
        }
    }

    /**
     * Repeats the blocking queries from before a failure behind a load balancer, whose older connections may still lead to the failed
     * node. The queries stay until a heartbeat succeeds, because no other node is better without a quorum.
     */
    void onHeartbeatServed() {
        List<UpstreamExchange> waiting = stranded;
        stranded = List.of();
        waiting.forEach(UpstreamExchange::reconnect);
    }

    private static final class BufferingListener implements UpstreamResponseListener {
        private final CompletableFuture<ConsulReply> reply = new CompletableFuture<>();
        private final ByteArrayOutputStream body = new ByteArrayOutputStream();
        private int status;

        @Override
        public void onHead(HttpResponse head) {
            status = head.status().code();
        }

        @Override
        public void onContent(HttpContent content) {
            if (reply.isDone() || body.size() + content.content().readableBytes() > MAX_REPLY_BYTES) {
                onFailure(new ConsulReply(500, "The response of the registry exceeds " + MAX_REPLY_BYTES + " bytes"));
                return;
            }
            body.writeBytes(ByteBufUtil.getBytes(content.content()));
            if (content instanceof LastHttpContent) {
                String text = body.toString(UTF_8);
                reply.complete(
                        ConsulJson.isTooLarge(text)
                                ? new ConsulReply(500, "The response of the registry " + ConsulJson.TOO_LARGE)
                                : new ConsulReply(status, text));
            }
        }

        @Override
        public void onFailure(ConsulReply error) {
            reply.complete(error);
        }
    }
}
