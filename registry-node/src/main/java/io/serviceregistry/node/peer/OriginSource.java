package io.serviceregistry.node.peer;

import io.serviceregistry.node.identity.IdentityCheck;
import io.serviceregistry.proto.peer.v1.Origin;

/** Creates the {@link Origin} of this node's messages to other nodes. Thread-safe. */
public record OriginSource(String clusterId, String nodeId, IdentityCheck identity) {
    /** Returns the source for a caller that is not a member. */
    public static OriginSource unidentified(String clusterId, String nodeId) {
        return new OriginSource(clusterId, nodeId, IdentityCheck.NONE);
    }

    Origin to(String recipient) {
        return Origin.newBuilder()
                .setClusterId(clusterId)
                .setNodeId(nodeId)
                .setIdentity(identity.headerFor(recipient))
                .build();
    }

    /** Throws {@link IllegalStateException} if a response comes from a node that this node rejects. */
    void requireAccepted(String sender, String header) {
        identity.findRejection(sender, header).ifPresent(reason -> {
            throw new IllegalStateException(reason);
        });
    }
}
