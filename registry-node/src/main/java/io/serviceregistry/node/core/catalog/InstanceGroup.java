package io.serviceregistry.node.core.catalog;

import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.HeapSize;
import io.serviceregistry.node.core.common.NodeNamespace;
import io.serviceregistry.node.core.permission.AccessRule;
import java.util.Comparator;

/**
 * The instances that match all components that are not empty.
 *
 * @param namespace a namespace, or {@link #ALL_NAMESPACES}
 * @param host in the form of {@link EndpointAddresses#hostOf}
 */
public record InstanceGroup(String namespace, String service, String host, String zone, StoredSelector selector)
        implements OverrideScope {
    public static final String ALL_NAMESPACES = AccessRule.ALL;

    /** Keeps the groups of one namespace, service and host together, so that an instance is tested only against those that can match. */
    static final Comparator<InstanceGroup> ORDER = Comparator.comparing(InstanceGroup::namespace)
            .thenComparing(InstanceGroup::service)
            .thenComparing(InstanceGroup::host)
            .thenComparing(InstanceGroup::zone)
            .thenComparing(group -> group.selector.text());

    /** Returns true for a namespace of Consul nodes, which {@link #ALL_NAMESPACES} omits: a node passes its status on to all its services. */
    public static boolean isReserved(String namespace) {
        return NodeNamespace.findOwner(namespace).isPresent();
    }

    /** Returns the first group in the sort order with these components. */
    public static InstanceGroup first(String namespace, String service, String host) {
        return new InstanceGroup(namespace, service, host, "", StoredSelector.ALL);
    }

    /** Returns true if the instance has the host, zone and attributes of this group, whichever service it belongs to. */
    boolean matches(InstanceSpec spec) {
        return (zone.isEmpty() || zone.equals(spec.zone()))
                && selector.matches(spec)
                && (host.isEmpty() || EndpointAddresses.hostsOf(spec).contains(host));
    }

    long heapBytes() {
        return 64
                + HeapSize.of(namespace)
                + HeapSize.of(service)
                + HeapSize.of(host)
                + HeapSize.of(zone)
                + StoredSelector.heapBytes(selector.text());
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(-rank()).add(namespace).add(service).add(host).add(zone).add(selector.text());
    }

    /** The change history stores this text, so changing it requires a new feature level. */
    @Override
    public String toString() {
        String within = namespace.equals(ALL_NAMESPACES) ? "all namespaces" : "namespace " + namespace;
        return (service.isEmpty() ? within : "service " + namespace + '/' + service)
                + (zone.isEmpty() ? "" : " in zone " + zone)
                + (host.isEmpty() ? "" : " on host " + host)
                + (selector.text().isEmpty() ? "" : " where " + selector.text());
    }
}
