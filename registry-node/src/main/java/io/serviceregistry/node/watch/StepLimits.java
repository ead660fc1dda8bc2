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

    /** A slow reader holds its last part in the response budget. Small parts let thousands of them fit. */
    private static final int MAX_PART_BYTES = 8 << 10;

    /** A slow reader also holds the events of its step, about 50 bytes each. This bounds their sum over all watches. */
    private static final int MAX_EVENTS_OF_ALL = 250_000;

    private static final int MIN_EVENTS = 25;

    /** These limits, with smaller steps if very many watches are open. */
    StepLimits sharedBy(int watches) {
        int share = Math.max(MIN_EVENTS, MAX_EVENTS_OF_ALL / Math.max(1, watches));
        return share < maxEvents ? new StepLimits(coalesceBeyond, share, maxBytes) : this;
    }

    /** Of one content, roughly, and exceeded by one instance at most. */
    long partBytes() {
        return Math.min(maxBytes, MAX_PART_BYTES);
    }
}
