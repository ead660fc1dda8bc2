package io.serviceregistry.cli.command.cluster;

import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.client.Member;
import io.serviceregistry.client.NodeStatus;
import java.util.List;
import java.util.Optional;

/** Recognizes the members that the cluster rejects because they run on the wrong data directory. */
final class RejectedMembers {
    private RejectedMembers() {}

    /** Returns the cause and the remedy. The status of a rejected member comes from the responding node, and so has no version. */
    static Optional<String> findReason(Member member) {
        return Optional.ofNullable(member.status())
                .filter(status -> status.version().isEmpty())
                .map(NodeStatus::notReadyReason);
    }

    static void printReasons(CliInvocationContext session, List<Member> members) {
        members.forEach(member -> findReason(member)
                .ifPresent(reason -> session.terminal().notice(member.nodeId() + " is rejected: " + reason)));
    }
}
