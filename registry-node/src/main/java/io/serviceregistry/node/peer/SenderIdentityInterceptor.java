package io.serviceregistry.node.peer;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.serviceregistry.node.config.cluster.ReplicaId;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.proto.peer.v1.ExchangeRequest;
import io.serviceregistry.proto.peer.v1.FollowRequest;
import io.serviceregistry.proto.peer.v1.IntroduceRequest;
import io.serviceregistry.proto.peer.v1.LocalConsumersRequest;
import io.serviceregistry.proto.peer.v1.Origin;
import io.serviceregistry.proto.peer.v1.PeerStatusRequest;
import io.serviceregistry.proto.peer.v1.RelayConsumersRequest;
import io.serviceregistry.proto.peer.v1.ReplaceRequest;
import io.serviceregistry.proto.peer.v1.ReplicaReportRequest;
import io.serviceregistry.proto.peer.v1.SubmitConsumersRequest;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a peer request whose {@link Origin} does not name the node in the connection's TLS certificate, or has an identity that conflicts
 * with this node's.
 */
record SenderIdentityInterceptor(NodeTls tls, OriginSource self, Consumer<String> onAccepted)
        implements ServerInterceptor {
    private static final Set<Class<?>> REQUESTS_OF_REPLICAS = Set.of(
            ExchangeRequest.class,
            PeerStatusRequest.class,
            LocalConsumersRequest.class,
            ReplicaReportRequest.class,
            FollowRequest.class,
            SubmitConsumersRequest.class,
            RelayConsumersRequest.class);

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {

        SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            private Optional<Status> rejection = Optional.empty();

            @Override
            public void onMessage(Q request) {
                if (rejection.isEmpty()) {
                    rejection = findRejection(session, (Message) request);
                    if (rejection.isEmpty()) {
                        onAccepted.accept(originOf((Message) request).getNodeId());
                        super.onMessage(request);
                    } else {
                        call.close(rejection.get(), new Metadata());
                        super.onCancel(); // stops a stream from responding to its earlier requests
                    }
                }
            }

            @Override
            public void onHalfClose() {
                if (rejection.isEmpty()) {
                    super.onHalfClose();
                }
            }
        };
    }

    private Optional<Status> findRejection(@Nullable SSLSession session, Message request) {
        Origin origin = originOf(request);
        Optional<String> forgery =
                tls.mode().acceptsTls() ? tls.findSenderMismatch(session, origin.getNodeId()) : Optional.empty();
        if (forgery.isPresent() || !origin.getClusterId().equals(self.clusterId())) {
            return forgery.map(Status.PERMISSION_DENIED::withDescription); // the services reject another cluster id
        }
        if (ReplicaId.matches(origin.getNodeId()) && !REQUESTS_OF_REPLICAS.contains(request.getClass())) {
            return Optional.of(Status.PERMISSION_DENIED.withDescription("only a voter may send this request"));
        }
        // Any node may request an identity, which is how it finds out about a conflict. The leader queries a node
        // before it replaces it.
        boolean isExempt = request instanceof IntroduceRequest
                || request instanceof ReplaceRequest
                || request instanceof ReplicaReportRequest;
        return self.identity()
                .findRejection(origin.getNodeId(), origin.getIdentity())
                .filter(reason -> !isExempt)
                .map(Status.FAILED_PRECONDITION::withDescription);
    }

    private static Origin originOf(Message request) {
        if (request instanceof ExchangeRequest frequent) {
            return frequent.getOrigin();
        }
        FieldDescriptor field = request.getDescriptorForType().findFieldByName("origin");
        return field != null && request.getField(field) instanceof Origin origin ? origin : Origin.getDefaultInstance();
    }
}
