package io.serviceregistry.cli.kubernetes.exporter;

import io.serviceregistry.cli.kubernetes.model.KubeEndpointSlice;
import io.serviceregistry.cli.kubernetes.model.KubeServiceState;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The bridge's slices of one Service: those that the watch has reported, corrected by the writes that it has not. Not thread-safe. */
final class OwnedSliceView {
    /** How long a write overrides the watch. The watch may never show the write, if another client undoes it at once. */
    static final Duration MAX_WATCH_LAG = Duration.ofSeconds(10);

    private record Write(KubeEndpointSlice slice, boolean deleted, long expiresAtNanos) {}

    private final Map<String, Write> writes = new HashMap<>();
    private KubeServiceState watched = KubeServiceState.ABSENT;
    private @Nullable Map<ExportKey, ExportedEndpoint> endpoints; // null if it must be computed again

    KubeServiceState watched() {
        return watched;
    }

    void observe(KubeServiceState state) {
        watched = state;
        writes.entrySet().removeIf(entry -> {
            KubeEndpointSlice seen = state.slices().get(entry.getKey());
            Write write = entry.getValue();
            return !write.deleted()
                    && seen != null
                    && seen.version().isAtLeast(write.slice().version());
        });
        endpoints = null;
    }

    void recordWrite(KubeEndpointSlice slice, boolean deleted, long nowNanos) {
        writes.put(slice.name().name(), new Write(slice, deleted, nowNanos + MAX_WATCH_LAG.toNanos()));
        endpoints = null;
    }

    /** Drops the writes that the watch should have reported by now, and returns true if there were any. */
    boolean expireWrites(long nowNanos) {
        boolean expired = writes.values().removeIf(write -> nowNanos - write.expiresAtNanos() >= 0);
        if (expired) {
            endpoints = null;
        }
        return expired;
    }

    boolean hasWrites() {
        return !writes.isEmpty();
    }

    /** Returns the slices by name. */
    SortedMap<String, KubeEndpointSlice> slices() {
        SortedMap<String, KubeEndpointSlice> slices = new TreeMap<>(watched.slices());
        writes.forEach((name, write) -> slices.compute(name, (any, seen) -> {
            if (!write.deleted()) {
                return write.slice();
            }
            return seen == null
                            || seen.version()
                                    .uid()
                                    .equals(write.slice().version().uid())
                    ? null
                    : seen;
        }));
        slices.values().removeIf(slice -> !slice.ownedByBridge() || slice.malformed());
        return slices;
    }

    /** Returns the endpoints of all slices. One that is listed twice has no owner here, so that it counts as outdated. */
    Map<ExportKey, ExportedEndpoint> endpoints() {
        if (endpoints == null) {
            Map<ExportKey, ExportedEndpoint> all = new HashMap<>();
            slices().values()
                    .forEach(slice -> ExportedSlice.of(slice)
                            .endpoints()
                            .forEach((key, endpoint) ->
                                    all.merge(key, endpoint, (first, second) -> first.withServiceUid(""))));
            endpoints = all;
        }
        return endpoints;
    }
}
