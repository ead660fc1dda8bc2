package io.serviceregistry.cli.agent.consul.upstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.PrematureChannelClosureException;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.concurrent.Future;
import io.serviceregistry.internal.consul.ConsulHeaders;
import io.serviceregistry.internal.consul.ConsulTokens;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One request to the registry, with its attempts at different nodes. A request that was not sent can always go to the next node; one that
 * was sent only if it is {@linkplain UpstreamRequest#isRepeatable repeatable}, or if the node {@linkplain ConsulHeaders#NOT_SERVING was not
 * serving}. Confined to the event loop.
 */
public final class UpstreamExchange {
    /** How long a request waits while no node can serve it, like Consul's {@code rpc_hold_timeout}. */
    private static final long HOLD_MILLIS = 7_000;

    private static final long PAUSE_MILLIS = 250;
    /** How long the body of a response may stall. */
    private static final long BODY_TIMEOUT_MILLIS = 60_000;
    /** A node adds up to 1/16 of the wait time to a blocking query. */
    private static final int JITTER_DIVISOR = 16;

    private static final int MAX_ERROR_CHARS = 4_096;
    /** The errors of a node that is starting, stopping or waiting for an election. */
    private static final Pattern TRANSIENT_ERROR =
            Pattern.compile("(?i)leader|majority|cluster|stopping|shutting down");

    private final ConsulUpstream upstream;
    /** The node of a probe, which makes only one attempt. */
    private final @Nullable UpstreamNode only;

    private final UpstreamRequest request;
    private final UpstreamResponseListener listener;
    private final long startNanos;
    private final long waitMillis;
    private final Set<UpstreamNode> tried = new HashSet<>();

    private @Nullable Attempt current;
    private @Nullable Future<?> timer;
    /** The last error that a node returned, which says more than a failed connection to another node. */
    private @Nullable ConsulReply nodeError;

    private String connectionError = "";
    private long holdFromMillis;
    private boolean repeated;

    UpstreamExchange(
            ConsulUpstream upstream,
            @Nullable UpstreamNode only,
            UpstreamRequest request,
            UpstreamResponseListener listener) {
        this.upstream = upstream;
        this.only = only;
        this.request = request;
        this.listener = listener;
        this.startNanos = upstream.clock.monotonicNanos();
        this.waitMillis = request.waitMillis();
    }

    /** Stops the request without notifying the listener. */
    public void cancel() {
        upstream.exchanges.remove(this);
        endAttempt();
    }

    /** Pauses or resumes reading the response, so that a slow caller does not make the agent buffer it. */
    public void setReading(boolean reading) {
        if (current != null && current.channel != null) {
            current.channel.config().setAutoRead(reading);
        }
    }

    void attempt() {
        long leftMillis = withJitter(waitMillis) + request.timeout().toMillis() - elapsedMillis();
        UpstreamNode node = only == null ? upstream.findNodeExcept(tried).orElse(null) : tried.isEmpty() ? only : null;
        if (node != null && leftMillis > 0) {
            tried.add(node);
            Attempt attempt = new Attempt(node);
            current = attempt;
            attempt.start(leftMillis);
        } else if (only == null
                && leftMillis > 0
                && elapsedMillis() - holdFromMillis < HOLD_MILLIS
                && maySucceedLater()) {
            tried.clear();
            schedule(PAUSE_MILLIS, this::attempt);
        } else if (nodeError != null) {
            fail(nodeError);
        } else {
            fail(new ConsulReply(
                    500,
                    "No known Consul servers: "
                            + (connectionError.isEmpty() ? upstream.noNodesReason() : connectionError)));
        }
    }

    boolean isBlockingQuery() {
        return waitMillis > 0;
    }

    /** Repeats a waiting query on a new connection, at the node that is now the first choice. */
    void reconnect() {
        if (current != null && !current.relaying) {
            repeated |= current.sent;
            endAttempt();
            tried.clear();
            nodeError = null;
            holdFromMillis = elapsedMillis();
            attempt();
        }
    }

    void moveFrom(UpstreamNode node) {
        Attempt attempt = current;
        if (attempt != null
                && only == null
                && attempt.node.equals(node)
                && !attempt.relaying
                && (!attempt.sent || request.isRepeatable())) {
            attempt.abort("the node stopped responding", false);
        }
    }

    /** Returns false if the nodes failed the request itself. Consul's API also uses 500 for errors such as an unknown datacenter. */
    private boolean maySucceedLater() {
        return nodeError == null || TRANSIENT_ERROR.matcher(nodeError.body()).find();
    }

    private void fail(ConsulReply error) {
        cancel();
        listener.onFailure(error);
    }

    private void endAttempt() {
        Attempt attempt = current;
        current = null;
        if (timer != null) {
            timer.cancel(false);
        }
        if (attempt != null && attempt.channel != null) {
            var unused = attempt.channel.close();
        }
    }

    private void schedule(long millis, Runnable task) {
        if (timer != null) {
            timer.cancel(false);
        }
        timer = upstream.loop.schedule(task, millis, TimeUnit.MILLISECONDS);
    }

    private long elapsedMillis() {
        return TimeUnit.NANOSECONDS.toMillis(upstream.clock.monotonicNanos() - startNanos);
    }

    private static long withJitter(long millis) {
        return millis + millis / JITTER_DIVISOR;
    }

    /** The request at one node. It ignores all events once it is no longer the current attempt. */
    private final class Attempt extends SimpleChannelInboundHandler<HttpObject> {
        private final UpstreamNode node;
        private final long beginMillis = elapsedMillis();
        private final StringBuilder errorText = new StringBuilder();
        private @Nullable Channel channel;
        private boolean sent;
        private boolean relaying;
        private boolean reusable;
        private boolean notServing;
        private int status;

