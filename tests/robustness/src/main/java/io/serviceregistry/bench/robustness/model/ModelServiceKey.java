package io.serviceregistry.bench.robustness.model;

import java.util.Comparator;

/** The identity of a service in the model: its namespace and its name. */
public record ModelServiceKey(String namespace, String service) implements Comparable<ModelServiceKey> {
    private static final Comparator<ModelServiceKey> ORDER =
            Comparator.comparing(ModelServiceKey::namespace).thenComparing(ModelServiceKey::service);

    @Override
    public int compareTo(ModelServiceKey other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return namespace + '/' + service;
    }
}
