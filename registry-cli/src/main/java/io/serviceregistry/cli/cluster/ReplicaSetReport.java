package io.serviceregistry.cli.cluster;

import io.serviceregistry.proto.v1.NodeRole;
import io.serviceregistry.proto.v1.StatusResponse;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The read replicas of a cluster, as one voter sees them.
 *
 * @param all the replicas, sorted by id
 * @param minReady the voter's setting {@code replicas.min-ready}
 */
public record ReplicaSetReport(List<ReplicaStatusReport> all, int minReady) {
    public static final ReplicaSetReport NONE = new ReplicaSetReport(List.of(), 0);

    public ReplicaSetReport {
        all = List.copyOf(all);
    }

    private static ReplicaSetReport of(StatusResponse voter) {
        return new ReplicaSetReport(
                voter.getReplicasList().stream().map(ReplicaStatusReport::of).toList(), voter.getMinReadyReplicas());
    }

    /** Returns the view of the latest leader, which decides on lease expiry. Without one, uses the voter that lists the most replicas. */
    static ReplicaSetReport select(Collection<StatusResponse> voters) {
        return voters.stream()
                .filter(voter -> voter.getHeader().getRole() == NodeRole.NODE_ROLE_LEADER)
                .max(Comparator.comparingLong(StatusResponse::getTerm))
                .or(() -> voters.stream().max(Comparator.comparingInt(StatusResponse::getReplicasCount)))
                .map(ReplicaSetReport::of)
                .orElse(NONE);
    }

    public long readyCount() {
        return all.stream().filter(ReplicaStatusReport::ready).count();
    }

    /** Returns true if the replica with this id is listed and ready. */
    public boolean isReady(String id) {
        return all.stream().anyMatch(replica -> replica.id().equals(id) && replica.ready());
    }

    /** Describes the replicas that are not ready, or returns empty if all are. */
    public Optional<String> findProblem() {
        return all.stream()
                .filter(replica -> !replica.ready())
                .map(replica -> replica.id() + " (" + replica.problem() + ')')
                .reduce((first, second) -> first + ", " + second)
                .map(list -> "not ready: " + list);
    }

    /** Returns a copy with the processes of a local cluster's replicas, including those that the voter does not list. */
    ReplicaSetReport withProcesses(List<MemberDescriptor> local) {
        Map<String, ReplicaStatusReport> byId = new TreeMap<>();
        all.forEach(replica -> byId.put(replica.id(), replica));
        for (MemberDescriptor replica : local) {
            ReplicaStatusReport listed = byId.get(replica.id());
            byId.put(replica.id(), new ReplicaStatusReport(replica, listed == null ? null : listed.reported()));
        }
        return new ReplicaSetReport(List.copyOf(byId.values()), minReady);
    }
}
