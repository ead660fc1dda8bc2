package io.serviceregistry.bench.robustness.checker;

import io.serviceregistry.bench.cluster.GuaranteeViolation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Checks that nodes report the same state digest at the same applied log index. Thread-safe. */
public final class DigestChecker {
    private static final int MAX_INDEXES = 20_000; // a node that lags by more is not compared

    private final SortedMap<Long, Map<String, String>> digests = new TreeMap<>();
    private final List<GuaranteeViolation> violations = new ArrayList<>();
    private long compared;

    /** Records a node's state digest at a log index, and compares it with the digests already recorded for that index. */
    public synchronized void add(String node, long logIndex, String digest) {
        Map<String, String> here = digests.computeIfAbsent(logIndex, index -> new HashMap<>());
        here.forEach((other, otherDigest) -> {
            if (!other.equals(node)) {
                compared++;
            }
            if (!otherDigest.equals(digest)) {
                violations.add(new GuaranteeViolation(
                        "SameDigestAtSameIndex",
                        "at log index " + logIndex + ", " + other + " has the digest " + otherDigest + ", but " + node
                                + " has " + digest));
            }
        });
        here.put(node, digest);
        if (digests.size() > MAX_INDEXES) {
            digests.remove(digests.firstKey());
        }
    }

    public synchronized boolean hasDigestAt(long logIndex) {
        return digests.containsKey(logIndex);
    }

    /** Returns true if {@code nodes} nodes have reported the same state digest at one log index, at or after {@code logIndex}. */
    public synchronized boolean allMatchSince(long logIndex, int nodes) {
        return digests.tailMap(logIndex).values().stream()
                .anyMatch(here -> here.size() == nodes
                        && here.values().stream().distinct().count() == 1);
    }

    /** Returns the number of digest pairs compared so far. */
    public synchronized long compared() {
        return compared;
    }

    public synchronized List<GuaranteeViolation> violations() {
        return List.copyOf(violations);
    }
}
