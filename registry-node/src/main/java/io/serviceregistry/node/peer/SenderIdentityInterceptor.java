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
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.proto.peer.v1.Origin;
import java.util.Optional;
import javax.net.ssl.SSLSession;

/** Rejects a peer request whose {@link Origin} is missing, or names a node other than the one in the connection's TLS certificate. */
record SenderIdentityInterceptor(NodeTls tls) implements ServerInterceptor {

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!tls.mode().acceptsTls()) {
            return next.startCall(call, headers);
        }
        SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            private Optional<String> forgery = Optional.empty();

            @Override
            public void onMessage(Q request) {
                if (forgery.isEmpty()) {
                    forgery = tls.findSenderMismatch(session, sender((Message) request));
                    if (forgery.isEmpty()) {
                        super.onMessage(request);
                    } else {
                        call.close(Status.PERMISSION_DENIED.withDescription(forgery.get()), new Metadata());
                        super.onCancel(); // stops a stream from responding to its earlier requests
                    }
                }
            }

            @Override
            public void onHalfClose() {
                if (forgery.isEmpty()) {
                    super.onHalfClose();
                }
            }
        };
    }

    private static String sender(Message request) {
        FieldDescriptor field = request.getDescriptorForType().findFieldByName("origin");
        return field != null && request.getField(field) instanceof Origin origin ? origin.getNodeId() : "";
    }
}
