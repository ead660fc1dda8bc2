package io.serviceregistry.node.core.kv;

import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.QualifiedName;

/** A key or key prefix, and the revision at which it was last written or deleted. Sorted by revision, then by key. */
public record KeyRevision(long revision, QualifiedName key) implements Comparable<KeyRevision>, Fingerprint.Part {
    @Override
    public int compareTo(KeyRevision other) {
        return revision != other.revision ? Long.compare(revision, other.revision) : key.compareTo(other.key);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(revision).add(key);
    }
}
