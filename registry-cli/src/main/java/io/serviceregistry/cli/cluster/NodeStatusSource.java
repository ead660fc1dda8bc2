package io.serviceregistry.cli.cluster;

import io.serviceregistry.proto.v1.StatusResponse;
import java.util.Optional;

/** Fetches the status of one specific node, without failing over to another. Implementations must be thread-safe. */
public interface NodeStatusSource {
    /**
     * Returns the status of a member, or empty if it does not respond in time.
     *
     * @throws io.serviceregistry.client.AccessRefusedException if the node denies access
     */
    Optional<StatusResponse> fetch(MemberDescriptor member);
}
