package io.serviceregistry.cli.kubernetes.model;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A Service, its EndpointSlices and its ServiceEntry. Each may exist without the others.
 *
 * @param slices by name; never modified
 */
public record KubeServiceState(
        @Nullable KubeService service,
        SortedMap<String, KubeEndpointSlice> slices,
        @Nullable KubeServiceEntry entry) {
    public static final KubeServiceState ABSENT = new KubeServiceState(null, Collections.emptySortedMap(), null);

    public KubeServiceState withService(@Nullable KubeService other) {
        return new KubeServiceState(other, slices, entry);
    }

    public KubeServiceState withEntry(@Nullable KubeServiceEntry other) {
        return new KubeServiceState(service, slices, other);
    }

    /** Returns a copy with one slice added or replaced, or removed if {@code slice} is null. */
    public KubeServiceState withSlice(String name, @Nullable KubeEndpointSlice slice) {
        SortedMap<String, KubeEndpointSlice> changed = new TreeMap<>(slices);
        changed.compute(name, (any, previous) -> slice);
        return new KubeServiceState(service, changed, entry);
    }

    /** Returns true if one of the objects is malformed, so that the absence of an endpoint proves nothing. */
    public boolean isIncomplete() {
        return (service != null && service.malformed())
                || slices.values().stream().anyMatch(KubeObject::malformed);
    }
}
