package io.serviceregistry.node.membership;

import io.serviceregistry.node.config.Address;
import io.serviceregistry.node.config.Cluster;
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
public record Removal(
        String nodeId, Cluster cluster, Cluster configured, Membership membership, Introductions.Dialler dialler) {
    private static final Logger LOG = LoggerFactory.getLogger(Removal.class);
    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(1);

    /**
     * Queries the other nodes, and returns true and persists the removal if a leader does not list this node as a voter. Blocks for up to a
     * second, plus disk I/O.
     */
    public boolean tookPlace() {
        if (membership.isReplacing()) {
            return false; // a removal is the first step of a replacement
        }
        Map<String, Address> others = new TreeMap<>();
        configured.members().forEach(member -> others.put(member.id(), member.peer()));
        cluster.members().forEach(member -> others.put(member.id(), member.peer()));
        others.remove(nodeId);
        try (Introductions client = dialler.to(others)) {
            List<CompletableFuture<List<String>>> asked = others.keySet().stream()
                    .map(other -> client.voters(other, ANSWER_WITHIN)
                            .handle((voters, failure) -> failure == null ? voters : List.<String>of()))
                    .toList();
            boolean removed = asked.stream()
                    .map(CompletableFuture::join)
                    .anyMatch(voters -> !voters.isEmpty() && !voters.contains(nodeId));
            if (removed) {
                remember();
            }
            return removed;
        }
    }

    private void remember() {
        try {
            membership.removed();
        } catch (IOException e) {
            LOG.warn(
                    "Failed to record that this node was removed from the cluster: it will check again after"
                            + " a restart",
                    e);
        }
    }
}
