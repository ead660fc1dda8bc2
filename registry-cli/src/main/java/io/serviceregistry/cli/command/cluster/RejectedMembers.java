package io.serviceregistry.cli.command.cluster;

import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.proto.v1.Member;
import io.serviceregistry.proto.v1.StatusResponse;
import java.util.List;
import java.util.Optional;

/** Recognizes the members that the cluster rejects because they run on the wrong data directory. */
final class RejectedMembers {
    private RejectedMembers() {}

    /** Returns the cause and the remedy. The status of a rejected member comes from the responding node, and so has no version. */
    static Optional<String> findReason(Member member) {
        return Optional.of(member)
                .filter(Member::hasStatus)
                .map(Member::getStatus)
                .filter(status -> status.getVersion().isEmpty())
                .map(StatusResponse::getNotReadyReason);
    }

    static void printReasons(CliInvocationContext session, List<Member> members) {
        members.forEach(member -> findReason(member)
                .ifPresent(reason -> session.terminal().notice(member.getNodeId() + " is rejected: " + reason)));
    }
}
