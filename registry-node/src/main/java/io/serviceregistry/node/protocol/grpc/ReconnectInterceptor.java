package io.serviceregistry.node.protocol.grpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.netty.channel.Channel;
import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.net.limits.ConnectionSlot;
import io.serviceregistry.node.net.limits.ReconnectPolicy;
import io.serviceregistry.node.net.limits.ReconnectPolicy.Action;
import io.serviceregistry.node.net.limits.ReconnectPolicy.Event;
import io.serviceregistry.node.net.limits.ReconnectSignal;
import io.serviceregistry.node.net.listener.ConnectionAcceptor;
import io.serviceregistry.node.net.listener.TlsDetectionHandler;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.protocol.common.ApiErrors;
import java.util.Objects;
import java.util.function.Function;

/**
 * Carries out the decisions of the {@link ReconnectPolicy} for gRPC. It closes a connection with GOAWAY: the open calls continue, and the
 * client makes its next call on a new one. Must run before {@link CallerContext}.
 */
public final class ReconnectInterceptor implements ServerInterceptor {

    private static final Context.Key<ReconnectSignal> SIGNAL =
            Context.keyWithDefault("reconnect-signal", ReconnectSignal.NEVER);
    private static final Context.Key<Function<Event, Action>> STREAM_POLICY =
            Context.keyWithDefault("stream-policy", event -> Action.KEEP);

    private final ReconnectPolicy policy;
    private final NodeTls tls;

    ReconnectInterceptor(ReconnectPolicy policy, NodeTls tls) {
        this.policy = policy;
        this.tls = tls;
    }

    /** Returns the policy for the events on the current bidirectional stream. */
    public static Function<Event, Action> ofCurrentStream() {
        return STREAM_POLICY.get();
    }

    static ReconnectSignal currentSignal() {
        return SIGNAL.get();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Channel connection = Objects.requireNonNull(call.getAttributes().get(ClientConnectionNegotiator.CONNECTION));
        ConnectionSlot slot = ConnectionAcceptor.slotOf(connection);
        String authority = call.getAuthority();
        Runnable goAway = () -> TlsDetectionHandler.closeGracefully(connection, slot.age(), tls);
        ServerCall<Q, A> observed = new SimpleForwardingServerCall<>(call) {
            @Override
            public void close(Status status, Metadata trailers) {
                Event event = lacksLeader(status) ? Event.FAILED_REQUEST : Event.REQUEST;
                if (policy.decide(event, authority, slot.openedNanos()) != Action.KEEP) {
                    goAway.run();
                }
                super.close(status, trailers);
            }
        };
        Context context = Context.current().withValue(SIGNAL, slot.track(authority, connection.eventLoop(), goAway));
        if (!call.getMethodDescriptor().getType().clientSendsOneMessage()) {
            long openedNanos = policy.nowNanos();
            context = context.withValue(STREAM_POLICY, event -> policy.decide(event, authority, openedNanos));
        }
        return Contexts.interceptCall(context, observed, headers, next);
    }

    private static boolean lacksLeader(Status status) {
        Throwable cause = status.getCause();
        if (status.getCode() != Status.Code.UNAVAILABLE || cause == null) {
            return false;
        }
        ErrorCode reason = ApiErrors.describe(cause).code();
        return reason == ErrorCode.NO_LEADER || reason == ErrorCode.NO_QUORUM;
    }
}
