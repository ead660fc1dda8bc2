package io.serviceregistry.client;

import java.util.Optional;

/**
 * The current and future instances that match all components that are not empty. Needs a service, zone, host or selector.
 *
 * <p>The {@code with} methods throw {@link IllegalArgumentException} for a blank value, so that a missing setting cannot widen a drain.
 *
 * @param namespace a namespace, or {@link #ALL_NAMESPACES}
 * @param service the name of a service
 * @param instanceId one instance of that service; not allowed with the following components
 * @param zone the zone that the instances registered with
 * @param host the IP address or name in one of their endpoints; a name is not resolved
 * @param selector a selector of at most 255 bytes
 */
public record InstanceSelection(
        String namespace, String service, String instanceId, String zone, String host, String selector) {
    /** Stands for all current and future namespaces. Not allowed with a service. */
    public static final String ALL_NAMESPACES = "*";

    /** Starts a selection, which the {@code with} methods complete. */
    public static InstanceSelection in(String namespace) {
        return new InstanceSelection(namespace, "", "", "", "", "");
    }

    /** Returns the selection of an instance, a service or a zone. */
    public static InstanceSelection of(OverrideScope scope) {
        InstanceSelection all = in(scope.namespace());
        if (scope instanceof OverrideScope.OfInstance one) {
            return all.withService(one.key().service()).withInstanceId(one.key().instanceId());
        }
        return scope instanceof OverrideScope.OfService whole
                ? all.withService(whole.service())
                : all.withZone(((OverrideScope.OfZone) scope).zone());
    }

    /** Returns a copy that covers only this service. */
    public InstanceSelection withService(String service) {
        requireValue("service", service);
        return new InstanceSelection(namespace, service, instanceId, zone, host, selector);
    }

    /** Returns a copy that covers only this instance of its service. */
    public InstanceSelection withInstanceId(String instanceId) {
        requireValue("instanceId", instanceId);
        return new InstanceSelection(namespace, service, instanceId, zone, host, selector);
    }

    /** Returns a copy that covers only this zone. */
    public InstanceSelection withZone(String zone) {
        requireValue("zone", zone);
        return new InstanceSelection(namespace, service, instanceId, zone, host, selector);
    }

    /** Returns a copy that covers only this host. */
    public InstanceSelection withHost(String host) {
        requireValue("host", host);
        return new InstanceSelection(namespace, service, instanceId, zone, host, selector);
    }

    /** Returns a copy that covers only the instances that match the selector. */
    public InstanceSelection withSelector(String selector) {
        requireValue("selector", selector);
        return new InstanceSelection(namespace, service, instanceId, zone, host, selector);
    }

    /** Returns the equivalent scope, or empty unless this is one instance, one service, or one zone of a namespace. */
    public Optional<OverrideScope> findScope() {
        if (namespace.equals(ALL_NAMESPACES)
                || !(host + selector).isEmpty()
                || (service + instanceId).isEmpty() == zone.isEmpty()) {
            return Optional.empty();
        }
        if (!zone.isEmpty()) {
            return Optional.of(OverrideScope.zone(namespace, zone));
        }
        return Optional.of(
                instanceId.isEmpty()
                        ? OverrideScope.service(namespace, service)
                        : OverrideScope.instance(new InstanceKey(namespace, service, instanceId)));
    }

    /** Returns a description such as {@code all namespaces in zone eu-1}. */
    @Override
    public String toString() {
        String within = namespace.equals(ALL_NAMESPACES) ? "all namespaces" : "namespace " + namespace;
        return findScope()
                .map(OverrideScope::toString)
                .orElse((service.isEmpty() ? within : "service " + namespace + '/' + service)
                        + (zone.isEmpty() ? "" : " in zone " + zone)
                        + (host.isEmpty() ? "" : " on host " + host)
                        + (selector.isEmpty() ? "" : " where " + selector));
    }

    static void requireValue(String name, String value) {
        if (value.isBlank()) {
            throw new IllegalArgumentException(name + ": empty (expected: a value; to select all, do not set it)");
        }
    }
}
