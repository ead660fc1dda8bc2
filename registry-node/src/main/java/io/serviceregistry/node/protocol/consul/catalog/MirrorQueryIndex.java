package io.serviceregistry.node.protocol.consul.catalog;

import io.serviceregistry.node.protocol.consul.model.ConsulIndexes;

/**
 * The {@code X-Consul-Index} of a query on a mirror.
 *
 * <p>The result of such a query can change without a new revision of the remote: instances that were retained after the remote lost its
 * data are removed, or the local grants change. Clients ignore a response whose index has not changed, so the low bits of the header
 * reflect the number of instances and the revision of the local grants. Both are the same on all nodes whose mirrors are up to date.
 *
 * @param index the {@linkplain BlockingQueryTopic#index index} that is based on the remote's revisions
 * @param variant the low bits
 */
public record MirrorQueryIndex(long index, long variant) {
    private static final int VARIANTS = 1 << 10;

    /** The header holds the index modulo this, because a restore raises the revisions of the remote to 13 digits. */
    private static final long INDEXES = 1L << 35;

    public static MirrorQueryIndex of(long index, BlockingQueryTopic topic, AuthorizedConsulCatalog authorized) {
        ConsulCatalog catalog = authorized.catalog();
        int instances = topic.equals(BlockingQueryTopic.NAMES)
                ? catalog.view().size()
                : topic.seenBy(authorized).estimateInstances(catalog);
        // A removal and a new grant both raise the value, so that the header rarely decreases.
        long variant = authorized.readView().view().permissionsRevision() - instances - 1;
        return new MirrorQueryIndex(index, Math.floorMod(variant, VARIANTS));
    }

    /**
     * Parses a client's {@code index} parameter, as the index that is nearest to the topic's current one. The index is negative if the value
     * is outside the range of the mirrored cluster.
     */
    public static MirrorQueryIndex fromHeader(long header, BlockingQueryTopic topic, ConsulCatalog catalog) {
        long value = header - ConsulIndexes.of(catalog.view()).base();
        if (value < 0 || value >= INDEXES * VARIANTS) {
            return new MirrorQueryIndex(-1, 0);
        }
        long lowest = topic.index(catalog) - INDEXES / 2;
        return new MirrorQueryIndex(lowest + Math.floorMod(value / VARIANTS - lowest, INDEXES), value % VARIANTS);
    }

    public long toHeader(ConsulCatalog catalog) {
        return ConsulIndexes.of(catalog.view()).base() + index % INDEXES * VARIANTS + variant;
    }
}
