package io.serviceregistry.node.mirror;

import io.serviceregistry.node.core.view.CatalogView;
import java.util.OptionalLong;

/**
 * The content and the age of a mirror at one moment.
 *
 * @param view the instances of the namespace, with the revision, registry time and bootstrap id of the remote cluster. It has no leases,
 *     and its access policy is meaningless
 * @param clusterId the configured id of the remote cluster
 * @param ageMillis an upper bound on the age of the view, or empty if it is unknown, as after a restart
 * @param stale true if the age is unknown or exceeds {@code federation.stale-after}
 * @param changedRevision the revision of the last change set or reset of the feed. The view's revision is higher if the remote has
 *     since confirmed that its later revisions changed nothing in this namespace
 * @param firstResumableRevision the lowest revision from which a watch may resume without a snapshot. It is above the view's revision
 *     if the revision does not identify the content, because the mirror retains or has retained instances that the remote has lost
 */
public record MirrorView(
        CatalogView view,
        String clusterId,
        OptionalLong ageMillis,
        boolean stale,
        long changedRevision,
        long firstResumableRevision) {}
