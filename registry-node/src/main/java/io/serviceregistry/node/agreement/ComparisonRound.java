package io.serviceregistry.node.agreement;

import io.serviceregistry.node.core.model.StateReport;
import io.serviceregistry.node.replication.Peers;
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
final class ComparisonRound {
    static final long MISSING_NANOS = Duration.ofSeconds(1).toNanos();
    static final long CONTESTED_NANOS = Duration.ofSeconds(5).toNanos();
    static final Duration ASK_FOR = Duration.ofMillis(500);

    /**
     * Delay before a digest is requested again. A follower applies entries after the leader, so the first request often comes too early.
     */
    static final long ASK_AGAIN_NANOS = Duration.ofMillis(50).toNanos();

    private final long logIndex;
    private final SortedSet<String> voters;
    private final Peers peers;
    private final long beganAtNanos;
    private final Map<String, Long> digests = new ConcurrentHashMap<>();
    private final Map<String, Asked> asked = new HashMap<>();

    private static final class Asked {
        private final long atNanos;
        private volatile boolean answered;

        Asked(long atNanos) {
            this.atNanos = atNanos;
        }
    }

    ComparisonRound(
            long logIndex, SortedSet<String> voters, String self, OptionalLong own, Peers peers, long nowNanos) {
        this.logIndex = logIndex;
        this.voters = voters;
        this.peers = peers;
        this.beganAtNanos = nowNanos;
        own.ifPresent(digest -> digests.put(self, digest));
    }

    long logIndex() {
        return logIndex;
    }

    /** Requests the digests that are still missing, and returns true if the round is complete. */
    boolean isOver(long nowNanos) {
        voters.stream().filter(voter -> !digests.containsKey(voter)).forEach(voter -> ask(voter, nowNanos));
        Map<Long, Integer> counts = new HashMap<>();
        int answered = 0;
        for (String voter : voters) {
            Long digest = digests.get(voter);
            if (digest != null) {
                counts.merge(digest, 1, Integer::sum);
                answered++;
            }
        }
        boolean majority = counts.values().stream().anyMatch(count -> 2 * count > voters.size());
        boolean contested = counts.size() > 1;
        if (answered == voters.size() || (majority && contested)) {
            return true;
        }
        return nowNanos - beganAtNanos >= (contested ? CONTESTED_NANOS : MISSING_NANOS);
    }

    /** Returns one report per voter, with a null digest if the voter has not provided one. */
    List<StateReport> reports() {
        List<StateReport> reports = new ArrayList<>();
        voters.forEach(voter -> reports.add(new StateReport(voter, digests.get(voter))));
        return reports;
    }

    private void ask(String voter, long nowNanos) {
        Asked last = asked.get(voter);
        if (last != null && (!last.answered || nowNanos - last.atNanos < ASK_AGAIN_NANOS)) {
            return;
        }
        Asked now = new Asked(nowNanos);
        asked.put(voter, now);
        var unused = peers.stateDigest(voter, logIndex, ASK_FOR).whenComplete((digest, failure) -> {
            if (failure == null) {
                digest.ifPresent(said -> digests.put(voter, said));
            }
            now.answered = true;
        });
    }
}
