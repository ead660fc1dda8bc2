package io.serviceregistry.node.watch;

import io.serviceregistry.node.core.view.CatalogView;
import java.util.Optional;

/** Whether a reader may still be told what his watch shows. Thread-safe and quick: it is asked before everything that is sent. */
public interface WatchPermit {
    /** Why the watch ends in this state; empty while it goes on. */
    Optional<RuntimeException> findEnd(CatalogView newest);

    /** The caller whose share of the node's watches this watch uses. */
    default String caller() {
        return "";
    }

    /** A reader whose state is older than this revision may have been shown other services, and gets a new one. */
    default long unchangedSince() {
        return 0;
    }
}
