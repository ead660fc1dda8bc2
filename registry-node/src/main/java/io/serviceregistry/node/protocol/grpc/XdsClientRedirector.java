package io.serviceregistry.node.protocol.grpc;

import io.grpc.Attributes;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AsciiString;
import io.serviceregistry.node.api.error.NotFreshEnoughException;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.net.listener.ConnectionAcceptor;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.time.SystemClock;
import java.net.InetAddress;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Moves xDS clients to another node if this one cannot serve them. Thread-safe.
 *
 * <p>A gRPC client retries a failed xDS stream on the same connection, and after it loses a connection, it starts again with its first
 * address. It tries the next address only if a connection attempt fails. So this class closes the connection of a rejected stream, and then
 * fails one attempt from the same IP address. The port stays open, because other clients need it for status and stale reads.
 */
final class XdsClientRedirector implements ServerInterceptor {
    private static final String XDS_METHODS = "envoy.service.discovery.";
    private static final Attributes.Key<Runnable> REDIRECT = Attributes.Key.create("redirect");

    private final ExpectedReconnects reconnects = new ExpectedReconnects(new SystemClock());
    private final AtomicBoolean serving = new AtomicBoolean();

    /** Accepts all connections again if the node has become ready. */
    void setServing(boolean now) {
        if (!serving.getAndSet(now) && now) {
            reconnects.clear();
        }
    }

    /** Returns the negotiator that the server of this interceptor must use. */
    ProtocolNegotiator wrap(ProtocolNegotiator next) {
        return new ProtocolNegotiator() {
            @Override
            public AsciiString scheme() {
                return next.scheme();
            }

            @Override
            public ChannelHandler newHandler(GrpcHttp2ConnectionHandler http2) {
                return new ConnectionHandler(next.newHandler(http2));
            }

            @Override
            public void close() {
                next.close();
            }
        };
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!call.getMethodDescriptor().getFullMethodName().startsWith(XDS_METHODS)) {
            return next.startCall(call, headers);
        }
        ServerCall<Q, A> redirecting = new SimpleForwardingServerCall<>(call) {
            @Override
            public void close(Status status, Metadata trailers) {
                Throwable cause = status.getCause();
                if (cause != null && affectsAllCallers(ApiErrors.cause(cause))) {
                    Objects.requireNonNull(call.getAttributes().get(REDIRECT)).run();
                }
                super.close(status, trailers);
            }
        };
        return next.startCall(redirecting, headers);
    }

    /** Excludes errors that a caller can provoke, with which it could disturb others at its address. A stopping node closes its port. */
    private static boolean affectsAllCallers(Throwable error) {
        return error instanceof NotServingException notServing
                ? switch (notServing.reason()) {
                    case NOT_READY, STALE_READS_ONLY, STATE_DIVERGED -> true;
                    case CANNOT_TELL, STOPPING -> false;
                }
                : error instanceof NotFreshEnoughException;
    }

    /** Runs before the HTTP/2 handshake, after which a client would count the attempt as successful. */
    private final class ConnectionHandler extends ChannelInboundHandlerAdapter {
        private final ChannelHandler next;
        private final AtomicBoolean redirected = new AtomicBoolean();

        ConnectionHandler(ChannelHandler next) {
            this.next = next;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (!(event instanceof ProtocolNegotiationEvent negotiation)) {
                ctx.fireUserEventTriggered(event);
                return;
            }
            Channel connection = ctx.channel();
            InetAddress address = ConnectionAcceptor.slotOf(connection).address();
            if (reconnects.remove(address)) {
                var unused = ctx.close();
                return;
            }
            Attributes attributes = InternalProtocolNegotiationEvent.getAttributes(negotiation).toBuilder()
                    .set(REDIRECT, () -> redirect(connection, address))
                    .build();
            ctx.pipeline().replace(this, null, next);
            ctx.fireUserEventTriggered(InternalProtocolNegotiationEvent.withAttributes(negotiation, attributes));
        }

        private void redirect(Channel connection, InetAddress address) {
            if (!redirected.getAndSet(true)) {
                reconnects.add(address);
                // gRPC sends GOAWAY, and lets open calls finish.
                var unused = connection.close();
            }
        }
    }
}
