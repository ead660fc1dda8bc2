package io.serviceregistry.node.sim;

import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import org.jspecify.annotations.Nullable;

/**
 * Corrupts the in-memory state of one node, like a bit flip. The changed value appears in no response, so all other guarantees can still be
 * checked. Unless a restart rebuilds its state first, the node must be detected and stop serving.
 */
final class SimStateCorruption {
    /**
     * Maximum number of log entries until a corruption is detected. Covers the interval between consistency checks, plus the seconds that a
     * check may take under faults.
     */
    private static final long DETECT_WITHIN_ENTRIES = 10L * SimNode.COMPARE_EVERY;

    private final SimCluster cluster;
    private final SimWorld world;
    private @Nullable SimNode victim;
    private long starts;
    private long atIndex;
    private long term;
    private long termStartIndex;
    private long entriesToDetect = -1;

    SimStateCorruption(SimCluster cluster) {
        this.cluster = cluster;
        this.world = cluster.world();
    }

    /** Corrupts the state of a node that is up, choosing the leader half of the time. */
    void inject() {
        SimNode node = world.oneIn(2) ? cluster.leader().orElseGet(cluster::anyNode) : cluster.anyNode();
        if (!node.isUp()) {
            world.after(world.between(10, 100), this::inject);
            return;
        }
        cluster.record("damage to " + node.id());
        victim = node;
        starts = node.starts();
        atIndex = node.corruptState();
    }

    /** Returns true once the state of a node has been corrupted. */
    boolean isInjected() {
        return victim != null;
    }

    /** Returns true if the node's state was corrupted and the node has not restarted since. */
    boolean isCorrupt(SimNode node) {
        return node == victim && node.starts() == starts;
    }

    /** Returns true if the node's state was ever corrupted, even before a restart. */
    boolean wasCorrupted(SimNode node) {
        return node == victim;
    }

    /** Records that a consistency check has detected the corrupted node. */
    void onDetected(SimNode node) {
        if (entriesToDetect < 0) {
            entriesToDetect = node.views().current().image().logIndex() + 1 - atIndex;
        }
    }

    /**
     * Checks, after a node has applied an entry, that a corrupted node has not stayed trusted for too long. As the guarantee states, the
     * limit starts again with each leader: a check that waits for an unreachable node ends with its leader's term.
     */
    void onApply(SimNode node, long entryTerm, long index) {
        if (node == victim && entryTerm > term) {
            termStartIndex = term == 0 ? 0 : index;
            term = entryTerm;
        }
        if (node.membershipChanges()) {
            atIndex = Math.max(atIndex, index); // no consistency checks run during a membership change
        } else if (isCorrupt(node)
                && node.isTrusted()
                && index > Math.max(atIndex, termStartIndex) + DETECT_WITHIN_ENTRIES) {
            throw new AssertionError("DivergenceIsFound: " + node.id() + " was damaged at " + atIndex
                    + " and is still trusted at " + index);
        }
    }

    /** Returns the digest that a node would have without the corruption. */
    long uncorruptedDigest(SimNode node, StateImage image) {
        return isCorrupt(node) ? new RegistryState(with(image, -1)).digest() : image.digest();
    }

    /** Returns a copy of the image in which {@code change} is added to the corruptible value. */
    static StateImage with(StateImage image, long change) {
        return AlteredImages.withDedupHorizonMoved(image, change);
    }

    /** Returns the number of log entries between corruption and detection, or a negative number if the node crashed first. */
    long entriesToDetect() {
        return entriesToDetect;
    }
}
