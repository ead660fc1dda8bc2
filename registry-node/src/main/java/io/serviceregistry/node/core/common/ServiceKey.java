package io.serviceregistry.node.core.common;

/** The identity of a service: its namespace and name. */
public record ServiceKey(String namespace, String service) implements Comparable<ServiceKey>, Fingerprint.Part {
    /** Orders by namespace, then by name. Avoids a comparator chain, which is slower, because this is a hot path of apply. */
    @Override
    public int compareTo(ServiceKey other) {
        return namespace.equals(other.namespace)
                ? service.compareTo(other.service)
                : namespace.compareTo(other.namespace);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(namespace).add(service);
    }

    @Override
    public String toString() {
        return namespace + '/' + service;
    }
}
