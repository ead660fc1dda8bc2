package io.serviceregistry.node.replica;

import io.grpc.Status;
import io.serviceregistry.node.api.cluster.VoterAbsence;
import io.serviceregistry.node.config.cluster.ClusterConfig;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.fault.Causes;
import io.serviceregistry.node.fault.FaultHandler;
import io.serviceregistry.node.fault.FaultKind;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.proto.peer.v1.ReplicaReportResponse;
import io.serviceregistry.proto.v1.NodeRole;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** What a replica knows about each voter from the responses to its reports, and the decisions that follow. Thread-safe and non-blocking. */
public final class VoterTracker {
    /** How long other voters are preferred to one whose feed has failed. */
    static final Duration AVOIDANCE = Duration.ofSeconds(10);

    /** How long no voter of this cluster must have been ready before another cluster counts as its replacement. */
    static final Duration REPLACEMENT_DELAY = Duration.ofSeconds(3);

    /** The time that a replica gets to resume after the voters have regained their quorum. */
    private static final Duration RESUME_TIME = Duration.ofSeconds(5);

    /** The age at which a response no longer shows that its voter runs. The next report times out only later. */
    private static final Duration MAX_SILENCE = ReplicaReporter.INTERVAL.multipliedBy(3);

    /** By how many the late measurements of a follower must outnumber the timely ones. There are up to two per second. */
    static final int SLOW_SCORE = 6;

    /** Also the number of timely measurements after which a follower that was slow for long is used again. */
    static final int MAX_SCORE = 20;

    private final class Voter {
        private final VoterAbsence absence = new VoterAbsence(clock);

        /** The last response, or null if the last report failed or reached another cluster. */
        private @Nullable ReplicaReportResponse response;

        private String problem = "has not responded yet";
        private long respondedNanos;
        private boolean current;
        private int delayScore;
        private boolean slow;
        private boolean timedOut;
        private OptionalLong feedFailedNanos = OptionalLong.empty();
    }

    private final FollowedCluster cluster;
    private final FaultHandler faults;
    private final Clock clock;
    private final Map<String, Voter> voters = new HashMap<>();
    private volatile boolean announced;
    private long highestIndex;
    private long quorumSeenNanos;
    private long noQuorumSeenNanos;

    public VoterTracker(FollowedCluster cluster, FaultHandler faults, Clock clock) {
        this.cluster = cluster;
        this.faults = faults;
        this.clock = clock;
        this.quorumSeenNanos = clock.monotonicNanos();
        this.noQuorumSeenNanos = quorumSeenNanos;
    }

    /** @param expectedIndex an index that the voter has applied unless it lags */
    synchronized void onResponse(String id, ReplicaReportResponse response, long expectedIndex) {
        checkQuorum();
        Voter voter = voter(id);
        voter.respondedNanos = clock.monotonicNanos();
        voter.timedOut = false;
        voter.absence.onResponse(response.getReady());
        voter.response = cluster.accepts(response) ? response : null;
        voter.current = response.getReady() && response.getLogIndex() >= expectedIndex;
        voter.problem = response.getReady() ? "" : "is not ready";
        if (voter.response != null) {
            highestIndex = Math.max(highestIndex, response.getLogIndex());
            quorumSeenNanos = response.getReady() ? clock.monotonicNanos() : quorumSeenNanos;
        } else if (cluster.isSuperseded(response)) {
            voter.problem = "belongs to a cluster that was replaced (restart this replica to follow it again)";
        } else if (response.getReady()) {
            onOtherCluster(id, response.getClusterId());
        }
    }

    /** Records that a voter has responded to a report which shows that this replica has caught up. */
    synchronized void onAnnounced(String id) {
        ReplicaReportResponse response = voter(id).response;
        if (response != null && response.getRole() == NodeRole.NODE_ROLE_LEADER) {
            announced = true;
        }
    }

    /** Returns true once a leader of this cluster knows that this replica has caught up, and so may have clients. */
    public boolean isAnnounced() {
        return announced;
    }

