package io.serviceregistry.cli.template;

import io.serviceregistry.client.ClusterResult;
import io.serviceregistry.client.EmptyReason;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.ServiceSnapshot;
import io.serviceregistry.client.WatchedInstances;
import io.serviceregistry.internal.DataLossRetention;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Converts the states of a namespace watch into snapshots. If the registry has lost its data or was restored,
 * missing instances are retained for their TTL, which gives them time to re-register, so that a proxy does not lose all its servers.
 * The holder of an exclusive tag is not retained, because the registry may give the tag to another instance.
 */
final class NamespaceSnapshots {

    private final Map<InstanceKey, Retained> retained = new HashMap<>();
    private final boolean retainsMissing;
    private WatchedInstances last = WatchedInstances.NONE;
    private ServiceSnapshot snapshot = ServiceSnapshot.NONE;

    private record Retained(Instance instance, long untilNanos) {}

    NamespaceSnapshots(boolean retainsMissing) {
        this.retainsMissing = retainsMissing;
    }

    /** Returns the snapshot for a watch state. The result is the same object until an instance changes. */
    @SuppressWarnings("ReferenceEquality") // NONE equals the state of an empty registry
    ServiceSnapshot of(ClusterResult<WatchedInstances> result, long restoredAtRevision, long nowNanos) {
        WatchedInstances current = result.value();
        if (current == WatchedInstances.NONE) {
            return snapshot;
        }
        boolean restored = last.revision() < restoredAtRevision && restoredAtRevision <= current.revision();
        if (retainsMissing && (restored || current.revision() < last.revision())) {
            for (Instance instance : last.all()) {
                if (instance.spec().holdsExclusiveTag()) {
                    continue;
                }
                Duration ttl =
                        Objects.requireNonNullElse(instance.spec().lease().ttl(), DataLossRetention.WITHOUT_TTL);
                retained.put(instance.key(), new Retained(instance, nowNanos + ttl.toNanos()));
            }
        }
        boolean dropped = retained.values()
                .removeIf(each -> nowNanos - each.untilNanos() >= 0
                        || current.instances().containsKey(each.instance().key()));
        if (dropped || current != last) {
            last = current;
            List<Instance> all = new ArrayList<>(current.all());
            retained.values().forEach(each -> all.add(each.instance()));
            all.sort(Comparator.comparing(Instance::key));
            snapshot = ServiceSnapshot.registry(current.revision(), all, EmptyReason.NO_SUCH_SERVICE)
                    .withCluster(result.cluster());
        }
        return snapshot;
    }
}
