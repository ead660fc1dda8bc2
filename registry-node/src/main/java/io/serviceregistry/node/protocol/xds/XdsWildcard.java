package io.serviceregistry.node.protocol.xds;

import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.common.ServiceKey;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The services that the wildcards of one stream list. If the namespace has too many, a listed service stays listed, so that a new one cannot
 * take its place and break its callers. A client that reconnects reveals its services by subscribing to their endpoints, so the
 * first list of such a namespace waits briefly for that request. Confined to the xDS thread.
 */
final class XdsWildcard {
    static final int MAX_SERVICES = 1_000;

    /** Estimated heap for the list and for its last sent version. The names are those of the catalog. */
    static final int ESTIMATED_BYTES = 2 * Integer.BYTES * MAX_SERVICES;

    private final XdsClientInfo client;
    private final XdsCounters counters;
    private final FairPushQueue pushes;
    private List<String> listed = List.of();
    private boolean resumed;
    private boolean waiting;

    XdsWildcard(XdsClientInfo client, XdsCounters counters, FairPushQueue pushes) {
        this.client = client;
        this.counters = counters;
        this.pushes = pushes;
    }

    /** Continues the list of an earlier stream, given the client's first subscription to endpoints. Later calls have no effect. */
    void resume(Stream<XdsResourceName> endpoints) {
        if (!resumed && listed.isEmpty()) {
            listed = endpoints
                    .map(XdsResourceName::text)
                    .filter(name -> !name.contains("~"))
                    .sorted()
                    .limit(MAX_SERVICES)
                    .toList();
        }
        resumed = true;
        waiting = false;
    }

    /** Returns true if the last list must not be sent, because it depends on {@link #resume}. */
    boolean isWaiting() {
        return waiting;
    }

    /** Returns the services of the namespace's home. While its mirror is not synchronized, the listed services stay listed. */
    List<String> services(XdsEndpointSource home, Permissions permissions) {
        waiting = false;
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
        while (all.hasNext() && first.size() <= MAX_SERVICES) {
            ServiceKey service = all.next();
            pushes.chargeReads(1);
            if (from.permissions().canDiscover(service)) {
                first.add(service.service());
            }
        }
        if (first.size() <= MAX_SERVICES) {
            listed = List.copyOf(first);
            return listed;
        }
        waiting = !resumed && listed.isEmpty();
        if (waiting) {
            return listed;
        }
        SortedSet<String> names = new TreeSet<>();
        for (String name : listed) {
            ServiceKey service = new ServiceKey(client.namespace(), name);
            if (from.view().sizeOf(service) > 0 && from.permissions().canDiscover(service)) {
                names.add(name);
            }
        }
        for (int i = 0; names.size() < MAX_SERVICES; i++) {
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
