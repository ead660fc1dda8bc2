package io.serviceregistry.node.watch;

import io.serviceregistry.node.core.view.CatalogView;
import java.util.Optional;

/**
 * The starting point of a watch.
 *
 * @param view the state to send as a snapshot, unless the watcher can resume
 * @param resume the watcher's position from an earlier watch, if any
 */
public record WatchStartPoint(CatalogView view, Optional<Resume> resume, WatchAuthorizer authorizer) {
    /**
     * The position that a watcher reached in an earlier watch.
     *
     * @param sameCluster false if the revision belongs to a different cluster, and so is meaningless here
     */
    public record Resume(long revision, boolean sameCluster) {}
}
