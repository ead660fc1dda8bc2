package io.serviceregistry.bench.benchmark.replica;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.serviceregistry.bench.benchmark.compare.LaunchedRegistryCluster;
import io.serviceregistry.bench.load.ClientCredentials;
import io.serviceregistry.bench.load.GrpcChannels;
import io.serviceregistry.bench.load.UnaryCalls;
import io.serviceregistry.proto.log.v1.LoggedCommand;
import io.serviceregistry.proto.log.v1.RenewLeases;
import io.serviceregistry.proto.peer.v1.CommittedEntry;
import io.serviceregistry.proto.peer.v1.ExchangeRequest;
import io.serviceregistry.proto.peer.v1.ExchangeResponse;
import io.serviceregistry.proto.peer.v1.FollowRequest;
import io.serviceregistry.proto.peer.v1.FollowResponse;
import io.serviceregistry.proto.peer.v1.ForwardRequest;
import io.serviceregistry.proto.peer.v1.ForwardedCommand;
import io.serviceregistry.proto.peer.v1.Lane;
import io.serviceregistry.proto.peer.v1.Origin;
import io.serviceregistry.proto.peer.v1.ReadIndexRequest;
import io.serviceregistry.proto.peer.v1.ReplicaReportRequest;
import io.serviceregistry.proto.peer.v1.ReplicaReportResponse;
import io.serviceregistry.proto.peer.v1.ReplicaServiceGrpc;
import io.serviceregistry.proto.v1.NodeRole;
import io.serviceregistry.proto.v1.ReplicaStatus;
import io.serviceregistry.proto.v1.StatusResponse;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Makes the calls of a read replica to the voters, without clients or state. After its creation, it is used only on its event loop. */
@SuppressWarnings("FutureReturnValueIgnored") // The callbacks record every outcome.
final class SimulatedReplica implements AutoCloseable {
    // These four have the values of a real replica.
    private static final int WINDOW_BYTES = 1 << 20;
    private static final int COMMIT_TIMEOUT_MILLIS = 10_000;
    private static final int BUSY_DELAY_MILLIS = 1_000;
    private static final int RETRY_DELAY_MILLIS = 100;

    private final EventLoop loop;
    private final ReplicaLoadStatistics statistics;
    private final Map<String, ManagedChannel> channels = new TreeMap<>();
    private final Map<String, PeerExchangeStream> streams = new HashMap<>();
    private final Set<String> reportsInFlight = new HashSet<>();
    private final Origin.Builder origin;
    private final SplittableRandom random;
    private final ReplicaStatus.Builder status = ReplicaStatus.newBuilder().setNotReadyReason("it has no state");
    private final FollowRequest.Builder position = FollowRequest.newBuilder().setNeedsImage(true);
    private final CompletableFuture<Void> loaded = new CompletableFuture<>();
    private String leaderId;
    private long term;
    private boolean closed;

    SimulatedReplica(
            int number,
            LaunchedRegistryCluster cluster,
            StatusResponse leader,
            EventLoop loop,
            ReplicaLoadStatistics statistics) {
        this.loop = loop;
        this.statistics = statistics;
        random = new SplittableRandom(number);
        origin = Origin.newBuilder()
                .setClusterId(leader.getHeader().getClusterId())
                .setNodeId("replica:simulated-" + number);
        leaderId = leader.getHeader().getNodeId();
        term = leader.getTerm();
        // Voters parse the address of a replica, but never connect to it.
        status.setGrpcAddress("127.0.0.1:" + (number + 1)).setVersion(leader.getVersion());
        for (String id : cluster.ids()) {
            ManagedChannel channel = GrpcChannels.builderFor(cluster.voter(id).peer(), ClientCredentials.NONE)
                    .eventLoopGroup(loop)
                    .channelType(NioSocketChannel.class)
                    .executor(loop)
                    .flowControlWindow(WINDOW_BYTES)
                    .disableRetry()
                    .build();
            channels.put(id, channel);
            streams.put(id, new PeerExchangeStream(channel));
        }
    }

    Origin origin() {
        return origin.build();
    }

