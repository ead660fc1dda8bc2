package io.serviceregistry.cli.compose;

import io.serviceregistry.internal.ReplicaIdSyntax;

/**
 * A registry node that runs in a Docker Compose container.
 *
 * @param id the node id, as it appears in a status
 * @param service the name of the Compose service
 * @param container the id of the current container, which changes if the container is recreated
 */
public record ComposeNode(String id, String service, String container) {
    /** Returns true for a read replica of the registry. This is unrelated to the replicas of a Compose service. */
    public boolean isReadReplica() {
        return id.startsWith(ReplicaIdSyntax.PREFIX);
    }
}
