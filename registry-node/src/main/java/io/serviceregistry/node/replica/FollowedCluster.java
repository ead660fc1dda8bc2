package io.serviceregistry.node.replica;

import io.serviceregistry.node.config.cluster.ClusterConfig;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.identity.IdentityCheck;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.peer.OriginSource;
import io.serviceregistry.node.peer.PeerGrpcClient;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.proto.peer.v1.ReplicaReportResponse;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * The cluster that a replica follows: its id, its bootstrap and its voters. The first ready voter decides the bootstrap. Every request
 * carries its hash from then on, so no other cluster accepts this replica's writes or confirms its reads. Thread-safe.
 */
public final class FollowedCluster implements ClusterTopology, IdentityCheck {
    private final ClusterConfig configured;
    private final ClusterLineage lineage;
    private final AtomicReference<String> bootstrapHash = new AtomicReference<>("");
    private final Set<String> atConfiguredAddress = ConcurrentHashMap.newKeySet();
    private volatile List<ClusterMember> voters;

    /** Creates the first cluster that a process follows. */
    public FollowedCluster(ClusterConfig configured) {
        this(configured, new ClusterLineage());
    }

    /** @param configured the cluster's effective id, and the voters to contact first */
    public FollowedCluster(ClusterConfig configured, ClusterLineage lineage) {
        this.lineage = lineage;
        this.configured = configured;
        this.voters = configured.members();
    }

    /** Creates the client through which the replica with the given id calls the voters. */
    public PeerGrpcClient newClient(String replicaId, NodeTls tls, Clock clock) {
        return new PeerGrpcClient(new OriginSource(id(), replicaId, this), this::findPeerAddress, tls, clock);
    }

    @Override
    public String id() {
        return configured.id();
    }

    @Override
    public String configuredId() {
        return configured.configuredId();
    }

    @Override
    public List<ClusterMember> members() {
        return voters;
    }

    @Override
    public boolean advertisesMembers() {
        return false;
    }

    @Override
    public String headerFor(String nodeId) {
        return Objects.requireNonNull(bootstrapHash.get());
    }

    @Override
    public Optional<String> findRejection(String nodeId, String header) {
        return Optional.empty();
    }

    /** Returns the current and the configured voters. A recovered cluster may have only the latter. */
    List<String> contactIds() {
        return Stream.concat(voters.stream(), configured.members().stream())
                .map(ClusterMember::id)
                .distinct()
                .toList();
    }

    /** Switches between the learned and the configured address of a voter. If all voters have moved, only the latter can be current. */
    void onUnreachable(String voter) {
        if (!atConfiguredAddress.remove(voter) && configured.find(voter).isPresent()) {
            atConfiguredAddress.add(voter);
        }
    }

    Optional<HostPort> findPeerAddress(String voter) {
        return find(voter)
                .filter(learned -> !atConfiguredAddress.contains(voter))
                .or(() -> configured.find(voter))
                .map(ClusterMember::peer);
    }

    void setVoters(List<ClusterMember> current) {
        voters = current;
    }

    /** Returns true once a voter has decided the bootstrap. */
    boolean isIdentified() {
        return !headerFor("").isEmpty();
    }

    boolean isSuperseded(ReplicaReportResponse voter) {
        return lineage.isSuperseded(voter);
    }

    /** Returns true if a response comes from this cluster. */
    boolean accepts(ReplicaReportResponse voter) {
        if (!voter.getClusterId().equals(id()) || isSuperseded(voter)) {
            return false;
        }
        if (voter.getReady() && bootstrapHash.compareAndSet("", voter.getBootstrapHash())) {
            lineage.onFollow(voter);
        }
        return voter.getBootstrapHash().equals(bootstrapHash.get());
    }
}
