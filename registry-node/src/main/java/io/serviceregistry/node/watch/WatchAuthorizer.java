package io.serviceregistry.node.watch;

import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.Optional;
import java.util.function.Predicate;

/** Checks that a watcher is still authorized to receive its watch. Called before every message, so it must be fast. Thread-safe. */
public interface WatchAuthorizer {
    /** Returns the error with which the watch must be closed in the given state, or empty if it may continue. */
    Optional<RuntimeException> findDenial(CatalogView newest);

    /** Returns the caller whose fair share of the node's watch limit this watch counts against. */
    default String caller() {
        return "";
    }

    /**
     * Returns the oldest revision from which the watcher may resume. An older state may reflect other permissions, and requires a resync.
     */
    default long unchangedSince() {
        return 0;
    }

    /** Returns a test of whether the watcher may learn that a service exists in a state, even if it does not watch that service. */
    default Predicate<ServiceKey> visibleIn(CatalogView view) {
        return service -> false;
    }
}
