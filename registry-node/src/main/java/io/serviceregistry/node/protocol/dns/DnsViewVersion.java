package io.serviceregistry.node.protocol.dns;

import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.view.CatalogView;

/**
 * Identifies the content and the grants of a view, for the caches of one cluster. The revision alone does not identify them in a mirror:
 * it restarts if the remote loses its data, and it changes neither with the local grants nor when retained instances are removed.
 */
record DnsViewVersion(long bootstrapId, long revision, long permissionsRevision, int instances) {
    static DnsViewVersion of(AuthorizedReadView from) {
        CatalogView view = from.view();
        return new DnsViewVersion(view.bootstrapId(), from.state().revision(), view.permissionsRevision(), view.size());
    }
}
