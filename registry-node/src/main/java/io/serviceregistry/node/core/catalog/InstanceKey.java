package io.serviceregistry.node.core.catalog;

import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.ServiceKey;

/** The identity of an instance. Registrations with equal keys always refer to the same instance. */
public record InstanceKey(ServiceKey service, String instanceId) implements Comparable<InstanceKey>, Fingerprint.Part {
    public static InstanceKey of(String namespace, String service, String instanceId) {
        return new InstanceKey(new ServiceKey(namespace, service), instanceId);
    }

    /** Orders by service, then by instance id. Avoids a comparator chain for speed, as {@link ServiceKey} does. */
    @Override
    public int compareTo(InstanceKey other) {
        int byService = service.compareTo(other.service);
        return byService != 0 ? byService : instanceId.compareTo(other.instanceId);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(service).add(instanceId);
    }

    @Override
    public String toString() {
        return service.toString() + '/' + instanceId;
    }
}
