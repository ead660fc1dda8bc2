package io.serviceregistry.node.watch;

/**
 * How much a watch sends at once.
 *
 * @param coalesceBeyond a reader that is behind by so many revisions is told what they come to
 * @param maxEvents of one content; a revision has as many as it has, in several
 * @param maxBytes of the changes of one step, roughly; a step is sent in {@linkplain #partBytes parts}
 */
public record StepLimits(int coalesceBeyond, int maxEvents, long maxBytes) {
    /**
     * A thousand revisions are a fraction of a second at the highest rates measured: whoever is further behind is slow. A step
     * is larger than a part because a reader makes a new state for each step, and because only the changes of one step are coalesced.
     */
    static final StepLimits DEFAULT = new StepLimits(1_000, 500, 256 << 10);

    /**
     * A door keeps a copy of the last part for each reader who does not read, outside every room, and a connection may have a thousand
     * of them. Small parts bound that without making any watch wait for another one.
     */
    private static final int MAX_PART_BYTES = 8 << 10;

    /** Of one content, roughly, and exceeded by one instance at most. */
    long partBytes() {
        return Math.min(maxBytes, MAX_PART_BYTES);
    }
}