        Attempt(UpstreamNode node) {
            this.node = node;
        }

        void start(long leftMillis) {
            boolean ofAgent = request.credential().ofAgent();
            // Netty throws if a header value starts with a space.
            String token = upstream.identity().tokenOf(request.credential()).strip();
            if (!token.matches("[ -~]*")) {
                fail(new ConsulReply(400, "Invalid token (expected: ASCII without control characters)"));
                return;
            }
            // Consul's own tokens pass, because a cluster without TLS forwards them to the bridged Consul.
            if ((ofAgent ? !token.isEmpty() : ConsulTokens.isRegistryCredential(token))
                    && upstream.identity().findTls(ofAgent).isEmpty()
                    && !node.address().getAddress().isLoopbackAddress()) {
                fail(new ConsulReply(
                        500, "A registry token or a JWT requires TLS, except to localhost: nothing was sent"));
                return;
            }
            long attemptMillis = request.attemptMillis(leftMillis);
            schedule(Math.min(leftMillis, attemptMillis), () -> abort("no connection in time", true));
            Future<Channel> connecting = upstream.connections.acquire(node, ofAgent);
            connecting.addListener(done -> {
                if (!done.isSuccess()) {
                    abort(String.valueOf(done.cause().getMessage()), true);
                } else if (equals(current)) {
                    long waitLeft = waitMillis == 0 ? 0 : Math.max(1, waitMillis - elapsedMillis());
                    schedule(
                            Math.min(leftMillis, withJitter(waitLeft) + attemptMillis),
                            () -> abort("no response in time", false));
                    write(
                            connecting.getNow(),
                            repeated && waitMillis > 0 ? request.targetWithWait(waitLeft) : request.target(),
                            token);
                } else {
                    upstream.connections.release(node, ofAgent, connecting.getNow());
                }
            });
        }

        private void write(Channel connection, String target, String token) {
            FullHttpRequest message = new DefaultFullHttpRequest(
                    HttpVersion.HTTP_1_1, request.method(), target, Unpooled.wrappedBuffer(request.body()));
            message.headers()
                    .add(request.headers())
                    .set("Host", node.toString())
                    .set("Via", ConsulHeaders.AGENT_VIA)
                    .set("X-Registry-Node", upstream.consulNode())
                    .setInt("Content-Length", request.body().length);
            if (!token.isEmpty()) {
                message.headers().set("X-Consul-Token", token);
            }
            channel = connection;
            sent = true;
            connection.pipeline().addBefore(connection.pipeline().lastContext().name(), null, this);
            connection.writeAndFlush(message).addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
            if (!equals(current)) {
                return;
            }
            if (message.decoderResult().isFailure()) {
                abort("the response is incomplete or not HTTP", false);
            } else if (message instanceof HttpResponse head) {
                status = head.status().code();
                reusable = HttpUtil.isKeepAlive(head);
                notServing = head.headers().contains(ConsulHeaders.NOT_SERVING);
                relaying = !request.isFailure(status);
                if (relaying) {
                    listener.onHead(head);
                    if (request.isHeartbeat()) {
                        upstream.onHeartbeatServed();
                    }
                }
            } else if (relaying) {
                relay(context, (HttpContent) message);
            } else {
                readError((HttpContent) message);
            }
        }

        private void relay(ChannelHandlerContext context, HttpContent content) {
            if (content instanceof LastHttpContent) {
                if (reusable) {
                    setReading(true);
                    channel = null;
                    context.pipeline().remove(this);
                    upstream.connections.release(node, request.credential().ofAgent(), context.channel());
                }
                cancel();
            } else {
                schedule(BODY_TIMEOUT_MILLIS, () -> abort("the response stalled", false));
            }
            listener.onContent(content);
        }

        private void readError(HttpContent content) {
            errorText.append(content.content().toString(UTF_8));
            if (content instanceof LastHttpContent || errorText.length() > MAX_ERROR_CHARS) {
                ConsulReply error = new ConsulReply(status, errorText.toString());
                nodeError = error;
                if (request.isRepeatable() || notServing) {
                    next(false);
                } else {
                    fail(error);
                }
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            abort("the connection was closed", false);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            abort(
                    cause instanceof PrematureChannelClosureException
                            ? "the connection was closed"
                            : String.valueOf(cause.getMessage()),
                    false);
        }

        void abort(String reason, boolean unreachable) {
            if (!equals(current)) {
                return;
            }
            connectionError = node + ": " + reason;
            if (relaying) {
                fail(new ConsulReply(500, "The response broke off: " + connectionError));
            } else if (sent && !request.isRepeatable()) {
                fail(new ConsulReply(500, "The write may or may not have been applied: " + connectionError));
            } else {
                next(unreachable);
            }
        }

        /** Continues at another node. Only a failed connection or heartbeat counts against this node: a caller can provoke the rest. */
        private void next(boolean unreachable) {
            endAttempt();
            repeated |= sent;
            if (sent && waitMillis > 0 && elapsedMillis() - beginMillis > PAUSE_MILLIS && errorText.isEmpty()) {
                // The query was waiting normally, so earlier failures say nothing about the nodes now.
                tried.retainAll(Set.of(node));
                nodeError = null;
                holdFromMillis = elapsedMillis();
            }
            if (only == null && (unreachable || request.isHeartbeat())) {
                upstream.onNodeFailure(node);
            }
            if (upstream.exchanges.contains(UpstreamExchange.this)) {
                attempt();
            }
        }
    }
}
