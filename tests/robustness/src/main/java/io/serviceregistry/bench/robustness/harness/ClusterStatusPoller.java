package io.serviceregistry.bench.robustness.harness;

import io.serviceregistry.bench.robustness.checker.DigestChecker;
import io.serviceregistry.bench.robustness.workload.SingleNodeClient;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.NodeRole;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.StatusResponse;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * Polls the status of every node many times per second, to track the leader, replication progress and state digests. {@link #poll} must be
 * called by one thread; the other methods are thread-safe.
 */
public final class ClusterStatusPoller {
    private static final Duration DEADLINE = Duration.ofSeconds(1);
    private static final long MAX_AGE_NANOS = Duration.ofMillis(500).toNanos();

    private record Sample(StatusResponse status, long atNanos) {}

    private final List<SingleNodeClient> nodes;
    private final DigestChecker digests;
    private final Map<String, Sample> latest = new ConcurrentHashMap<>();
    private final Set<String> inFlight = ConcurrentHashMap.newKeySet();
    private final Set<Long> terms = ConcurrentHashMap.newKeySet();
    private final AtomicLong highestTerm = new AtomicLong();

    ClusterStatusPoller(List<SingleNodeClient> nodes, DigestChecker digests) {
        this.nodes = List.copyOf(nodes);
        this.digests = digests;
    }

    /** Sends a status request to every node that has none in flight. */
    void poll() {
        for (SingleNodeClient node : nodes) {
            if (inFlight.add(node.node())) {
                var unused = node.call(AdminServiceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), DEADLINE)
                        .whenComplete((status, failure) -> {
                            inFlight.remove(node.node());
                            if (failure == null) {
                                onStatus(node.node(), status);
                            }
                        });
            }
        }
    }

    List<String> nodes() {
        return nodes.stream().map(SingleNodeClient::node).toList();
    }

    private void onStatus(String node, StatusResponse status) {
        latest.put(node, new Sample(status, System.nanoTime()));
        digests.add(node, status.getHeader().getLogIndex(), status.getStateDigest());
        if (isLeader(status)) {
            terms.add(status.getTerm());
        }
        highestTerm.accumulateAndGet(status.getTerm(), Math::max);
    }

    /** Stops reporting the status of a process that has exited. Its commit index still counts. */
    void invalidate(String node) {
        latest.computeIfPresent(node, (id, sample) -> new Sample(sample.status(), sample.atNanos() - MAX_AGE_NANOS));
    }

    /** Returns a node's latest status, or empty if the node has not responded in the last 500 ms. */
    public Optional<StatusResponse> status(String node) {
        Sample sample = latest.get(node);
        return sample == null || System.nanoTime() - sample.atNanos() > MAX_AGE_NANOS
                ? Optional.empty()
                : Optional.of(sample.status());
    }

    /** Returns the node that reports itself as the leader of the highest known term, if any. */
    public Optional<String> leader() {
        Predicate<StatusResponse> leads = status -> isLeader(status) && status.getTerm() == highestTerm.get();
        return nodes().stream()
                .filter(node -> status(node).filter(leads).isPresent())
                .findFirst();
    }

    private static boolean isLeader(StatusResponse status) {
        return status.getHeader().getRole() == NodeRole.NODE_ROLE_LEADER;
    }

    public int termsWithLeader() {
        return terms.size();
    }

    public long highestTerm() {
        return highestTerm.get();
    }

    /** Returns the highest commit index in the latest statuses of the nodes. */
    long commitIndex() {
        return latest.values().stream()
                .mapToLong(sample -> sample.status().getCommitIndex())
                .max()
                .orElse(0);
    }

    /**
     * Returns the reason why the cluster is unhealthy, or empty if all nodes are ready, agree on the leader, and have applied
     * {@code logIndex}.
     */
    public Optional<String> healthProblem(long logIndex) {
        Set<String> leaders = new HashSet<>();
        for (SingleNodeClient node : nodes) {
            StatusResponse status = status(node.node()).orElse(null);
            if (status == null) {
                return Optional.of(node.node() + " does not respond");
            }
            if (!status.getReady()) {
                return Optional.of(node.node() + " is not ready: " + status.getNotReadyReason());
            }
            if (status.getHeader().getLogIndex() < logIndex) {
                return Optional.of(node.node() + " has applied only up to "
                        + status.getHeader().getLogIndex() + ", not " + logIndex);
            }
            leaders.add(status.getHeader().getLeaderId() + " in term " + status.getTerm());
        }
        return leaders.size() == 1 && leader().isPresent()
                ? Optional.empty()
                : Optional.of("the nodes follow " + leaders);
    }
}
