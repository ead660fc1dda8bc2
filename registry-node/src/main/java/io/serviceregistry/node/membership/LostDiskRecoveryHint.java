package io.serviceregistry.node.membership;

import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** Suggests the command that an operator must run for a node that is waiting with an empty data directory. Has no side effects. */
public final class LostDiskRecoveryHint {
    private static final String SALVAGE = "do not delete the remaining data directories; run registry-node --config"
            + " NODE.yaml --salvage FILE on a stopped survivor, as in docs/operations/runbooks.md#a-majority-is-lost";

    private LostDiskRecoveryHint() {}

    /** Returns the advice for the operator, given the states of the other nodes that responded, or "" if the node only has to wait. */
    public static String of(MembershipInfo self, Collection<MembershipInfo> others) {
        if (self.record().isRestored()) {
            return "";
        }
        List<String> empty = Stream.concat(Stream.of(self), others.stream())
                .filter(node -> node.record().phase() == NodeMembershipPhase.NEW
                        && !node.record().isRestored())
                .map(MembershipInfo::nodeId)
                .sorted()
                .toList();
        List<MembershipInfo> members = others.stream()
                .filter(node -> node.record().phase() != NodeMembershipPhase.NEW)
                .toList();
        boolean isListOutdated =
                others.stream().anyMatch(other -> !self.configured().contains(other.nodeId()));
        boolean noMajority =
                !isListOutdated && 2 * empty.size() >= self.configured().size();
        String lost = String.join(", ", empty);
        if (members.isEmpty()) {
            return noMajority && empty.size() < self.configured().size()
                    ? "if this is not the first start and the disks of " + lost + " are lost, " + SALVAGE
                    : "";
        }
        String replace = "registryctl members replace " + self.nodeId();
        boolean wasBootstrapNode = members.stream()
                .anyMatch(member -> member.record().bootstrapNodes().containsKey(self.nodeId()));
        if (!wasBootstrapNode) {
            return "run registryctl members add for a new node, or " + replace + " for a member that has lost its disk"
                    + (noMajority ? "; if a majority of the disks is lost, " + SALVAGE : "");
        }
        return noMajority
                ? "without the disks of " + lost + ", cluster.members has no majority: " + SALVAGE
                : "run " + replace;
    }
}
