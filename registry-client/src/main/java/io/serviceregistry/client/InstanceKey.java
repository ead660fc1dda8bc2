package io.serviceregistry.client;

import java.util.Comparator;
import java.util.Objects;

/**
 * The permanent identity of an instance. Two registrations with equal keys register the same instance.
 *
 * <p>The registry validates the components. Each has 1 to 255 bytes: {@code [A-Za-z0-9._-]} for the namespace and the service, and visible
 * ASCII for the instance id.
 *
 * @param namespace the namespace; an empty string is replaced by {@link #DEFAULT_NAMESPACE}
 * @param service the name of the service
 * @param instanceId the id of the instance, unique within the service
 */
public record InstanceKey(String namespace, String service, String instanceId) implements Comparable<InstanceKey> {

    private static final Comparator<InstanceKey> ORDER = Comparator.comparing(InstanceKey::namespace)
            .thenComparing(InstanceKey::service)
            .thenComparing(InstanceKey::instanceId);

    /** The namespace that is used if none is specified. */
    public static final String DEFAULT_NAMESPACE = "default";

    public InstanceKey {
        Objects.requireNonNull(namespace, "namespace");
        Objects.requireNonNull(service, "service");
        Objects.requireNonNull(instanceId, "instanceId");
        if (namespace.isEmpty()) {
            namespace = DEFAULT_NAMESPACE;
        }
    }

    /** Returns the key of an instance in the default namespace. */
    public static InstanceKey of(String service, String instanceId) {
        return new InstanceKey(DEFAULT_NAMESPACE, service, instanceId);
    }

    /** Compares by namespace, then by service, then by instance id. */
    @Override
    public int compareTo(InstanceKey other) {
        return ORDER.compare(this, other);
    }

    /** Returns the key as {@code namespace/service/instance}. */
    @Override
    public String toString() {
        return namespace + '/' + service + '/' + instanceId;
    }
}
