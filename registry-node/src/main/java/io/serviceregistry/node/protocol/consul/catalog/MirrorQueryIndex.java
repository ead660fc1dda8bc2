package io.serviceregistry.node.protocol.consul.catalog;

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

    public static MirrorQueryIndex of(long index, BlockingQueryTopic topic, AuthorizedConsulCatalog authorized) {
        ConsulCatalog catalog = authorized.catalog();
        int instances = topic.equals(BlockingQueryTopic.NAMES)
                ? catalog.view().size()
                : topic.seenBy(authorized).estimateInstances(catalog);
        // A removal and a new grant both raise the value, so that the header rarely decreases.
        long variant = authorized.readView().view().permissionsRevision() - instances - 1;
        return new MirrorQueryIndex(index, Math.floorMod(variant, VARIANTS));
    }

    /** Parses a client's {@code index} parameter. The index is negative if the value is below the range of the mirrored cluster. */
    public static MirrorQueryIndex fromHeader(long header, ConsulCatalog catalog) {
        long value = header - catalog.view().bootstrapId();
        return new MirrorQueryIndex(Math.floorDiv(value, VARIANTS), Math.floorMod(value, VARIANTS));
    }

    public long toHeader(ConsulCatalog catalog) {
        return catalog.view().bootstrapId() + index * VARIANTS + variant;
    }
}