    /** Reports to each voter that has responded to the previous report, and learns the leader from the responses. */
    void report() {
        var request = ReplicaReportRequest.newBuilder()
                .setOrigin(origin)
                .setStatus(status)
                .addHostAddresses("127.0.0.1")
                .build();
        channels.forEach((id, channel) -> {
            if (reportsInFlight.add(id)) {
                UnaryCalls.start(channel, ReplicaServiceGrpc.getReportMethod(), request)
                        .whenComplete((response, failure) -> {
                            reportsInFlight.remove(id);
                            if (failure == null) {
                                onReportResponse(id, response);
                            } else {
                                statistics.recordFailure("report", failure);
                            }
                        });
            }
        });
    }

    void confirmReads() {
        send(ExchangeRequest.newBuilder()
                        .setReadIndex(ReadIndexRequest.newBuilder().setTerm(term)))
                .thenAccept(response -> {
                    if (response.getReadIndex().hasCommitIndex()) {
                        statistics.readRounds.increment();
                    } else {
                        statistics.recordFailure(
                                "read round", response.toBuilder().clearId());
                    }
                });
    }

    void renew(long[] ascendingIds) {
        RenewLeases.Builder renewal = RenewLeases.newBuilder();
        long previous = 0;
        for (long id : ascendingIds) {
            renewal.addLeaseIdDeltas(id - previous);
            previous = id;
        }
        long startNanos = System.nanoTime();
        forward(
                        Lane.LANE_RENEWAL,
                        List.of(LoggedCommand.newBuilder().setRenew(renewal).build()))
                .thenAccept(response ->
                        statistics.recordRenewals(ascendingIds.length, response, System.nanoTime() - startNanos));
    }

    CompletableFuture<ExchangeResponse> forward(Lane queue, List<LoggedCommand> commands) {
        ForwardRequest.Builder batch = ForwardRequest.newBuilder();
        commands.forEach(command -> batch.addCommands(ForwardedCommand.newBuilder()
                .setCommand(command)
                .setLane(queue)
                .setRemainingMillis(COMMIT_TIMEOUT_MILLIS)));
        return send(ExchangeRequest.newBuilder().setForward(batch));
    }

    /** Opens the feed of a random follower, and another one whenever it ends. The future completes at the end of the first image. */
    CompletableFuture<Void> follow() {
        List<String> followers =
                channels.keySet().stream().filter(id -> !id.equals(leaderId)).toList();
        status.setSourceId(followers.get(random.nextInt(followers.size())));
        ReplicaServiceGrpc.newStub(channels.get(status.getSourceId()))
                .follow(position.setOrigin(origin).build(), new DiscardedFeed());
        return loaded;
    }

    @Override
    public void close() {
        closed = true;
        channels.values().forEach(ManagedChannel::shutdownNow);
    }

    private void onReportResponse(String voter, ReplicaReportResponse response) {
        origin.setIdentity(response.getBootstrapHash());
        if (response.getRole() == NodeRole.NODE_ROLE_LEADER && response.getTerm() >= term) {
            leaderId = voter;
            term = response.getTerm();
        }
    }

    private CompletableFuture<ExchangeResponse> send(ExchangeRequest.Builder request) {
        return Objects.requireNonNull(streams.get(leaderId)).send(request.setOrigin(origin));
    }

    private final class DiscardedFeed implements StreamObserver<FollowResponse> {
        @Override
        public void onNext(FollowResponse message) {
            statistics.imageBytes.add(message.getImageChunk().size());
            statistics.feedEntries.add(message.getEntriesCount());
            if (message.getImageChunk().isEmpty() && loaded.complete(null)) {
                status.clearNotReadyReason().setAgeMillis(0);
            }
            for (CommittedEntry entry : message.getEntriesList()) {
                position.setNeedsImage(false).setLogIndex(entry.getLogIndex()).setTerm(entry.getTerm());
                status.setLogIndex(entry.getLogIndex());
            }
        }

        @Override
        public void onError(Throwable failure) {
            if (closed) {
                return;
            }
            boolean busy = Status.fromThrowable(failure).getCode() == Status.Code.RESOURCE_EXHAUSTED;
            if (busy) {
                statistics.rejectedImages.increment();
            } else {
                statistics.recordFailure("feed", failure);
            }
            loop.schedule(
                    SimulatedReplica.this::follow,
                    busy ? BUSY_DELAY_MILLIS : RETRY_DELAY_MILLIS,
                    TimeUnit.MILLISECONDS);
        }

        @Override
        public void onCompleted() {
            onError(new IllegalStateException("the voter has ended the feed"));
        }
    }
}
