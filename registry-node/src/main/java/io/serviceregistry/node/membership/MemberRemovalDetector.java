package io.serviceregistry.node.membership;

import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.config.value.HostPort;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Determines whether this node was removed from the cluster, by requesting the list of voters from the leader. Used when the local Raft
 * member is no longer participating.
 */
public record MemberRemovalDetector(
        String nodeId,
        ClusterTopology cluster,
        ClusterTopology configured,
        LocalMembership membership,
        MembershipClient.Factory clients) {
    private static final Logger LOG = LoggerFactory.getLogger(MemberRemovalDetector.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /**
     * Queries the other nodes, and returns true and persists the removal if a leader does not list this node as a voter. Blocks for up to a
     * second, plus disk I/O.
     */
    public boolean checkRemoved() {
        if (membership.isReplacing()) {
            return false; // a removal is the first step of a replacement
        }
        Map<String, HostPort> others = new TreeMap<>();
        configured.members().forEach(member -> others.put(member.id(), member.peer()));
        cluster.members().forEach(member -> others.put(member.id(), member.peer()));
        others.remove(nodeId);
        try (MembershipClient client = clients.create(others)) {
            List<CompletableFuture<List<String>>> responses = others.keySet().stream()
                    .map(other -> client.voters(other, TIMEOUT)
                            .handle((voters, failure) -> failure == null ? voters : List.<String>of()))
                    .toList();
            boolean removed = responses.stream()
                    .map(CompletableFuture::join)
                    .anyMatch(voters -> !voters.isEmpty() && !voters.contains(nodeId));
            if (removed) {
                persistRemoval();
            }
            return removed;
        }
    }

    private void persistRemoval() {
        try {
            membership.markRemoved();
        } catch (IOException e) {
            LOG.warn(
                    "Failed to record that this node was removed from the cluster: it will check again after"
                            + " a restart",
                    e);
        }
    }
}
