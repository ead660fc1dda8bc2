package io.serviceregistry.node.mirror;

import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.List;

/** Sets the content and the age of a mirror, in place of an importer. */
public record ManualMirror(NamespaceMirror mirror) {
    /** Replaces the content with a snapshot whose revision identifies it. */
    public void replace(CatalogView view, String clusterId) {
        replace(view, clusterId, view.image().revision());
    }

    public void replace(CatalogView view, String clusterId, long firstResumableRevision) {
        mirror.replace(view, clusterId, firstResumableRevision, mirror.confirmedAtNanos());
    }

    public void advance(CatalogView view, List<ChangeSet> changes) {
        mirror.advance(view, changes, mirror.current().orElseThrow().firstResumableRevision());
    }

    public void confirm(long atNanos) {
        mirror.confirm(atNanos);
        mirror.notifyListeners();
    }
}
