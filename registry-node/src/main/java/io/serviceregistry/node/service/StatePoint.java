package io.serviceregistry.node.service;

import io.serviceregistry.node.core.view.CatalogView;

/** The revision, log index and registry time of the state that a response reflects. */
public record StatePoint(long revision, long logIndex, long timeMillis) {
    /** Returns the version of the state in a catalog view. */
    public static StatePoint of(CatalogView view) {
        return new StatePoint(
                view.image().revision(), view.image().logIndex(), view.image().timeMillis());
    }
}
