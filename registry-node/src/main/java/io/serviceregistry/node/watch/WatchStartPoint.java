package io.serviceregistry.node.watch;

import io.serviceregistry.node.core.view.CatalogView;
import java.util.Optional;

/** The starting point of a watch. {@code view} is sent as a snapshot, unless the watcher can {@code resume} an earlier watch. */
public record WatchStartPoint(CatalogView view, Optional<Resume> resume, WatchAuthorizer authorizer) {
    /** The revision that a watcher reached in an earlier watch. It is meaningless here unless it belongs to the same cluster. */
    public record Resume(long revision, boolean sameCluster) {}
}
