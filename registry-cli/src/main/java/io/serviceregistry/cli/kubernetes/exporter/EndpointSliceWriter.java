package io.serviceregistry.cli.kubernetes.exporter;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.cli.kubernetes.api.KubeApiClient;
import io.serviceregistry.cli.kubernetes.api.KubeResource;
import io.serviceregistry.cli.kubernetes.api.KubeStatusException;
import io.serviceregistry.cli.kubernetes.model.KubeEndpointSlice;
import io.serviceregistry.cli.kubernetes.model.KubeEndpointSliceReader;
import io.serviceregistry.cli.kubernetes.model.KubeName;
import io.serviceregistry.cli.kubernetes.model.KubeService;
import io.serviceregistry.cli.kubernetes.model.KubeServiceState;
import io.serviceregistry.cli.kubernetes.sync.CopyTarget;
import io.serviceregistry.cli.time.CliClock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Writes the exported endpoints to EndpointSlices. It never changes a slice without the bridge's label. */
final class EndpointSliceWriter implements CopyTarget<ExportKey, ExportedEndpoint, ExportedEndpoint> {
    private final KubeApiClient api;
    private final CliClock clock;
    private final Map<KubeName, OwnedSliceView> views = new HashMap<>();
    private final Set<KubeName> aheadOfWatch = new HashSet<>();
    private Set<String> disconnectedNamespaces = Set.of();

    EndpointSliceWriter(KubeApiClient api, CliClock clock) {
        this.api = api;
        this.clock = clock;
    }

    /** Accepts the latest state of a Service from the watches. */
    void observe(KubeName service, KubeServiceState state) {
        views.computeIfAbsent(service, any -> new OwnedSliceView()).observe(state);
        dropIfUnused(service);
    }

    /** Suspends the writes to these namespaces, because a plan from stale slices would list endpoints twice. */
    void setDisconnected(Set<String> namespaces) {
        disconnectedNamespaces = namespaces;
    }

    /** Stops relying on writes that the watch has not confirmed in time, and returns their Services. */
    List<KubeName> expireWrites() {
        List<KubeName> expired = new ArrayList<>();
        for (KubeName service : List.copyOf(aheadOfWatch)) {
            if (view(service).expireWrites(clock.monotonicNanos())) {
                expired.add(service);
            }
            dropIfUnused(service);
        }
        return expired;
    }

    Set<ExportKey> keys(KubeName service) {
        return view(service).endpoints().keySet();
    }

    @Override
    public @Nullable ExportedEndpoint copy(ExportKey key) {
        return view(key.service()).endpoints().get(key);
    }

    @Override
    public Map<ExportKey, ExportedEndpoint> copies() {
        Map<ExportKey, ExportedEndpoint> copies = new HashMap<>();
        views.values().forEach(view -> copies.putAll(view.endpoints()));
        return copies;
    }

    @Override
    public String kubeNamespace(ExportKey key) {
        return key.service().namespace();
    }

    @Override
    public boolean isUpToDate(ExportedEndpoint copy, ExportedEndpoint original) {
        return copy.equals(original);
    }

    @Override
    public boolean mayHaveUnreadOriginal(ExportKey key, ExportedEndpoint copy) {
        KubeService service = view(key.service()).watched().service();
        return service != null && service.malformed();
    }

    @Override
    public void put(Map<ExportKey, ExportedEndpoint> originals, BiConsumer<ExportKey, String> rejected)
            throws IOException {
        write(originals.keySet(), originals, rejected);
    }

    @Override
    public void remove(Map<ExportKey, ExportedEndpoint> copies, BiConsumer<ExportKey, String> rejected)
            throws IOException {
        write(copies.keySet(), Map.of(), rejected);
    }

