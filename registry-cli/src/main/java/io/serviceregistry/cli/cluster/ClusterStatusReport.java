package io.serviceregistry.cli.cluster;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The status of a cluster at one point in time.
 *
 * @param members the members, sorted by id
 * @param comparison whether the responding members have the same state
 * @param replicas the read replicas, which do not count toward the health of the cluster
 */
public record ClusterStatusReport(
        List<MemberStatusReport> members, DigestComparison comparison, ReplicaSetReport replicas) {
    public ClusterStatusReport {
        members = List.copyOf(members);
    }

    /** Creates the report of a cluster without read replicas. */
    public ClusterStatusReport(List<MemberStatusReport> members, DigestComparison comparison) {
        this(members, comparison, ReplicaSetReport.NONE);
    }

    /** Returns a copy that also has the process states of a local cluster's replicas. */
    public ClusterStatusReport withLocalReplicas(List<MemberDescriptor> local) {
        return new ClusterStatusReport(members, comparison, replicas.withProcesses(local));
    }

    /** The result of comparing the state digests of the responding nodes. */
    public enum DigestComparison {
        /** The state digests are equal at the same log index. */
        AGREE,
        /** The state digests differ at the same log index, so at least one node has diverged. */
        DIFFER,
        /** The nodes never reported the same log index, or fewer than two of several responded. */
        NOT_COMPARED
    }

    /** Returns the leader's id, or empty if there is no leader. If two nodes claim leadership, the one with the higher term wins. */
    public Optional<String> leader() {
        return members.stream()
                .filter(MemberStatusReport::isLeader)
                .max(Comparator.comparingLong(
                        member -> Objects.requireNonNull(member.status()).getTerm()))
                .map(MemberStatusReport::id);
    }

    /** Returns true if every member is healthy, there is exactly one leader, and all members report that leader. */
    public boolean isServing() {
        return members.stream().allMatch(MemberStatusReport::healthy)
                && members.stream().filter(MemberStatusReport::isLeader).count() == 1
                && members.stream().allMatch(member -> reportsLeader(member, leader().orElseThrow()));
    }

    /** Returns true if the cluster is serving and the state digests of all nodes are equal. */
    public boolean isHealthy() {
        return isServing() && comparison == DigestComparison.AGREE;
    }

    /** Returns a human-readable description of the cluster's problem, or the empty string if it is healthy. */
    public String problem() {
        if (comparison == DigestComparison.DIFFER) {
            return "the nodes have diverged: their state digests differ at the same log index";
        }
        List<String> unhealthy = members.stream()
                .filter(member -> !member.healthy() && !member.accessDenied())
                .map(member -> member.id() + " (" + member.problem() + ')')
                .toList();
        if (!unhealthy.isEmpty()) {
            return "not healthy: " + String.join(", ", unhealthy);
        }
        List<String> denying = members.stream()
                .filter(MemberStatusReport::accessDenied)
                .map(MemberStatusReport::id)
                .toList();
        if (!denying.isEmpty()) {
            return "running, but denying access to this caller: " + String.join(", ", denying);
        }
        if (!isServing()) {
            return "the nodes do not agree on one leader";
        }
        return comparison == DigestComparison.AGREE ? "" : "the nodes did not report the same log index; try again";
    }

    private static boolean reportsLeader(MemberStatusReport member, String leader) {
        return member.status() != null
                && member.status().getHeader().getLeaderId().equals(leader);
    }
}
