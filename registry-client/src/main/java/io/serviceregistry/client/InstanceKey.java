package io.serviceregistry.client;

import io.serviceregistry.internal.ServiceName;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The permanent identity of an instance. Two registrations with equal keys register the same instance.
 *
 * <p>The registry validates the components. Each has 1 to 255 bytes: {@code [A-Za-z0-9._-]} for the namespace and the service, and visible
 * ASCII for the instance id.
 *
 * @param namespace the namespace, or empty for that of the client that is given the key. Keys from the registry and from a {@link
 *     Registration} always have one. In comparisons and in {@link #toString}, an empty namespace counts as {@link #DEFAULT_NAMESPACE}
 * @param service the name of the service
 * @param instanceId the id of the instance, unique within the service
 */
public record InstanceKey(String namespace, String service, String instanceId) implements Comparable<InstanceKey> {

    /** The namespace of a client for which none is configured. */
    public static final String DEFAULT_NAMESPACE = "default";

    public InstanceKey {
        Objects.requireNonNull(namespace, "namespace");
        Objects.requireNonNull(service, "service");
        Objects.requireNonNull(instanceId, "instanceId");
    }

    /**
     * Returns the key of an instance of {@code NAMESPACE/SERVICE}, or of a service in the namespace of the client that is given the key.
     */
    public static InstanceKey of(String service, String instanceId) {
        ServiceName name = ServiceName.parse(service);
        return new InstanceKey(name.namespace(), name.service(), instanceId);
    }

    /** Compares by namespace, then by service, then by instance id. */
    @Override
    public int compareTo(InstanceKey other) {
        int order = comparedNamespace().compareTo(other.comparedNamespace());
        if (order == 0) {
            order = service.compareTo(other.service);
        }
        return order == 0 ? instanceId.compareTo(other.instanceId) : order;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof InstanceKey key
                && instanceId.equals(key.instanceId)
                && service.equals(key.service)
                && comparedNamespace().equals(key.comparedNamespace());
    }

    @Override
    public int hashCode() {
        return 31 * (31 * comparedNamespace().hashCode() + service.hashCode()) + instanceId.hashCode();
    }

    private String comparedNamespace() {
        return namespace.isEmpty() ? DEFAULT_NAMESPACE : namespace;
    }

    /** Returns the key as {@code namespace/service/instance}. */
    @Override
    public String toString() {
        return comparedNamespace() + '/' + service + '/' + instanceId;
    }
}
