package io.serviceregistry.node.protocol.consul.catalog;

/**
 * The part of the catalog that a Consul query reads. It determines the query's {@code X-Consul-Index} and the changes that wake it.
 *
 * <p>The index depends only on the replicated state, so it is the same on all nodes and never decreases. It is based on the revision of the
 * last change for a service, and on the current revision for everything else. It is that revision plus one, because clients treat 0 as an
 * error.
 */
public record BlockingQueryTopic(Kind kind, String name) {
    public static final BlockingQueryTopic NAMES = new BlockingQueryTopic(Kind.NAMES, "");
    public static final BlockingQueryTopic EVERYTHING = new BlockingQueryTopic(Kind.EVERYTHING, "");
    public static final BlockingQueryTopic NOTHING = new BlockingQueryTopic(Kind.NOTHING, "");

    public enum Kind {
        SERVICE,
        NODE,
        NAMES,
        EVERYTHING,
        NOTHING
    }

    /** Returns true if a local catalog cannot serve this topic, because the home of its namespace is a remote cluster. */
    public boolean isInRemoteHome(ConsulCatalog catalog) {
        return kind != Kind.NOTHING
                && catalog.view().federation().homeOf(catalog.namespace()).isPresent();
    }

    public static long indexOf(long revision) {
        return revision + 1;
    }

    /**
     * Converts an index to its {@code X-Consul-Index} value by adding the cluster's bootstrap id, so that a query with another cluster's
     * index does not block. Index 1 is unchanged: it denotes the empty state, which is the same in every cluster.
     */
    public static long toHeader(long index, AuthorizedConsulCatalog authorized) {
        return index <= 1 ? index : index + authorized.readView().view().bootstrapId();
    }

    /**
     * Returns the index for a client's {@code index} parameter; the inverse of {@link #toHeader}. A value below this cluster's range is
     * unchanged: a {@code ModifyIndex} keeps its meaning, and the index of an earlier cluster is far ahead of every revision, so its query
     * returns immediately.
     */
    public static long fromHeader(long header, AuthorizedConsulCatalog authorized) {
        long index = header - authorized.readView().view().bootstrapId();
        return index > 1 ? index : header;
    }

    public long index(ConsulCatalog catalog) {
        long serviceRevision = kind == Kind.SERVICE ? catalog.modifiedRevision(name) : 0;
        return indexOf(serviceRevision != 0 || kind == Kind.NOTHING ? serviceRevision : catalog.revision());
    }

    /** Estimates the number of instances in a response. The list of service names counts as a small service. */
    public int estimateInstances(ConsulCatalog catalog) {
        return switch (kind) {
            case SERVICE ->
                catalog.resolve(name).stream()
                        .mapToInt(service -> catalog.view().sizeOf(catalog.key(service)))
                        .sum();
            case NODE -> catalog.indexes().byNode().get(name).size();
            case EVERYTHING -> catalog.view().size();
            case NAMES, NOTHING -> 16;
        };
    }

    /**
     * Returns an index since which the query's result has not changed, so a client with this or a higher index is up to date. Never greater
     * than {@link #index}.
     */
    public long unchangedSince(ConsulCatalog catalog) {
        ConsulCatalog.ChangeRevisions revisions = catalog.changeRevisions();
        // The revision of the local grants is not comparable with those of a mirror; see MirrorQueryIndex.
        long grantsRevision = catalog.build().mirrored() ? 0 : catalog.view().permissionsRevision();
        return indexOf(
                switch (kind) {
                    case SERVICE ->
                        catalog.resolve(name).stream()
                                .mapToLong(catalog::modifiedRevision)
                                .reduce(
                                        catalog.modifiedRevision(name) != 0
                                                ? 0
                                                : Math.max(grantsRevision, revisions.emptied()),
                                        Math::max);
                    case NODE -> Math.max(grantsRevision, revisions.nodes().getOrDefault(name, revisions.emptied()));
                    case NAMES -> Math.max(grantsRevision, revisions.names());
                    case EVERYTHING -> Math.max(grantsRevision, revisions.anyInstance());
                    case NOTHING -> 0;
                });
    }
}
