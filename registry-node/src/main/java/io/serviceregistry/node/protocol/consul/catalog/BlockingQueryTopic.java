package io.serviceregistry.node.protocol.consul.catalog;

import io.serviceregistry.node.protocol.consul.model.ConsulIndexes;

/**
 * The part of the catalog that a Consul query reads. It determines the query's {@code X-Consul-Index} and the changes that wake it.
 *
 * <p>The index depends only on the replicated state, so it is the same on all nodes and never decreases. It is based on the revision of the
 * last change for a service, and on the current revision for everything else. It is that revision plus one, because clients treat 0 as an
 * error.
 */
public record BlockingQueryTopic(Kind kind, String name) {
    public static final BlockingQueryTopic NAMES = new BlockingQueryTopic(Kind.NAMES, "");
    public static final BlockingQueryTopic NODES = new BlockingQueryTopic(Kind.NODES, "");
    public static final BlockingQueryTopic EVERYTHING = new BlockingQueryTopic(Kind.EVERYTHING, "");

    public enum Kind {
        SERVICE,
        NODE,
        NAMES,
        /** The list of all Consul nodes. */
        NODES,
        /** The list of Consul nodes for a caller that may discover only some services, and so sees only their nodes. */
        NODES_OF_SERVICES,
        /** The checks in the named state, which is not {@code passing} or {@code any}. */
        FAILING_CHECKS,
        EVERYTHING
    }

    /** Returns the topic of the checks in a state. */
    public static BlockingQueryTopic ofChecks(String state) {
        return state.equals("any") || state.equals("passing")
                ? EVERYTHING
                : new BlockingQueryTopic(Kind.FAILING_CHECKS, state);
    }

    /** Returns the topic whose changes can alter what one caller sees of this one. */
    public BlockingQueryTopic seenBy(AuthorizedConsulCatalog authorized) {
        return kind == Kind.NODES && !authorized.mayDiscoverAll()
                ? new BlockingQueryTopic(Kind.NODES_OF_SERVICES, "")
                : this;
    }

    /** Returns true if a response may have an entry for each instance or Consul node. */
    public boolean isWholeCatalog() {
        return listsNodes() || kind == Kind.FAILING_CHECKS || kind == Kind.EVERYTHING;
    }

    public boolean listsNodes() {
        return kind == Kind.NODES || kind == Kind.NODES_OF_SERVICES;
    }

    /** Returns true if a local catalog cannot serve this topic, because the home of its namespace is a remote cluster. */
    public boolean isInRemoteHome(ConsulCatalog catalog) {
        return catalog.view().federation().homeOf(catalog.namespace()).isPresent();
    }

    public static long indexOf(long revision) {
        return revision + 1;
    }

    /**
     * Converts an index to its {@code X-Consul-Index} value by adding the cluster's {@linkplain ConsulIndexes#base base}, so that a query with another cluster's
     * index does not block. Index 1 is unchanged: it denotes the empty state, which is the same in every cluster.
     */
    public static long toHeader(long index, AuthorizedConsulCatalog authorized) {
        return index <= 1
                ? index
                : index + ConsulIndexes.of(authorized.readView().view()).base();
    }

    /**
     * Returns the index for a client's {@code index} parameter; the inverse of {@link #toHeader}. A value below this cluster's range is
     * unchanged: a {@code ModifyIndex} keeps its meaning, and the index of an earlier cluster is far ahead of every revision, so its query
     * returns immediately.
     */
    public static long fromHeader(long header, AuthorizedConsulCatalog authorized) {
        long index = header - ConsulIndexes.of(authorized.readView().view()).base();
        return index > 1 ? index : header;
    }

    public long index(ConsulCatalog catalog) {
        long serviceRevision = kind == Kind.SERVICE ? catalog.modifiedRevision(name) : 0;
        return indexOf(serviceRevision != 0 ? serviceRevision : catalog.revision());
    }

    /** Estimates the number of instances in a response. The list of service names counts as a small service. */
    public int estimateInstances(ConsulCatalog catalog) {
        return switch (kind) {
            case SERVICE ->
                catalog.resolve(name).stream()
                        .mapToInt(service -> catalog.view().sizeOf(catalog.key(service)))
                        .sum();
            case NODE -> catalog.indexes().byNode().get(name).size();
            case NODES -> catalog.changeRevisions().nodes().size();
            case FAILING_CHECKS -> {
                FailingChecks.InState failing = catalog.failingChecks().in(name);
                yield failing.instances().size()
                        + failing.nodes().size()
                        + catalog.failingChecks().preserved().size();
            }
            case NODES_OF_SERVICES, EVERYTHING -> catalog.view().size();
            case NAMES -> 16;
        };
    }

    /**
     * Returns an index since which the query's result has not changed, so a client with this or a higher index is up to date. Never greater
     * than {@link #index}.
     */
    public long unchangedSince(ConsulCatalog catalog) {
        ChangeRevisions revisions = catalog.changeRevisions();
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
                    case NODE -> Math.max(grantsRevision, revisions.ofNode(name));
                    case NAMES -> Math.max(grantsRevision, revisions.names());
                    case NODES -> Math.max(grantsRevision, revisions.nodeList());
                    case NODES_OF_SERVICES ->
                        Math.max(grantsRevision, Math.max(revisions.nodeList(), revisions.placements()));
                    case FAILING_CHECKS ->
                        Math.max(
                                grantsRevision, catalog.failingChecks().in(name).revision());
                    case EVERYTHING -> Math.max(grantsRevision, revisions.anyInstance());
                });
    }
}
