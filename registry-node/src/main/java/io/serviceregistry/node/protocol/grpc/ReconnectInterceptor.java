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
import io.serviceregistry.node.net.limits.ConnectionSlot;
import io.serviceregistry.node.net.limits.ReconnectPolicy;
import io.serviceregistry.node.net.listener.ConnectionAcceptor;
import io.serviceregistry.node.net.listener.TlsDetectionHandler;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.proto.v1.ErrorReason;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/**
 * Sends GOAWAY at the end of a call, if the {@link ReconnectPolicy} requires it. The open calls of the connection continue, and the client
 * makes its next call on a new one.
 */
public final class ReconnectInterceptor implements ServerInterceptor {

    private static final Context.Key<StreamClosing> CLOSING =
            Context.keyWithDefault("stream-closing", new StreamClosing(() -> false, () -> false));

    /**
     * The tests of whether a bidirectional stream should be closed.
     *
     * @param withoutLeader applies after a request has failed for lack of a leader
     * @param behind applies after any request
     */
    public record StreamClosing(BooleanSupplier withoutLeader, BooleanSupplier behind) {}

    private final ReconnectPolicy policy;
    private final NodeTls tls;

    ReconnectInterceptor(ReconnectPolicy policy, NodeTls tls) {
        this.policy = policy;
        this.tls = tls;
    }

    public static StreamClosing ofCurrentStream() {
        return CLOSING.get();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        ServerCall<Q, A> observed = new SimpleForwardingServerCall<>(call) {
            @Override
            public void close(Status status, Metadata trailers) {
                boolean lacksLeader = lacksLeader(status);
                if (lacksLeader || policy.shedding().sinceNanos().isPresent()) {
                    closeConnection(call, lacksLeader);
                }
                super.close(status, trailers);
            }
        };
        if (call.getMethodDescriptor().getType().clientSendsOneMessage()) {
            return next.startCall(observed, headers);
        }
        long openedNanos = policy.nowNanos();
        StreamClosing closing = new StreamClosing(
                () -> policy.closesStream(call.getAuthority()), () -> policy.shedsRenewals(openedNanos));
        return Contexts.interceptCall(Context.current().withValue(CLOSING, closing), observed, headers, next);
    }

    private static boolean lacksLeader(Status status) {
        Throwable cause = status.getCause();
        if (status.getCode() != Status.Code.UNAVAILABLE || cause == null) {
            return false;
        }
        ErrorReason reason = ApiErrors.describe(cause).reason();
        return reason == ErrorReason.ERROR_REASON_NO_LEADER || reason == ErrorReason.ERROR_REASON_NO_QUORUM;
    }

    private void closeConnection(ServerCall<?, ?> call, boolean lacksLeader) {
        Channel connection = Objects.requireNonNull(call.getAttributes().get(ClientConnectionNegotiator.CONNECTION));
        ConnectionSlot slot = ConnectionAcceptor.slotOf(connection);
        if ((lacksLeader && policy.closesConnection(call.getAuthority(), slot.openedNanos()))
                || policy.shedsConnection(call.getAuthority(), slot.openedNanos())) {
            TlsDetectionHandler.closeGracefully(connection, slot.age(), tls);
        }
    }
}
