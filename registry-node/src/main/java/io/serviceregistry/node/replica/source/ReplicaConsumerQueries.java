package io.serviceregistry.node.replica.source;

import io.serviceregistry.node.api.operation.ConsumerLister;
import io.serviceregistry.node.config.cluster.ReplicaId;
import io.serviceregistry.node.config.cluster.ReplicasConfig;
import io.serviceregistry.node.consumer.ConsumerRange;
import io.serviceregistry.node.consumer.NodeConsumerReport;
import io.serviceregistry.node.peer.PeerConsumerMapper;
import io.serviceregistry.proto.peer.v1.LocalConsumersRequest;
import io.serviceregistry.proto.peer.v1.LocalConsumersResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** Fetches the consumers of any node for a voter. A query for a replica waits for that replica's next report. Thread-safe. */
public final class ReplicaConsumerQueries implements ConsumerLister.PeerReports {
    /** Maximum number of pending queries. Allows ten concurrent listings of the largest cluster. */
    private static final int MAX_PENDING = 10 * ReplicasConfig.MAX_REPLICAS;

    private record Query(
            String replicaId, ConsumerRange range, AtomicBoolean sent, CompletableFuture<NodeConsumerReport> result) {}

    private final ReplicaDirectory directory;
    private final ConsumerLister.PeerReports voters;
    private final Map<Long, Query> pending = new ConcurrentHashMap<>();
    private final AtomicLong lastId = new AtomicLong();

    public ReplicaConsumerQueries(ReplicaDirectory directory, ConsumerLister.PeerReports voters) {
        this.directory = directory;
        this.voters = voters;
    }

    @Override
    public List<String> replicaIds() {
        return directory.status().ids();
    }

    @Override
    public CompletableFuture<NodeConsumerReport> fetch(String nodeId, ConsumerRange range, Duration timeout) {
        if (!ReplicaId.matches(nodeId)) {
            return voters.fetch(nodeId, range, timeout);
        }
        if (!directory.isReporting(nodeId) || pending.size() >= MAX_PENDING) {
            return CompletableFuture.completedFuture(
                    NodeConsumerReport.missing(nodeId, NodeConsumerReport.Coverage.UNREACHABLE));
        }
        long id = lastId.incrementAndGet();
        CompletableFuture<NodeConsumerReport> result = new CompletableFuture<>();
        pending.put(id, new Query(nodeId, range, new AtomicBoolean(), result));
        var unused = result.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
                .whenComplete((report, failure) -> pending.remove(id));
        return result;
    }

    /** Returns the queries that a replica has not received yet. */
    Map<Long, LocalConsumersRequest> take(String replicaId) {
        Map<Long, LocalConsumersRequest> due = new HashMap<>();
        pending.forEach((id, query) -> {
            if (query.replicaId().equals(replicaId) && !query.sent().getAndSet(true)) {
                due.put(id, PeerConsumerMapper.toSchema(query.range()).build());
            }
        });
        return due;
    }

    void complete(long queryId, LocalConsumersResponse result) {
        Query query = pending.get(queryId);
        if (query != null) {
            query.result().complete(PeerConsumerMapper.fromSchema(result));
        }
    }
}
