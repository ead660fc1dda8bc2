package io.serviceregistry.node.replica.source;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.config.cluster.ReplicaId;
import io.serviceregistry.node.config.cluster.ReplicasConfig;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.consumer.ConsumerRange;
import io.serviceregistry.node.peer.PeerConsumerMapper;
import io.serviceregistry.node.peer.PeerResponses;
import io.serviceregistry.proto.peer.v1.FollowRequest;
import io.serviceregistry.proto.peer.v1.FollowResponse;
import io.serviceregistry.proto.peer.v1.LocalConsumersResponse;
import io.serviceregistry.proto.peer.v1.Origin;
import io.serviceregistry.proto.peer.v1.RelayConsumersRequest;
import io.serviceregistry.proto.peer.v1.ReplicaReportRequest;
import io.serviceregistry.proto.peer.v1.ReplicaReportResponse;
import io.serviceregistry.proto.peer.v1.ReplicaServiceGrpc;
import io.serviceregistry.proto.peer.v1.SubmitConsumersRequest;
import io.serviceregistry.proto.peer.v1.SubmitConsumersResponse;
import io.serviceregistry.proto.v1.ReplicaStatus;
import io.serviceregistry.proto.v1.StatusResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The gRPC service through which a voter serves read replicas. */
public final class ReplicaGrpcService extends ReplicaServiceGrpc.ReplicaServiceImplBase {
    /** Encoding an image takes a core, and retains an old state. */
    private static final int MAX_CONCURRENT_IMAGES = 2;

    private static final Duration RELAY_TIMEOUT = Duration.ofSeconds(2);

    private final FeedSource source;
    private final ReplicaDirectory directory;
    private final ReplicaConsumerQueries consumers;
    private final Supplier<StatusResponse> ownStatus;
    private final Executor feeds;
    private final Semaphore images = new Semaphore(MAX_CONCURRENT_IMAGES);

    /** @param feeds runs each task on a thread of its own, or rejects it */
    public ReplicaGrpcService(
            FeedSource source,
            ReplicaDirectory directory,
            ReplicaConsumerQueries consumers,
            Supplier<StatusResponse> ownStatus,
            Executor feeds) {
        this.source = source;
        this.directory = directory;
        this.consumers = consumers;
        this.ownStatus = ownStatus;
        this.feeds = feeds;
    }

    @Override
    public void report(ReplicaReportRequest request, StreamObserver<ReplicaReportResponse> observer) {
        StatusResponse own = ownStatus.get();
        ReplicaReportResponse.Builder response = ReplicaReportResponse.newBuilder()
                .setClusterId(source.cluster().id())
                .setBootstrapHash(source.bootstrapHash())
                .setReady(own.getReady())
                .setRole(own.getHeader().getRole())
                .setTerm(own.getTerm())
                .setHasLeader(!own.getHeader().getLeaderId().isEmpty())
                .setLogIndex(own.getHeader().getLogIndex());
        if (request.hasStatus() && isOwnReplica(request.getOrigin())) {
            ReplicaStatus status = request.getStatus().toBuilder()
                    .setNodeId(request.getOrigin().getNodeId())
                    .setLagEntries(Math.max(
                            0,
                            own.getHeader().getLogIndex() - request.getStatus().getLogIndex()))
                    .build();
            if (!directory.onReport(status, addresses(request))) {
                rejectAsTooMany(observer);
                return;
            }
            response.addAllReplicaIds(consumers.replicaIds()).putAllConsumerQueries(consumers.take(status.getNodeId()));
        }
        PeerResponses.send(observer, response.build());
    }

    @Override
    public void follow(FollowRequest request, StreamObserver<FollowResponse> observer) {
        if (rejectIfOtherCluster(request.getOrigin(), observer)) {
            return;
        }
        try {
            feeds.execute(new LogFeed(source, images, request, (ServerCallStreamObserver<FollowResponse>) observer));
        } catch (RejectedExecutionException | OutOfMemoryError e) { // OutOfMemoryError: no thread could be started
            rejectAsTooMany(observer);
        }
    }

    @Override
    public void submitConsumers(SubmitConsumersRequest request, StreamObserver<SubmitConsumersResponse> observer) {
        if (!rejectIfOtherCluster(request.getOrigin(), observer)) {
            consumers.complete(request.getQueryId(), request.getResult());
            PeerResponses.send(observer, SubmitConsumersResponse.getDefaultInstance());
        }
    }

    @Override
    public void relayConsumers(RelayConsumersRequest request, StreamObserver<LocalConsumersResponse> observer) {
        if (!rejectIfOtherCluster(request.getOrigin(), observer)) {
            ConsumerRange range = PeerConsumerMapper.fromSchema(request.getQuery());
            PeerResponses.sendWhenDone(
                    observer,
                    consumers.fetch(request.getReplicaId(), range, RELAY_TIMEOUT),
                    PeerConsumerMapper::toSchema);
        }
    }

    private boolean isOwnReplica(Origin origin) {
        return ReplicaId.matches(origin.getNodeId())
                && origin.getClusterId().equals(source.cluster().id())
                && (origin.getIdentity().isEmpty() || origin.getIdentity().equals(source.bootstrapHash()));
    }

    private static List<HostPort> addresses(ReplicaReportRequest request) {
        return Stream.of(
                        request.getStatus().getGrpcAddress(),
                        request.getStatus().getHttpAddress())
                .filter(text -> !text.isEmpty())
                .map(text -> HostPort.parse("address", text))
                .flatMap(advertised -> Stream.concat(
                        Stream.of(advertised),
                        request.getHostAddressesList().stream().map(advertised::withHost)))
                .toList();
    }

    private boolean rejectIfOtherCluster(Origin origin, StreamObserver<?> observer) {
        return PeerResponses.rejectIfOtherCluster(source.cluster().id(), origin, observer);
    }

    private static void rejectAsTooMany(StreamObserver<?> observer) {
        observer.onError(Status.RESOURCE_EXHAUSTED
                .withDescription("a cluster can have at most " + ReplicasConfig.MAX_REPLICAS + " replicas")
                .asException());
    }
}
