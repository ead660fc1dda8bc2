package io.serviceregistry.client.internal.call;

import io.serviceregistry.proto.v1.NodeRole;
import io.serviceregistry.proto.v1.ResponseHeader;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the leader's address from response headers.
 *
 * <p>An address at which the leader has already responded is preferred to its advertised address, which only its peers may be able to
 * reach. Headers carry no term, so conflicts are resolved by log index: a lagging node cannot reinstate an old leader.
 *
 * <p>Not thread-safe; guarded by {@link NodeSelector}.
 */
final class LeaderTracker {

    private static final int MAX_NODES = 64; // bounds the node ids taken from responses

    private final Map<String, String> addressByNodeId = new HashMap<>();
    private ClusterIdentity cluster = ClusterIdentity.UNKNOWN;
    private String leaderId = "";
    private @Nullable String leaderAddress;
    private long learnedAtIndex;

    void observe(String address, ResponseHeader header) {
        ClusterIdentity responding = ClusterIdentity.of(header);
        if (!responding.continues(cluster)) {
            reset();
        }
        cluster = responding;
        if (!header.getNodeId().isEmpty()
                && (addressByNodeId.size() < MAX_NODES || addressByNodeId.containsKey(header.getNodeId()))) {
            addressByNodeId.put(header.getNodeId(), address);
        }
        boolean steppedDown = header.getNodeId().equals(leaderId) && header.getRole() != NodeRole.NODE_ROLE_LEADER;
        if (leaderAddress != null && header.getLogIndex() < learnedAtIndex && !steppedDown) {
            return;
        }
        learnedAtIndex = header.getLogIndex();
        if (header.getRole() == NodeRole.NODE_ROLE_LEADER) {
            leaderId = header.getNodeId();
            leaderAddress = address;
        } else {
            leaderId = header.getLeaderId();
            leaderAddress = leaderId.isEmpty() ? null : addressOf(header);
        }
    }

    /** Returns the id of the nodes' own cluster, or an empty string before the first response. */
    String clusterId() {
        return cluster.clusterId();
    }

    ClusterIdentity cluster() {
        return cluster;
    }

    Optional<String> leader() {
        return Optional.ofNullable(leaderAddress);
    }

    void reset() {
        cluster = ClusterIdentity.UNKNOWN;
        addressByNodeId.clear();
        leaderId = "";
        leaderAddress = null;
        learnedAtIndex = 0;
    }

    private @Nullable String addressOf(ResponseHeader header) {
        String reached = addressByNodeId.get(header.getLeaderId());
        if (reached != null) {
            return reached;
        }
        return header.getLeaderAddress().isEmpty() ? null : header.getLeaderAddress();
    }
}
