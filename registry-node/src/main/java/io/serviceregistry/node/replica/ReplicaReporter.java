package io.serviceregistry.node.replica;

import io.serviceregistry.node.consumer.ConsumerRange;
import io.serviceregistry.node.consumer.NodeConsumerReport;
import io.serviceregistry.node.peer.PeerConsumerMapper;
import io.serviceregistry.node.peer.PeerGrpcClient;
import io.serviceregistry.proto.peer.v1.LocalConsumersRequest;
import io.serviceregistry.proto.peer.v1.ReplicaReportRequest;
import io.serviceregistry.proto.peer.v1.ReplicaServiceGrpc;
import io.serviceregistry.proto.peer.v1.SubmitConsumersRequest;
import io.serviceregistry.proto.v1.ReplicaStatus;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** Reports a replica's status to every voter, and serves the queries in their responses. One thread calls {@link #tick}. Never blocks. */
public final class ReplicaReporter {
    public static final Duration INTERVAL = Duration.ofMillis(500);

    /** Also the time after which a replica that is cut off knows that it has no leader. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** A voter lags if it lacks an entry that another one had this many ticks ago. */
    private static final int MAX_LAG_TICKS = 2;

    private final FollowedCluster cluster;
    private final PeerGrpcClient peers;
    private final VoterTracker voters;
    private final Runnable onChange;
    private final Function<ConsumerRange, CompletableFuture<NodeConsumerReport>> consumers;
    private final Set<String> inFlight = ConcurrentHashMap.newKeySet();
    private final Queue<Long> highestIndexes = new ArrayDeque<>(Collections.nCopies(MAX_LAG_TICKS, 0L));

    /** @param onChange called after {@code voters} has learned the outcome of a report */
    public ReplicaReporter(
            FollowedCluster cluster,
            PeerGrpcClient peers,
            VoterTracker voters,
            Runnable onChange,
            Function<ConsumerRange, CompletableFuture<NodeConsumerReport>> consumers) {
        this.cluster = cluster;
        this.peers = peers;
        this.voters = voters;
        this.onChange = onChange;
        this.consumers = consumers;
    }

    /** Sends a report to each voter that has responded to the previous one. Must be called every {@link #INTERVAL}. */
    public void tick(ReplicaStatus status, Set<String> hostAddresses) {
        ReplicaReportRequest.Builder report =
                ReplicaReportRequest.newBuilder().setStatus(status).addAllHostAddresses(hostAddresses);
        long expectedIndex = highestIndexes.remove();
        highestIndexes.add(voters.highestIndex());
        for (String id : cluster.contactIds()) {
            if (inFlight.add(id)) {
                send(id, report.setOrigin(peers.origin(id)).build(), expectedIndex);
            }
        }
    }

    private void send(String id, ReplicaReportRequest report, long expectedIndex) {
        var unused = peers.call(id, ReplicaServiceGrpc.getReportMethod(), report, TIMEOUT)
                .whenComplete((response, failure) -> {
                    inFlight.remove(id);
                    if (failure == null) {
                        voters.onResponse(id, response, expectedIndex);
                        if (report.getStatus().hasAgeMillis()) {
                            voters.onAnnounced(id);
                        }
                        response.getConsumerQueriesMap().forEach((queryId, query) -> serve(id, queryId, query));
                    } else {
                        voters.onFailure(id, failure);
                    }
                    onChange.run();
                });
    }

    private void serve(String voter, long queryId, LocalConsumersRequest query) {
        var unused = consumers
                .apply(PeerConsumerMapper.fromSchema(query))
                .thenApply(report -> SubmitConsumersRequest.newBuilder()
                        .setOrigin(peers.origin(voter))
                        .setQueryId(queryId)
                        .setResult(PeerConsumerMapper.toSchema(report))
                        .build())
                .thenCompose(
                        request -> peers.call(voter, ReplicaServiceGrpc.getSubmitConsumersMethod(), request, TIMEOUT));
    }
}
