package io.serviceregistry.node.protocol.xds;

import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.protocol.common.BoundedCache;
import java.util.Comparator;
import java.util.List;

/** Encodes each resource once for all streams, and an endpoint list once per push interval. Confined to the xDS thread. */
final class XdsResourceCache {
    private static final int ENTRY_BYTES = 300;

    /**
     * The namespace and the zone are empty unless the resource depends on them. Comparable, so that lookups stay fast if a client chooses
     * names with equal hash codes.
     */
    private record Key(XdsResourceType type, String name, String namespace, String zone) implements Comparable<Key> {
        private static final Comparator<Key> ORDER = Comparator.comparing(Key::type)
                .thenComparing(Key::name)
                .thenComparing(Key::namespace)
                .thenComparing(Key::zone);

        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }
    }

    private final BoundedCache<Key, XdsResource> resources;
    private final XdsEndpointEncoder endpoints;
    private final XdsChangeNotifier changes;
    private final FairPushQueue pushes;

    XdsResourceCache(long maxBytes, XdsChangeNotifier changes, FairPushQueue pushes, XdsCounters counters) {
        // The key repeats parts of the resource, which matters if that has a long name and little else.
        this.resources = new BoundedCache<>(
                maxBytes,
                (key, resource) -> ENTRY_BYTES
                        + resource.bytes().size()
                        + Math.min(1_000, 2 * resource.bytes().size()));
        this.endpoints = new XdsEndpointEncoder(maxBytes, counters);
        this.changes = changes;
        this.pushes = pushes;
    }

    /** Returns the listener, route configuration or cluster of a name. */
    XdsResource config(XdsResourceType type, String name) {
        return resources.get(new Key(type, name, "", ""), any -> true, () -> XdsConfigEncoder.encode(type, name));
    }

    /**
     * Returns the endpoints of a name for a client in a zone. They are from the given view, or from an older one if the next notification of
     * the service is pending. The caller must listen to the service.
     */
    XdsResource endpoints(XdsResourceName name, String clientZone, CatalogView view) {
        String zone = name.minInZone() == 0 ? "" : clientZone;
        return resources.getVersion(
                new Key(XdsResourceType.ENDPOINTS, name.text(), name.service().namespace(), zone),
                changes.generation(name.service()),
                () -> {
                    List<InstanceView> instances = view.instancesOf(name.service());
                    pushes.chargeReads(instances.size());
                    return endpoints.encode(name, zone, instances);
                });
    }
}