    /** Records that a voter has closed its idle connection. After a timeout, something else may have closed it. */
    public synchronized void onOrderlyClose(String id) {
        if (!voter(id).timedOut) {
            voter(id).absence.onOrderlyClose();
        }
    }

    /** Records that another node is ready, so the voters have a quorum. */
    public synchronized void onQuorumElsewhere() {
        voters.values().forEach(voter -> voter.absence.onQuorumElsewhere());
    }

    /** Records a failed report. */
    synchronized void onFailure(String id, Throwable failure) {
        Status status = Status.fromThrowable(failure);
        Voter voter = voter(id);
        voter.response = null;
        cluster.onUnreachable(id);
        voter.timedOut |= status.getCode() == Status.Code.DEADLINE_EXCEEDED;
        voter.absence.onFailure(failure);
        voter.problem = describe(status, failure);
        if (status.getCode() == Status.Code.RESOURCE_EXHAUSTED && !cluster.isIdentified()) {
            faults.onFault(FaultKind.REPLICA_REJECTED, id + " rejects this replica: " + status.getDescription(), null);
        }
        checkQuorum();
    }

    synchronized void onFeedFailure(String id) {
        voter(id).feedFailedNanos = OptionalLong.of(clock.monotonicNanos());
    }

    /** Records a result of {@link FollowerDelayProbe}. The two thresholds keep a replica from changing its source at every result. */
    synchronized void onDelayMeasured(String id, boolean late) {
        Voter voter = voter(id);
        voter.delayScore = Math.max(0, Math.min(MAX_SCORE, voter.delayScore + (late ? 1 : -1)));
        voter.slow = voter.delayScore >= (voter.slow ? 1 : SLOW_SCORE);
    }

    /** Returns the last index that a leader has reported as applied, or 0 if none responds. */
    synchronized long leaderIndex() {
        return responses()
                .filter(response -> response.getRole() == NodeRole.NODE_ROLE_LEADER)
                .mapToLong(ReplicaReportResponse::getLogIndex)
                .max()
                .orElse(0);
    }

    /** Returns the last index that each responding follower has reported as applied. */
    synchronized Map<String, Long> followerIndexes() {
        Map<String, Long> indexes = new HashMap<>();
        voters.forEach((id, voter) -> {
            if (voter.response != null && voter.response.getRole() == NodeRole.NODE_ROLE_FOLLOWER) {
                indexes.put(id, voter.response.getLogIndex());
            }
        });
        return indexes;
    }

    synchronized long highestIndex() {
        return highestIndex;
    }

    /** Returns true if the voter has responded to the last report. */
    public synchronized boolean isInContact(String id) {
        return voter(id).response != null;
    }

    /** Returns true if the voter responds, and has not denied that it leads the term. */
    synchronized boolean mayLead(String id, long term) {
        ReplicaReportResponse response = voter(id).response;
        return response != null
                && (response.getTerm() < term
                        || (response.getTerm() == term && response.getRole() != NodeRole.NODE_ROLE_FOLLOWER));
    }

    /**
     * Returns the best voters to follow: the followers that are up to date, or else the leader, or else all that respond. A slow follower
     * gives way only to another follower: if all are slow, so is every commit, and the leader must not get the load of all replicas too.
     */
    synchronized List<String> sources() {
        TreeMap<Integer, List<String>> byRank = cluster.contactIds().stream()
                .filter(this::isInContact)
                .collect(Collectors.groupingBy(id -> rank(voter(id)), TreeMap::new, Collectors.toList()));
        return byRank.isEmpty() ? List.of() : byRank.firstEntry().getValue();
    }

    /** Returns true if a better voter than this one can be followed. */
    synchronized boolean prefersOtherThan(String id) {
        List<String> best = sources();
        return !best.isEmpty() && !best.contains(id);
    }

    /** Returns false if this voter is outdated or lags, and another can be followed. */
    synchronized boolean isWorthWaitingFor(String id) {
        return (voter(id).current && !isOutdated(voter(id))) || !prefersOtherThan(id);
    }

    synchronized List<String> replicaIds() {
        return responses()
                .flatMap(response -> response.getReplicaIdsList().stream())
                .distinct()
                .toList();
    }

