package io.serviceregistry.node.consistency;

import io.serviceregistry.node.core.state.StateImage;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * This node's most recent state digests, recorded at a fixed interval of log indexes. Written by the apply thread; any thread may read.
 *
 * <p>The digests describe the current in-memory state, so they must be cleared when a snapshot is restored.
 */
public final class DigestHistory {
    /**
     * Number of digests retained. A consistency check may wait seconds for a node; at one digest per 20 entries, this covers 1,000 entries
     * per second.
     */
    static final int MAX_DIGESTS = 512;

    private final long interval;
    private final SortedMap<Long, Long> digests = new TreeMap<>();

    /** Records a digest at every multiple of {@code interval}, which must be the same on all nodes for the digests to be comparable. */
    public DigestHistory(long interval) {
        this.interval = interval;
    }

    /** Records the digest of a state if its log index is a multiple of the interval. */
    void record(StateImage image) {
        if (image.logIndex() % interval != 0) {
            return;
        }
        synchronized (this) {
            digests.put(image.logIndex(), image.digest());
            if (digests.size() > MAX_DIGESTS) {
                digests.remove(digests.firstKey());
            }
        }
    }

    /** Returns the digest at a log index, or empty if it was not recorded (yet) or has been evicted. */
    public synchronized OptionalLong at(long logIndex) {
        Long digest = digests.get(logIndex);
        return digest == null ? OptionalLong.empty() : OptionalLong.of(digest);
    }

    /** Returns the log index of the latest recorded digest, or 0 if there is none. */
    synchronized long newestIndex() {
        return digests.isEmpty() ? 0 : digests.lastKey();
    }

    synchronized void clear() {
        digests.clear();
    }
}
