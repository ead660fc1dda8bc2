package io.serviceregistry.cli.kubernetes.exporter;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.cli.kubernetes.api.KubeApiClient;
import io.serviceregistry.cli.kubernetes.api.KubeResource;
import io.serviceregistry.cli.kubernetes.exporter.SlowWriteIsolator.UnconfirmedWriteException;
import io.serviceregistry.cli.kubernetes.model.KubeExportObject;
import io.serviceregistry.cli.kubernetes.model.KubeName;
import io.serviceregistry.cli.kubernetes.model.KubeService;
import io.serviceregistry.cli.kubernetes.model.KubeServiceState;
import io.serviceregistry.cli.kubernetes.sync.CopyTarget;
import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.client.Instance;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One kind of Kubernetes object into which {@link KubeExporter} writes the instances of exported Services. Tracks the bridge's objects and
 * sends the requests; a subclass decides their content. Used by one thread.
 *
 * @param <O> such an object
 * @param <K> the key of a part of an object, usually an endpoint
 * @param <V> the content of that part
 */
abstract class ExportTarget<O extends KubeExportObject, K, V> implements CopyTarget<K, V, V> {
    private final KubeResource resource;
    private final KubeApiClient api;
    private final SlowWriteIsolator isolator;
    private final CliClock clock;
    private final Map<KubeName, OwnedObjectView<O, K, V>> views = new HashMap<>();
    private final Set<KubeName> aheadOfWatch = new HashSet<>();
    private Set<String> disconnectedNamespaces = Set.of();

    ExportTarget(KubeResource resource, KubeApiClient api, SlowWriteIsolator isolator, CliClock clock) {
        this.resource = resource;
        this.api = api;
        this.isolator = isolator;
        this.clock = clock;
    }

    /** Returns the originals of a Service, and reports each instance that cannot be exported. */
    abstract Map<K, V> map(KubeService service, Collection<Instance> instances, Consumer<String> skipped);

    /** Returns the scope of the problems that this target reports. */
    abstract KubeService.Scope scope();

    /** Returns false if the Service certainly should have no objects of this kind. */
    boolean isWantedBy(KubeService service) {
        return service.exported() || service.malformed();
    }

    abstract KubeName serviceOf(K key);

    abstract OwnedObjectView<O, K, V> newView(KubeName service);

    /** Reads an object, and throws {@link IllegalArgumentException} if it has no valid name. */
    abstract O read(JsonNode json);

    /** Makes the objects of a Service consist of the wanted parts. May modify {@code wanted}. */
    abstract void writeService(KubeName service, Map<K, V> wanted, BiConsumer<K, String> rejected) throws IOException;

    @Override
    public final @Nullable V copy(K key) {
        return view(serviceOf(key)).parts().get(key);
    }

    @Override
    public Map<K, V> copies() {
        Map<K, V> copies = new HashMap<>();
        views.values().forEach(view -> copies.putAll(view.parts()));
        return copies;
    }

    @Override
    public final String kubeNamespace(K key) {
        return serviceOf(key).namespace();
    }

    @Override
    public final boolean isUpToDate(V copy, V original) {
        return copy.equals(original);
    }

    @Override
    public final boolean mayHaveUnreadOriginal(K key, V copy) {
        KubeService service = view(serviceOf(key)).watched().service();
        return service != null && isWantedBy(service) && service.isExportUnknown();
    }

    @Override
    public final void put(Map<K, V> originals, BiConsumer<K, String> rejected) throws IOException {
        write(originals.keySet(), originals, rejected);
    }

    @Override
    public void remove(Map<K, V> copies, BiConsumer<K, String> rejected) throws IOException {
        write(copies.keySet(), Map.of(), rejected);
    }

    /** Accepts the latest state of a Service from the watches. */
    final void observe(KubeName service, KubeServiceState state) {
        views.computeIfAbsent(service, this::newView).observe(state);
        dropIfUnused(service);
    }

    /** Suspends the writes to these namespaces, because a write that is based on stale objects would list wrong endpoints. */
    final void setDisconnected(Set<String> namespaces) {
        disconnectedNamespaces = namespaces;
    }

    /** Stops relying on writes that the watch has not confirmed in time, and returns their Services. */
    final List<KubeName> expireWrites() {
        List<KubeName> expired = new ArrayList<>();
        for (KubeName service : List.copyOf(aheadOfWatch)) {
            if (view(service).expireWrites(clock.monotonicNanos())) {
                expired.add(service);
            }
            dropIfUnused(service);
        }
        return expired;
    }

    /** Returns the keys of the copies of a Service. */
    final Set<K> keys(KubeName service) {
        return view(service).parts().keySet();
    }

    final OwnedObjectView<O, K, V> view(KubeName service) {
        return Objects.requireNonNullElseGet(views.get(service), () -> newView(service));
    }

    /** Writes an object, and returns it as stored. A new one is not forced, so that it conflicts with a foreign object of its name. */
    final O apply(KubeName service, KubeName name, JsonNode json, boolean exists)
            throws IOException, UnconfirmedWriteException {
        JsonNode response = isolator.run(service, () -> api.apply(resource, name, json, exists));
        try {
            O stored = read(response);
            view(service).recordWrite(stored, false, clock.monotonicNanos());
            return stored;
        } catch (IllegalArgumentException e) {
            throw new IOException("the response of the API server for " + name + " is invalid: " + e.getMessage(), e);
        }
    }

    final void delete(KubeName service, O object) throws IOException, UnconfirmedWriteException {
        var unused = isolator.run(
                service,
                () -> api.delete(resource, object.name(), object.version().uid()));
        view(service).recordWrite(object, true, clock.monotonicNanos());
    }

    /** Sets each key to its value, or removes it if it has none. */
    private void write(Set<K> keys, Map<K, V> values, BiConsumer<K, String> rejected) throws IOException {
        for (var changes :
                keys.stream().collect(Collectors.groupingBy(this::serviceOf)).entrySet()) {
            KubeName service = changes.getKey();
            if (KubeResource.includes(disconnectedNamespaces, service.namespace())) {
                continue; // the keys stay pending
            }
            Map<K, V> wanted =
                    new HashMap<>(views.computeIfAbsent(service, this::newView).parts());
            changes.getValue().forEach(key -> wanted.compute(key, (any, previous) -> values.get(key)));
            aheadOfWatch.add(service);
            writeService(service, wanted, rejected);
        }
    }

    private void dropIfUnused(KubeName service) {
        OwnedObjectView<O, K, V> view = view(service);
        if (!view.hasWrites()) {
            aheadOfWatch.remove(service);
            if (view.watched().equals(KubeServiceState.ABSENT)) {
                views.remove(service);
            }
        }
    }
}