    /** Returns false if too many voters are {@link VoterAbsence absent}. */
    public synchronized boolean mayHaveQuorum() {
        List<ClusterMember> members = cluster.members();
        return 2
                        * members.stream()
                                .filter(member -> !voter(member.id()).absence.isAbsent())
                                .count()
                > members.size();
    }

    public synchronized boolean lackedQuorumRecently() {
        return clock.monotonicNanos() - noQuorumSeenNanos < RESUME_TIME.toNanos();
    }

    /** Returns the last monotonic time at which the voters were known to have no quorum, or the time of this replica's start. */
    public synchronized long noQuorumSeenNanos() {
        return noQuorumSeenNanos;
    }

    /** Describes each voter that this replica cannot use. */
    public synchronized List<String> problems() {
        return cluster.members().stream()
                .map(ClusterMember::id)
                .filter(id -> !voter(id).problem.isEmpty())
                .map(id -> id + ' ' + voter(id).problem)
                .toList();
    }

    private void onOtherCluster(String id, String clusterId) {
        voter(id).problem = clusterId.equals(cluster.id())
                ? "belongs to a new cluster with the same id"
                : "has the cluster.id " + clusterId + " (expected: " + cluster.id() + ')';
        boolean restartHelps = (cluster.isIdentified() && cluster.find(id).isPresent())
                || ClusterConfig.isSameOrRecovered(cluster.configuredId(), clusterId);
        long responding = cluster.members().stream()
                .map(ClusterMember::id)
                .filter(this::isInContact)
                .count();
        if (restartHelps
                && 2 * responding <= cluster.members().size()
                && clock.monotonicNanos() - quorumSeenNanos >= REPLACEMENT_DELAY.toNanos()) {
            faults.onFault(
                    FaultKind.CLUSTER_REPLACED, "the cluster was replaced: " + id + ' ' + voter(id).problem, null);
        }
    }

    private void checkQuorum() {
        voters.keySet().retainAll(cluster.contactIds());
        if (!mayHaveQuorum()) {
            noQuorumSeenNanos = clock.monotonicNanos();
        }
    }

    /** Lower is better. Outdated voters come after all others. */
    private int rank(Voter voter) {
        return rankByResponse(voter) + (isOutdated(voter) ? 6 : 0);
    }

    private int rankByResponse(Voter voter) {
        ReplicaReportResponse response = Objects.requireNonNull(voter.response);
        if (!voter.current) {
            return response.getHasLeader() ? 4 : 5;
        }
        if (voter.feedFailedNanos.stream().anyMatch(nanos -> clock.monotonicNanos() - nanos < AVOIDANCE.toNanos())) {
            return 3;
        }
        if (response.getRole() == NodeRole.NODE_ROLE_LEADER) {
            return 2;
        }
        return voter.slow ? 1 : 0;
    }

    /** Returns true if the voter has stopped responding, or claims to lead a term that has ended. */
    private boolean isOutdated(Voter voter) {
        ReplicaReportResponse own = voter.response;
        if (own == null || clock.monotonicNanos() - voter.respondedNanos > MAX_SILENCE.toNanos()) {
            return true;
        }
        return own.getRole() == NodeRole.NODE_ROLE_LEADER
                && responses().anyMatch(other -> other.getReady() && other.getTerm() > own.getTerm());
    }

    private Stream<ReplicaReportResponse> responses() {
        return voters.values().stream().flatMap(each -> Stream.ofNullable(each.response));
    }

    private Voter voter(String id) {
        return voters.computeIfAbsent(id, unknown -> new Voter());
    }

    private static String describe(Status status, Throwable failure) {
        if (Causes.of(failure).anyMatch(SSLException.class::isInstance)) {
            return "fails the TLS handshake (check the certificates)";
        }
        return switch (status.getCode()) {
            case UNIMPLEMENTED -> "is waiting to join its cluster";
            case DEADLINE_EXCEEDED -> "does not respond";
            default -> "cannot be reached (" + Causes.root(failure).getMessage() + ')';
        };
    }
}
