package io.serviceregistry.node.watch;

/**
 * Resource limits for the watches of a node.
 *
 * @param maxChanges maximum number of instance changes retained in the change log
 * @param maxBytes approximate maximum size of the retained changes
 * @param maxWatches maximum number of open watches
 * @param batch size limits for the batches and messages of each watch
 */
public record WatchLimits(int maxChanges, long maxBytes, int maxWatches, WatchBatchLimits batch) {
    public WatchLimits(int maxChanges, long maxBytes, int maxWatches) {
        this(maxChanges, maxBytes, maxWatches, WatchBatchLimits.DEFAULT);
    }
}
