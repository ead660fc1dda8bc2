package io.serviceregistry.node.peer;

import io.serviceregistry.node.config.cluster.ClusterConfig;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.identity.IdentityHeader;
import io.serviceregistry.node.identity.IdentityProbeClient;
import io.serviceregistry.node.membership.MembershipInfo;
import io.serviceregistry.node.membership.NodeMembershipPhase;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.proto.peer.v1.IntroduceRequest;
import io.serviceregistry.proto.peer.v1.MembershipServiceGrpc;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Requests the identities of other nodes over gRPC. */
public final class IdentityProbeGrpcClient implements IdentityProbeClient {
    private final ClusterConfig cluster;
    private final OriginSource origin;
    private final AnyNodeChannels channels;

    public IdentityProbeGrpcClient(ClusterConfig cluster, OriginSource origin, NodeTls tls, Clock clock) {
        this.cluster = cluster;
        this.origin = origin;
        this.channels = new AnyNodeChannels(tls, clock);
    }

    @Override
    public void retainConnections(Set<HostPort> addresses) {
        channels.retain(addresses);
    }

    @Override
    public CompletableFuture<IdentityProbeClient.Response> probe(HostPort address, Duration timeout) {
        return probe(origin, address, timeout)
                .exceptionallyCompose(failure -> MembershipGrpcClient.findOtherClusterId(failure)
                        .filter(other -> !other.equals(cluster.id()) && cluster.isConfiguredOrRecovered(other))
                        .map(other ->
                                probe(new OriginSource(other, origin.nodeId(), origin.identity()), address, timeout))
                        .orElseGet(() -> CompletableFuture.failedFuture(failure)));
    }

    private Lineage lineageOf(String other) {
        if (other.equals(cluster.id())) {
            return Lineage.SAME;
        }
        if (other.equals(cluster.configuredId())) {
            return Lineage.ONLY_THIS_RECOVERED;
        }
        return cluster.id().equals(cluster.configuredId()) ? Lineage.ONLY_OTHER_RECOVERED : Lineage.BOTH_RECOVERED;
    }

    private CompletableFuture<IdentityProbeClient.Response> probe(OriginSource as, HostPort address, Duration timeout) {
        IntroduceRequest request =
                IntroduceRequest.newBuilder().setOrigin(as.to(NodeTls.ANY_NODE)).build();
        return channels.call(address, MembershipServiceGrpc.getIntroduceMethod(), request, timeout)
                .thenApply(response -> {
                    MembershipInfo info = MembershipInfoMapper.fromSchema(response.getStanding());
                    Lineage lineage = lineageOf(as.clusterId());
                    // A node with an empty directory has a recovered id only if it has met the recovered cluster.
                    boolean knowsRecovery = lineage == Lineage.ONLY_OTHER_RECOVERED
                            && !info.record().isRestored();
                    if (info.record().phase() == NodeMembershipPhase.NEW && !knowsRecovery) {
                        throw new IllegalStateException(info.nodeId() + " has no identity yet");
                    }
                    return new IdentityProbeClient.Response(
                            info.nodeId(),
                            info.record().bootstrapHash(),
                            IdentityHeader.parse(response.getIdentity()).orElse(null),
                            response.getWaiting(),
                            lineage);
                });
    }

    @Override
    public void close() {
        channels.close();
    }
}
