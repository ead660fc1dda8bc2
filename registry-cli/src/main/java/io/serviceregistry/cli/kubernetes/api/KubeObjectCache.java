package io.serviceregistry.cli.kubernetes.api;

import io.serviceregistry.cli.kubernetes.model.KubeEndpointSlice;
import io.serviceregistry.cli.kubernetes.model.KubeName;
import io.serviceregistry.cli.kubernetes.model.KubeObject;
import io.serviceregistry.cli.kubernetes.model.KubeService;
import io.serviceregistry.cli.kubernetes.model.KubeServiceEntry;
import io.serviceregistry.cli.kubernetes.model.KubeServiceState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The last known objects, grouped by Service. Thread-safe. */
public final class KubeObjectCache {
    /** Receives the changes of the cache in order, under its lock. Must not block. */
    public interface Listener {
        /**
         * Called with the new state of each changed Service.
         *
         * @param listed true if the changes were inferred from a list, and false if a watch reported them
         */
        void changed(Map<KubeName, KubeServiceState> changes, boolean listed);
    }

    private final Listener listener;
    private final Map<KubeResource, Map<KubeName, KubeObject>> objectsByKind = new HashMap<>();
    private final Map<KubeName, KubeServiceState> states = new HashMap<>();

    public KubeObjectCache(Listener listener) {
        this.listener = listener;
    }

    /** Applies an event of a watch. {@code object} is null if it was deleted. */
    public synchronized void update(KubeResource resource, KubeName name, @Nullable KubeObject object) {
        Map<KubeName, KubeServiceState> changes = new HashMap<>();
        store(resource, name, object, changes);
        publish(changes, false);
    }

    /** Replaces all objects of one kind in a namespace, or in all namespaces, with a complete list. */
    public synchronized void replace(KubeResource resource, String namespace, List<KubeObject> objects) {
        Set<KubeName> absent = new HashSet<>(objectsOf(resource).keySet());
        absent.removeIf(name -> !namespace.isEmpty() && !namespace.equals(name.namespace()));
        Map<KubeName, KubeServiceState> changes = new HashMap<>();
        for (KubeObject object : objects) {
            absent.remove(object.name());
            store(resource, object.name(), object, changes);
        }
        absent.forEach(name -> store(resource, name, null, changes));
        publish(changes, true);
    }

    private void store(
            KubeResource resource,
            KubeName name,
            @Nullable KubeObject object,
            Map<KubeName, KubeServiceState> changes) {
        Map<KubeName, KubeObject> objects = objectsOf(resource);
        KubeObject previous = objects.get(name);
        if (Objects.equals(previous, object)) {
            return;
        }
        objects.compute(name, (any, old) -> object);
        if (resource == KubeResource.SERVICES) {
            change(name, state -> state.withService((KubeService) object), changes);
        } else if (resource == KubeResource.SERVICE_ENTRIES) {
            KubeServiceEntry.findService(name)
                    .ifPresent(
                            service -> change(service, state -> state.withEntry((KubeServiceEntry) object), changes));
        }
        // Two steps, because a changed label moves a slice to another Service.
        if (previous instanceof KubeEndpointSlice slice) {
            change(slice.serviceName(), state -> state.withSlice(name.name(), null), changes);
        }
        if (object instanceof KubeEndpointSlice slice) {
            change(slice.serviceName(), state -> state.withSlice(name.name(), slice), changes);
        }
    }

    private void change(
            KubeName service, UnaryOperator<KubeServiceState> change, Map<KubeName, KubeServiceState> changes) {
        KubeServiceState state = change.apply(states.getOrDefault(service, KubeServiceState.ABSENT));
        states.compute(service, (any, previous) -> state.equals(KubeServiceState.ABSENT) ? null : state);
        changes.put(service, state);
    }

    private void publish(Map<KubeName, KubeServiceState> changes, boolean listed) {
        if (!changes.isEmpty()) {
            listener.changed(changes, listed);
        }
    }

    private Map<KubeName, KubeObject> objectsOf(KubeResource resource) {
        return objectsByKind.computeIfAbsent(resource, any -> new HashMap<>());
    }
}
