package io.serviceregistry.cli.cluster;

import io.serviceregistry.client.Member;
import io.serviceregistry.client.NodeDetails;
import io.serviceregistry.client.NodeStatus;
import java.util.List;
import java.util.Optional;

/** Fetches the status of one specific node, without failing over to another. Implementations must be thread-safe. */
public interface NodeStatusSource {
    /**
     * Returns the status of a member, or empty if it does not respond in time.
     *
     * @throws io.serviceregistry.client.AccessRefusedException if the node denies access
     */
    Optional<Response> fetch(MemberDescriptor member);

    /** @param stalledMembers the members that acknowledge no log entries, which only a leader reports */
    record Response(NodeStatus status, List<String> stalledMembers, ReplicaSetReport replicas) {
        public static Response of(NodeStatus status, NodeDetails<?> details) {
            return new Response(status, details.stalledMembers(), ReplicaSetReport.of(details));
        }

        /** Returns the status in an entry of the member list, or empty if the member did not respond. */
        public static Optional<Response> ofListed(NodeDetails<Member> member) {
            return Optional.ofNullable(member.value().status()).map(status -> of(status, member));
        }
    }
}
