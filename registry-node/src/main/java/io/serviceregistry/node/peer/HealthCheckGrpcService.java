package io.serviceregistry.node.peer;

import io.grpc.stub.StreamObserver;
import io.serviceregistry.checks.ProbeResult;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.health.HealthCheckCoordinator;
import io.serviceregistry.node.health.HealthCheckerNodeStatus;
import io.serviceregistry.proto.peer.v1.CheckerServiceGrpc;
import io.serviceregistry.proto.peer.v1.PulseRequest;
import io.serviceregistry.proto.peer.v1.PulseResponse;
import io.serviceregistry.proto.peer.v1.SecondOpinionRequest;
import io.serviceregistry.proto.peer.v1.SecondOpinionResponse;
import io.serviceregistry.proto.v1.CheckStatus;
import java.util.function.Function;

/** The gRPC service through which other nodes poll whether this node runs health checks, and request confirmation of a failed check. */
public final class HealthCheckGrpcService extends CheckerServiceGrpc.CheckerServiceImplBase {
    private final ClusterTopology cluster;
    private final HealthCheckCoordinator checks;

    public HealthCheckGrpcService(ClusterTopology cluster, HealthCheckCoordinator checks) {
        this.cluster = cluster;
        this.checks = checks;
    }

    @Override
    public void pulse(PulseRequest request, StreamObserver<PulseResponse> observer) {
        if (!PeerResponses.rejectIfOtherCluster(cluster.id(), request.getOrigin(), observer)) {
            Function<HealthCheckerNodeStatus, PulseResponse> toSchema = pulse -> PulseResponse.newBuilder()
                    .setServing(pulse.serving())
                    .setZone(pulse.zone())
                    .addAllAddresses(pulse.addresses())
                    .build();
            PeerResponses.sendWhenDone(observer, checks.checkerStatus(), toSchema);
        }
    }

    @Override
    public void secondOpinion(SecondOpinionRequest request, StreamObserver<SecondOpinionResponse> observer) {
        if (!PeerResponses.rejectIfOtherCluster(cluster.id(), request.getOrigin(), observer)) {
            var named = request.getKey();
            InstanceKey key = InstanceKey.of(named.getNamespace(), named.getService(), named.getInstanceId());
            Function<ProbeResult, SecondOpinionResponse> toSchema = found -> SecondOpinionResponse.newBuilder()
                    .setStatus(CheckStatus.valueOf("CHECK_STATUS_" + found.health()))
                    .setOutput(found.output())
                    .build();
            PeerResponses.sendWhenDone(observer, checks.confirm(key, request.getCheck()), toSchema);
        }
    }
}
