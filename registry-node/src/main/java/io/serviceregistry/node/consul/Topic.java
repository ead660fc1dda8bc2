package io.serviceregistry.node.consul;

import io.serviceregistry.node.service.CatalogReads;

/**
 * What a query is about, which decides its {@code X-Consul-Index} and what ends its wait.
 *
 * <p>The index follows from the state alone, so all nodes tell the same and it never goes back: the revision of a service's last change,
 * and for all else the revision of the state that answers. It is one more than that revision, as clients take 0 for an error.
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
     * Adds the founding id, so that a query with the index of another cluster does not block. Index 1 stands for the empty state,
     * which is the same in every cluster.
     */
    static long toHeader(long index, Seen seen) {
        return index <= 1 ? index : index + seen.from().view().foundingId();
    }

    /**
     * The inverse of {@link #toHeader}. A lower number stays as it is: a {@code ModifyIndex} keeps its meaning, and the index of an
     * earlier cluster is far ahead of every revision, so its query returns immediately.
     */
    static long fromHeader(long header, Seen seen) {
        long index = header - seen.from().view().foundingId();
        return index > 1 ? index : header;
    }

    long index(Catalog catalog) {
        long own = kind == Kind.SERVICE ? catalog.modifiedRevision(name) : 0;
        return indexOf(own != 0 || kind == Kind.NOTHING ? own : catalog.revision());
    }

    /** About how many instances a response lists. The list of names counts as a small service. */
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

    /** Who was told this index or a higher one has the answer that he would get now. Never above {@link #index}. */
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
