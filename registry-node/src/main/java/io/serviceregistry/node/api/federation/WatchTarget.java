package io.serviceregistry.node.api.federation;

import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.view.CatalogView;

/**
 * The catalog that a federated watch should follow at one moment.
 *
 * @param from the epoch's view at that moment, with its age and origin but without permissions
 * @param healthy for a watch with failover, the number of healthy matching instances in that view; otherwise 0
 */
record WatchTarget(CatalogEpoch epoch, AuthorizedReadView from, int healthy) {
    long revision() {
        return from.view().image().revision();
    }

    /** Returns true if no instance has changed since an earlier view of the same epoch. */
    @SuppressWarnings("ReferenceEquality") // views share an unchanged table
    boolean hasContentOf(CatalogView earlier) {
        return earlier.image().revision() >= revision()
                || earlier.image().services() == from.view().image().services();
    }
}
