package io.serviceregistry.node.api.federation;

import io.serviceregistry.node.api.view.AuthorizedReadView;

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
}
