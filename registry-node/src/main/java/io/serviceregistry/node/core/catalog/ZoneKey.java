package io.serviceregistry.node.core.catalog;

import io.serviceregistry.node.core.common.Fingerprint;
import java.util.Comparator;

/** The identity of a zone within a namespace. It covers the instances of all services that are registered in that zone. */
public record ZoneKey(String namespace, String zone) implements Comparable<ZoneKey>, Fingerprint.Part {
    private static final Comparator<ZoneKey> ORDER =
            Comparator.comparing(ZoneKey::namespace).thenComparing(ZoneKey::zone);

    @Override
    public int compareTo(ZoneKey other) {
        return ORDER.compare(this, other);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(namespace).add(zone);
    }

    @Override
    public String toString() {
        return namespace + '/' + zone;
    }
}
