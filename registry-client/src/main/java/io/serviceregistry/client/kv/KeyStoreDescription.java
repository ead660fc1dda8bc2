package io.serviceregistry.client.kv;

import java.util.List;

/**
 * A description of a cluster's key-value store.
 *
 * @param maxValueBytes the {@code kv.max-value-size} that the cluster enforces
 * @param namespaces the sorted namespaces that have keys, and in which the caller may read keys
 */
public record KeyStoreDescription(int maxValueBytes, List<String> namespaces) {

    public KeyStoreDescription {
        namespaces = List.copyOf(namespaces);
    }
}
