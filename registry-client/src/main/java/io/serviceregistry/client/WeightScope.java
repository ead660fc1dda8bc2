package io.serviceregistry.client;

import java.util.Objects;

/**
 * The target of a weight override: one instance, or the instances of a service that match a selector.
 *
 * @param namespace the namespace of the service
 * @param service the name of the service
 * @param instanceId the id of the instance, or empty if the selector applies
 * @param selector a selector of at most 255 bytes; empty for one instance or the whole service
 */
public record WeightScope(String namespace, String service, String instanceId, String selector) {
    public WeightScope {
        Objects.requireNonNull(namespace, "namespace");
        Objects.requireNonNull(service, "service");
        Objects.requireNonNull(instanceId, "instanceId");
        Objects.requireNonNull(selector, "selector");
    }

    /** Returns the scope of one instance. */
    public static WeightScope instance(InstanceKey key) {
        if (key.instanceId().isEmpty()) {
            throw new IllegalArgumentException("instanceId: empty (expected: the id of an instance)");
        }
        return new WeightScope(key.namespace(), key.service(), key.instanceId(), "");
    }

    /** Returns the scope of all instances of a service. */
    public static WeightScope service(String namespace, String service) {
        return new WeightScope(namespace, service, "", "");
    }

    /** Returns a copy of this service scope that covers only the instances that match the selector, which must not be blank. */
    public WeightScope withSelector(String selector) {
        InstanceSelection.requireValue("selector", selector);
        return new WeightScope(namespace, service, instanceId, selector);
    }

    /** Returns a description such as {@code service default/payments where version=2}. */
    @Override
    public String toString() {
        String name = namespace + '/' + service;
        return instanceId.isEmpty()
                ? "service " + name + (selector.isEmpty() ? "" : " where " + selector)
                : "instance " + name + '/' + instanceId;
    }
}
