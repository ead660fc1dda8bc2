package io.serviceregistry.node.peer;

import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.serviceregistry.node.net.tls.NodeTls;

/**
 * Rejects a call that is addressed to another node, for example after nodes have restarted at each other's addresses. Without TLS, nothing
 * else identifies the responding node, and its term would count towards the majority of a linearizable read in place of another node's.
 * Calls from older versions have no recipient header, and are accepted.
 */
record RecipientCheckInterceptor(String nodeId) implements ServerInterceptor {
    private static final Metadata.Key<String> RECIPIENT =
            Metadata.Key.of("registry-recipient", Metadata.ASCII_STRING_MARSHALLER);

    /** Returns an interceptor that adds the recipient's node id, or {@link NodeTls#ANY_NODE}, to every call of a channel. */
    static ClientInterceptor addressedTo(String nodeId) {
        Metadata headers = new Metadata();
        headers.put(RECIPIENT, nodeId);
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String recipient = headers.get(RECIPIENT);
        if (recipient == null || recipient.equals(nodeId) || recipient.equals(NodeTls.ANY_NODE)) {
            return next.startCall(call, headers);
        }
        call.close(
                Status.FAILED_PRECONDITION.withDescription("this is " + nodeId + ", the call is for " + recipient),
                new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
