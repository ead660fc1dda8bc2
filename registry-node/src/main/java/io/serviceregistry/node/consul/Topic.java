package io.serviceregistry.node.consul;

import io.serviceregistry.node.service.CatalogReads;

/**
 * The part of the catalog that a Consul query reads. It determines the query's {@code X-Consul-Index} and the changes that wake it.
 *
 * <p>The index depends only on the replicated state, so it is the same on all nodes and never decreases. It is based on the revision of the
 * last change for a service, and on the current revision for everything else. It is that revision plus one, because clients treat 0 as an
 * error.
 */
record Topic(Kind kind, String name) {
    static final Topic NAMES = new Topic(Kind.NAMES, "");
    static final Topic EVERYTHING = new Topic(Kind.EVERYTHING, "");
    static final Topic NOTHING = new Topic(Kind.NOTHING, "");

    enum Kind {
        SERVICE,
        NODE,
        NAMES,
        EVERYTHING,
        NOTHING
    }

    static long indexOf(long revision) {
        return revision + 1;
    }

    /**
     * Converts an index to its {@code X-Consul-Index} value by adding the cluster's bootstrap id, so that a query with another cluster's
     * index does not block. Index 1 is unchanged: it denotes the empty state, which is the same in every cluster.
     */
    static long toHeader(long index, Seen seen) {
        return index <= 1 ? index : index + seen.from().view().foundingId();
    }

    /**
     * Returns the index for a client's {@code index} parameter; the inverse of {@link #toHeader}. A value below this cluster's range is
     * unchanged: a {@code ModifyIndex} keeps its meaning, and the index of an earlier cluster is far ahead of every revision, so its query
     * returns immediately.
     */
    static long fromHeader(long header, Seen seen) {
        long index = header - seen.from().view().foundingId();
        return index > 1 ? index : header;
    }

    long index(Catalog catalog) {
        long own = kind == Kind.SERVICE ? catalog.modifiedRevision(name) : 0;
        return indexOf(own != 0 || kind == Kind.NOTHING ? own : catalog.revision());
    }

    /** Estimates the number of instances in a response. The list of service names counts as a small service. */
    int instances(Catalog catalog) {
        return switch (kind) {
            case SERVICE ->
                catalog.meantBy(name).stream()
                        .mapToInt(service -> catalog.view().sizeOf(catalog.key(service)))
                        .sum();
            case NODE -> catalog.lookups().byNode().of(name).size();
            case EVERYTHING -> catalog.view().size();
            case NAMES, NOTHING -> 16;
        };
    }

    /**
     * Returns an index since which the query's result has not changed, so a client with this or a higher index is up to date. Never greater
     * than {@link #index}.
     */
    long unchangedSince(Catalog catalog) {
        Catalog.Marks marks = catalog.marks();
        long rights = CatalogReads.rightsRevision(catalog.view());
        return indexOf(
                switch (kind) {
                    case SERVICE ->
                        catalog.meantBy(name).stream()
                                .mapToLong(catalog::modifiedRevision)
                                .reduce(
                                        catalog.modifiedRevision(name) != 0 ? 0 : Math.max(rights, marks.vanished()),
                                        Math::max);
                    case NODE -> Math.max(rights, marks.nodes().getOrDefault(name, marks.vanished()));
                    case NAMES -> Math.max(rights, marks.names());
                    case EVERYTHING -> Math.max(rights, marks.anything());
                    case NOTHING -> 0;
                });
    }
}
