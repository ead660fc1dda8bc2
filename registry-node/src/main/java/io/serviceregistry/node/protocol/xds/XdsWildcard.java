package io.serviceregistry.node.protocol.xds;

import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.common.ServiceKey;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The services that the wildcards of one stream list. If the namespace has too many, a listed service stays listed, so that a new one cannot
 * take its place and break its callers. Confined to the xDS thread.
 */
final class XdsWildcard {
    /** Estimated heap for the list and for its last sent version. The names are those of the catalog. */
    static final int ESTIMATED_BYTES = 2 * Integer.BYTES * XdsRequest.MAX_NAMES;

    private final XdsClientInfo client;
    private final XdsCounters counters;
    private final FairPushQueue pushes;
    private List<String> listed = List.of();

    XdsWildcard(XdsClientInfo client, XdsCounters counters, FairPushQueue pushes) {
        this.client = client;
        this.counters = counters;
        this.pushes = pushes;
    }

    /** Returns the services of the namespace's home. While its mirror is not synchronized, the listed services stay listed. */
    List<String> services(XdsEndpointSource home, Permissions permissions) {
        if (home instanceof XdsEndpointSource.Readable readable) {
            return services(readable.views().get(0));
        }
        listed = listed.stream()
                .filter(name -> home instanceof XdsEndpointSource.NotSynchronized
                        && permissions.canDiscover(new ServiceKey(client.namespace(), name)))
                .toList();
        return listed;
    }

    /** Returns the names of the services that exist and that the caller may discover, in ascending order. */
    List<String> services(AuthorizedReadView from) {
        List<String> first = new ArrayList<>();
        Iterator<ServiceKey> all = from.view().serviceKeys(client.namespace()).iterator();
        while (all.hasNext() && first.size() <= XdsRequest.MAX_NAMES) {
            ServiceKey service = all.next();
            pushes.chargeReads(1);
            if (from.permissions().canDiscover(service)) {
                first.add(service.service());
            }
        }
        if (first.size() <= XdsRequest.MAX_NAMES) {
            listed = List.copyOf(first);
            return listed;
        }
        SortedSet<String> names = new TreeSet<>();
        for (String name : listed) {
            ServiceKey service = new ServiceKey(client.namespace(), name);
            if (from.view().sizeOf(service) > 0 && from.permissions().canDiscover(service)) {
                names.add(name);
            }
        }
        for (int i = 0; names.size() < XdsRequest.MAX_NAMES; i++) {
            names.add(first.get(i));
        }
        counters.onOmission(
                XdsOmission.TOO_MANY_SERVICES,
                1,
                "services of namespace " + client.namespace() + " for client " + client.label(),
                XdsOmission.TOO_MANY_SERVICES.description());
        listed = List.copyOf(names);
        return listed;
    }
}
