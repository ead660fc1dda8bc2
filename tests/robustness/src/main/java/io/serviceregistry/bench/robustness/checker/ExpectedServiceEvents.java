package io.serviceregistry.bench.robustness.checker;

import io.serviceregistry.bench.robustness.model.RegistryModel;
import io.serviceregistry.proto.v1.ChangeReason;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.WatchEvent;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Derives the watch events of one service from the changes of its instances. The first live instance and the loss of the last one also
 * change the health of the retained instances. Not thread-safe.
 */
final class ExpectedServiceEvents {
    private final Set<String> live = new HashSet<>();
    private final Map<String, Instance> retained = new HashMap<>();

    void add(Instance instance) {
        String id = instance.getSpec().getKey().getInstanceId();
        if (instance.getHealthy() && instance.getHeld()) {
            retained.put(id, instance);
        } else if (instance.getHealthy()) {
            live.add(id);
        }
    }

    /** Returns an instance as a watch shows it after the changes so far. */
    Instance shown(Instance instance) {
        return RegistryModel.besideLive(instance, !live.isEmpty());
    }

    /** Applies the changes of one revision, and returns its events, sorted by instance id. */
    List<WatchEvent> apply(long revision, List<WatchEvent> changes) {
        boolean hadLive = !live.isEmpty();
        SortedMap<String, WatchEvent> events = new TreeMap<>();
        for (WatchEvent change : changes) {
            String id = change.getKey().getInstanceId();
            events.put(id, change);
            live.remove(id);
            retained.remove(id);
            add(change.getInstance());
        }
        if (hadLive == live.isEmpty()) {
            retained.forEach((id, instance) -> events.putIfAbsent(
                    id,
                    WatchEvent.newBuilder()
                            .setRevision(revision)
                            .setKey(instance.getSpec().getKey())
                            .setReason(ChangeReason.CHANGE_REASON_HELD)
                            .setInstance(instance)
                            .build()));
        }
        return events.values().stream()
                .map(event -> event.hasInstance()
                        ? event.toBuilder()
                                .setInstance(shown(event.getInstance()))
                                .build()
                        : event)
                .toList();
    }
}
