package io.serviceregistry.node.protocol.xds;

import io.serviceregistry.node.api.view.InstanceRowCache;
import io.serviceregistry.node.api.view.InstanceRows;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.InstanceSizeEstimator;
import java.util.List;

/** Caches the members of each service, and encodes only the instances that have changed. Thread-safe. */
final class XdsMemberCache {
    /** Approximate heap size of a member without its instance. */
    private static final int MEMBER_BYTES = 200;

    private record Key(String remoteName, ServiceKey service, String endpoint) {}

    private final InstanceRowCache<Key, XdsMember> rows;

    XdsMemberCache(long maxBytes) {
        this.rows = new InstanceRowCache<>(maxBytes, key -> key.endpoint().length());
    }

    /** Returns the members of a name in one cluster, sorted by id. */
    List<XdsMember> of(String remoteName, CatalogView view, XdsResourceName name) {
        return rows.get(
                        new Key(remoteName, name.service(), name.endpoint()),
                        view,
                        name.service(),
                        instance -> XdsMember.of(instance, name.endpoint())
                                .map(member -> new InstanceRows.Row<>(
                                        member, List.of(), MEMBER_BYTES + InstanceSizeEstimator.of(instance))))
                .all();
    }
}