    /** Sets each key to its value, or removes it if it has none. */
    private void write(
            Set<ExportKey> keys, Map<ExportKey, ExportedEndpoint> values, BiConsumer<ExportKey, String> rejected)
            throws IOException {
        for (var changes :
                keys.stream().collect(Collectors.groupingBy(ExportKey::service)).entrySet()) {
            if (KubeResource.includes(disconnectedNamespaces, changes.getKey().namespace())) {
                continue; // the keys stay pending
            }
            OwnedSliceView view = views.computeIfAbsent(changes.getKey(), any -> new OwnedSliceView());
            Map<ExportKey, ExportedEndpoint> wanted = new HashMap<>(view.endpoints());
            changes.getValue().forEach(key -> wanted.compute(key, (any, previous) -> values.get(key)));
            KubeService service = view.watched().service();
            if (service != null && service.exported()) {
                wanted.replaceAll((key, endpoint) -> endpoint.withServiceUid(service.uid()));
            }
            aheadOfWatch.add(changes.getKey());
            writeService(changes.getKey(), view, wanted, rejected);
        }
    }

    private void writeService(
            KubeName service,
            OwnedSliceView view,
            Map<ExportKey, ExportedEndpoint> wanted,
            BiConsumer<ExportKey, String> rejected)
            throws IOException {
        SortedMap<String, KubeEndpointSlice> owned = view.slices();
        Set<String> foreignNames = view.watched().slices().values().stream()
                .filter(slice -> !slice.ownedByBridge() || slice.malformed())
                .map(slice -> slice.name().name())
                .collect(Collectors.toSet());
        List<ExportedSlice> existing =
                owned.values().stream().map(ExportedSlice::of).toList();
        for (ExportedSlice slice : EndpointSlicePlanner.plan(service.name(), existing, foreignNames, wanted)) {
            KubeEndpointSlice previous = owned.get(slice.name());
            writeSlice(new KubeName(service.namespace(), slice.name()), slice, previous, view)
                    .ifPresent(reason -> {
                        slice.endpoints().keySet().forEach(key -> rejected.accept(key, reason));
                        if (previous != null) {
                            ExportedSlice.of(previous)
                                    .endpoints()
                                    .keySet()
                                    .forEach(key -> rejected.accept(key, reason));
                        }
                    });
        }
    }

    /** Writes or deletes one slice, and returns the reason if the API server rejects that. */
    private Optional<String> writeSlice(
            KubeName name, ExportedSlice slice, @Nullable KubeEndpointSlice previous, OwnedSliceView view)
            throws IOException {
        try {
            if (previous != null && slice.endpoints().isEmpty()) {
                var unused = api.delete(
                        KubeResource.ENDPOINT_SLICES, name, previous.version().uid());
                view.recordWrite(previous, true, clock.monotonicNanos());
                return Optional.empty();
            }
            // A new slice is not forced, so that it conflicts with a foreign slice of the same name instead of
            // replacing it.
            KubeEndpointSlice stored =
                    readStored(api.apply(KubeResource.ENDPOINT_SLICES, name, slice.toJson(), previous != null));
            view.recordWrite(stored, false, clock.monotonicNanos());
            return ExportedSlice.of(stored).equals(slice)
                    ? Optional.empty()
                    : Optional.of("the API server stored other content for " + name
                            + ", possibly because of an admission webhook");
        } catch (KubeStatusException e) {
            if (!e.concernsOneObject()) {
                throw e;
            }
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private static KubeEndpointSlice readStored(JsonNode response) throws IOException {
        try {
            return KubeEndpointSliceReader.read(response);
        } catch (IllegalArgumentException e) {
            throw new IOException("the response of the API server is not an EndpointSlice: " + e.getMessage(), e);
        }
    }

    private OwnedSliceView view(KubeName service) {
        return Objects.requireNonNullElseGet(views.get(service), OwnedSliceView::new);
    }

    private void dropIfUnused(KubeName service) {
        OwnedSliceView view = view(service);
        if (!view.hasWrites()) {
            aheadOfWatch.remove(service);
            if (view.watched().equals(KubeServiceState.ABSENT)) {
                views.remove(service);
            }
        }
    }
}
