package io.serviceregistry.node.api.federation;

import io.serviceregistry.node.api.operation.WatchParameters;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.watch.WatchAuthorizer;
import io.serviceregistry.node.watch.WatchFilter;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * An authorized request for a federated watch. It is its own authorizer for the hubs that it follows, because only the local permissions
 * count, whichever catalog is watched.
 *
 * @param filter restricted to the services that the caller may see
 * @param visibility describes those services if the whole namespace is watched, and is empty otherwise
 * @param failover present for a watch with failover
 * @param targets supplies the catalog to follow, or throws if there is none
 */
record FederatedWatchRequest(
        WatchFilter filter,
        String visibility,
        Optional<FailoverQuery> failover,
        Supplier<WatchTarget> targets,
        WatchAuthorizer localAuthorizer,
        Supplier<CatalogView> localViews)
        implements WatchAuthorizer {

    @Override
    public Optional<RuntimeException> findDenial(CatalogView watched) {
        return findDenial();
    }

    Optional<RuntimeException> findDenial() {
        return localAuthorizer.findDenial(localViews.get());
    }

    boolean canResume(WatchTarget target, WatchParameters.ResumePoint point) {
        // Without a bootstrap id and a tag, the point may belong to another candidate that has the same cluster id.
        boolean anyCluster = failover.isPresent() && point.tag() == 0 && point.foundingId() == 0;
        return !anyCluster
                && target.epoch().canResume(point, target.revision(), visibility, localAuthorizer.unchangedSince());
    }
}
