package io.serviceregistry.node.api.cluster;

import io.serviceregistry.node.core.view.CatalogView;

/** The revision, log index and registry time of the state that a response reflects. */
public record StateVersion(long revision, long logIndex, long timeMillis) {
    /** Returns the version of the state in a catalog view. */
    public static StateVersion of(CatalogView view) {
        return new StateVersion(
                view.image().revision(), view.image().logIndex(), view.image().timeMillis());
    }
}
