package io.serviceregistry.node.peer;

import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.consumer.ConsumerRange;
import io.serviceregistry.node.consumer.ConsumerTracker;
import io.serviceregistry.proto.peer.v1.LocalConsumersRequest;
import io.serviceregistry.proto.peer.v1.LocalConsumersResponse;
import io.serviceregistry.proto.peer.v1.PeerConsumerServiceGrpc;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The gRPC service through which other nodes collect the consumers that this node has recorded. */
public final class PeerConsumerGrpcService extends PeerConsumerServiceGrpc.PeerConsumerServiceImplBase {
    private final OriginSource self;
    private final ConsumerTracker consumers;
    private final Executor scans;

    /** @param scans reads the records, which takes too long for an event loop */
    public PeerConsumerGrpcService(OriginSource self, ConsumerTracker consumers, Executor scans) {
        this.self = self;
        this.consumers = consumers;
        this.scans = scans;
    }

    @Override
    public void localConsumers(LocalConsumersRequest request, StreamObserver<LocalConsumersResponse> observer) {
        if (PeerResponses.rejectIfOtherCluster(self.clusterId(), request.getOrigin(), observer)) {
            return;
        }
        ConsumerRange range = PeerConsumerMapper.fromSchema(request);
        PeerResponses.sendWhenDone(
                observer,
                CompletableFuture.supplyAsync(() -> consumers.report(self.nodeId(), range), scans),
                PeerConsumerMapper::toSchema);
    }
}
