package io.serviceregistry.node.watch;

/**
 * Size limits for the batches and messages of a watch.
 *
 * @param coalesceLag the lag, in revisions, from which a watcher receives coalesced changes
 * @param maxEvents maximum number of events per message; a larger revision is split across messages
 * @param maxBytes approximate maximum size of a batch, which is sent in {@linkplain #messageBytes smaller messages}
 */
public record WatchBatchLimits(int coalesceLag, int maxEvents, long maxBytes) {
    /**
     * Default limits. A thousand revisions take a fraction of a second at peak throughput, so a watcher further behind is slow. A batch is
     * larger than a message because the client rebuilds its state once per batch, and because changes are coalesced only within a batch.
     */
    static final WatchBatchLimits DEFAULT = new WatchBatchLimits(1_000, 500, 256 << 10);

    /** Maximum size of a watch message. A slow watcher pins its last message in response memory, and thousands of them must fit. */
    private static final int MAX_MESSAGE_BYTES = 8 << 10;

    /**
     * Maximum number of buffered events across all watches. A slow watcher retains the events of its current batch, at about 50 bytes each.
     */
    private static final int MAX_TOTAL_EVENTS = 250_000;

    private static final int MIN_EVENTS = 25;

    /** Returns these limits, with smaller batches if very many watches are open. */
    WatchBatchLimits sharedBy(int watches) {
        int share = Math.max(MIN_EVENTS, MAX_TOTAL_EVENTS / Math.max(1, watches));
        return share < maxEvents ? new WatchBatchLimits(coalesceLag, share, maxBytes) : this;
    }

    /** Returns the approximate maximum size of one watch message, which may be exceeded by at most one instance. */
    long messageBytes() {
        return Math.min(maxBytes, MAX_MESSAGE_BYTES);
    }
}
