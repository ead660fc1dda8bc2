package io.serviceregistry.node.consistency;

import io.serviceregistry.node.core.cluster.DigestReport;
import io.serviceregistry.node.replication.PeerTransport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * One consistency check in progress: requests the state digest of each voter until it responds or the round ends. Confined to the proposer
 * thread, but responses may arrive on any thread.
 *
 * <p>The round ends as soon as all voters have responded, or a majority has outvoted a differing digest. Otherwise it waits briefly for
 * unreachable nodes. It waits longer if digests differ without a majority, because then all responding nodes stop serving, and one more
 * response may clear some of them.
 */
final class ConsistencyCheckRound {
    static final long MISSING_WAIT_NANOS = Duration.ofSeconds(1).toNanos();
    static final long CONFLICT_WAIT_NANOS = Duration.ofSeconds(5).toNanos();
    static final Duration REQUEST_TIMEOUT = Duration.ofMillis(500);

    /**
     * Delay before a digest is requested again. A follower applies entries after the leader, so the first request often comes too early.
     */
    static final long RETRY_NANOS = Duration.ofMillis(50).toNanos();

    private final long logIndex;
    private final SortedSet<String> voters;
    private final PeerTransport peers;
    private final long startNanos;
    private final Map<String, Long> digests = new ConcurrentHashMap<>();
    private final Map<String, Request> requests = new HashMap<>();

    private static final class Request {
        private final long atNanos;
        private volatile boolean responded;

        Request(long atNanos) {
            this.atNanos = atNanos;
        }
    }

    ConsistencyCheckRound(
            long logIndex,
            SortedSet<String> voters,
            String self,
            OptionalLong own,
            PeerTransport peers,
            long nowNanos) {
        this.logIndex = logIndex;
        this.voters = voters;
        this.peers = peers;
        this.startNanos = nowNanos;
        own.ifPresent(digest -> digests.put(self, digest));
    }

    long logIndex() {
        return logIndex;
    }

    /** Requests the digests that are still missing, and returns true if the round is complete. */
    boolean poll(long nowNanos) {
        voters.stream().filter(voter -> !digests.containsKey(voter)).forEach(voter -> requestDigest(voter, nowNanos));
        Map<Long, Integer> counts = new HashMap<>();
        int responded = 0;
        for (String voter : voters) {
            Long digest = digests.get(voter);
            if (digest != null) {
                counts.merge(digest, 1, Integer::sum);
                responded++;
            }
        }
        boolean majority = counts.values().stream().anyMatch(count -> 2 * count > voters.size());
        boolean conflict = counts.size() > 1;
        if (responded == voters.size() || (majority && conflict)) {
            return true;
        }
        return nowNanos - startNanos >= (conflict ? CONFLICT_WAIT_NANOS : MISSING_WAIT_NANOS);
    }

    /** Returns one report per voter, with a null digest if the voter has not provided one. */
    List<DigestReport> reports() {
        List<DigestReport> reports = new ArrayList<>();
        voters.forEach(voter -> reports.add(new DigestReport(voter, digests.get(voter))));
        return reports;
    }

    private void requestDigest(String voter, long nowNanos) {
        Request last = requests.get(voter);
        if (last != null && (!last.responded || nowNanos - last.atNanos < RETRY_NANOS)) {
            return;
        }
        Request now = new Request(nowNanos);
        requests.put(voter, now);
        var unused = peers.stateDigest(voter, logIndex, REQUEST_TIMEOUT).whenComplete((digest, failure) -> {
            if (failure == null) {
                digest.ifPresent(value -> digests.put(voter, value));
            }
            now.responded = true;
        });
    }
}
