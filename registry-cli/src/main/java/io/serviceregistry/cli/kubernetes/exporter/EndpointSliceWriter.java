package io.serviceregistry.cli.kubernetes.exporter;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.cli.kubernetes.api.KubeApiClient;
import io.serviceregistry.cli.kubernetes.api.KubeResource;
import io.serviceregistry.cli.kubernetes.model.KubeEndpointSlice;
import io.serviceregistry.cli.kubernetes.model.KubeEndpointSliceReader;
import io.serviceregistry.cli.kubernetes.model.KubeName;
import io.serviceregistry.cli.kubernetes.model.KubeService;
import io.serviceregistry.cli.kubernetes.model.KubeServiceState;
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
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Writes the exported endpoints to EndpointSlices. It never changes a slice without the bridge's label. */
final class EndpointSliceWriter implements ExportTarget<ExportKey, ExportedEndpoint> {
    private final KubeApiClient api;
    private final SlowWriteIsolator isolator;
    private final ExportedEndpointMapper mapper;
    private final Function<KubeName, Set<ExportKey>> originalKeys;
    private final CliClock clock;
    private final Map<KubeName, OwnedSliceView> views = new HashMap<>();
    private final Set<KubeName> aheadOfWatch = new HashSet<>();
    private Set<String> disconnectedNamespaces = Set.of();

    EndpointSliceWriter(
            KubeApiClient api,
            SlowWriteIsolator isolator,
            ExportedEndpointMapper mapper,
            Function<KubeName, Set<ExportKey>> originalKeys,
            CliClock clock) {
        this.api = api;
        this.isolator = isolator;
        this.mapper = mapper;
        this.originalKeys = originalKeys;
        this.clock = clock;
    }

    @Override
    public Map<ExportKey, ExportedEndpoint> map(
            KubeService service, Collection<Instance> instances, Consumer<String> skipped) {
        return mapper.map(service, instances, skipped);
    }

    @Override
    public void observe(KubeName service, KubeServiceState state) {
        views.computeIfAbsent(service, any -> new OwnedSliceView()).observe(state);
        dropIfUnused(service);
    }

    @Override
    public void setDisconnected(Set<String> namespaces) {
        disconnectedNamespaces = namespaces;
    }

    @Override
    public List<KubeName> expireWrites() {
        List<KubeName> expired = new ArrayList<>();
        for (KubeName service : List.copyOf(aheadOfWatch)) {
            if (view(service).expireWrites(clock.monotonicNanos())) {
                expired.add(service);
            }
            dropIfUnused(service);
        }
        return expired;
    }

    @Override
    public Set<ExportKey> keys(KubeName service) {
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
        Set<ExportKey> removable = new HashSet<>(copies.keySet());
        // A rejected change of the ports must not empty the Service.
        for (KubeName service : removable.stream().map(ExportKey::service).collect(Collectors.toSet())) {
            for (ExportKey key :
                    successors(service, originalKeys.apply(service)).keySet()) {
                if (removable.remove(key)) {
                    rejected.accept(key, "it keeps its old ports until the new ones are written");
                }
            }
        }
        write(removable, Map.of(), rejected);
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
        Map<ExportKey, ExportKey> successors = successors(service, wanted.keySet());
        wanted.keySet().removeAll(successors.keySet());
        for (ExportedSlice slice : EndpointSlicePlanner.planPortChanges(contents(view), successors, wanted)) {
            KubeEndpointSlice previous = Objects.requireNonNull(view.slices().get(slice.name()));
            writeSlice(service, slice, previous, view)
                    .ifPresent(reason -> ExportedSlice.of(previous).endpoints().forEach((key, endpoint) -> {
                        ExportKey successor = successors.get(key);
                        if (successor != null) { // keeps its old ports until the retry
                            wanted.remove(successor);
                            wanted.put(key, endpoint);
                            rejected.accept(successor, reason);
                        }
                    }));
        }
        SortedMap<String, KubeEndpointSlice> owned = view.slices();
        Set<String> foreignNames = view.watched().slices().values().stream()
                .filter(slice -> !slice.ownedByBridge() || slice.malformed())
                .map(slice -> slice.name().name())
                .collect(Collectors.toSet());

        for (ExportedSlice slice : EndpointSlicePlanner.plan(service.name(), contents(view), foreignNames, wanted)) {
            KubeEndpointSlice previous = owned.get(slice.name());
            writeSlice(service, slice, previous, view).ifPresent(reason -> {
                slice.endpoints().keySet().forEach(key -> rejected.accept(key, reason));
                if (previous != null) {
                    ExportedSlice.of(previous).endpoints().keySet().forEach(key -> rejected.accept(key, reason));
                }
            });
        }
    }

    /** Returns the new keys that replace copies with other ports, by the keys of these copies. */
    private Map<ExportKey, ExportKey> successors(KubeName service, Set<ExportKey> wanted) {
        Set<ExportKey> copies = keys(service);
        Set<ExportKey> originals = originalKeys.apply(service);
        Map<String, List<ExportKey>> added =
                wanted.stream().filter(key -> !copies.contains(key)).collect(Collectors.groupingBy(ExportKey::address));
        Map<ExportKey, ExportKey> successors = new HashMap<>();
        for (ExportKey copy : copies) {
            if (!originals.contains(copy)) {
                added.getOrDefault(copy.address(), List.of()).stream()
                        .filter(copy::overlaps)
                        .findFirst()
                        .ifPresent(key -> successors.put(copy, key));
            }
        }
        return successors;
    }

    private static List<ExportedSlice> contents(OwnedSliceView view) {
        return view.slices().values().stream().map(ExportedSlice::of).toList();
    }

    /** Writes or deletes one slice, and returns the reason if the API server rejects that. */
    private Optional<String> writeSlice(
            KubeName service, ExportedSlice slice, @Nullable KubeEndpointSlice previous, OwnedSliceView view)
            throws IOException {
        KubeName name = new KubeName(service.namespace(), slice.name());
        try {
            if (previous != null && slice.endpoints().isEmpty()) {
                var unused = isolator.run(
                        service,
                        () -> api.delete(
                                KubeResource.ENDPOINT_SLICES,
                                name,
                                previous.version().uid()));
                view.recordWrite(previous, true, clock.monotonicNanos());
                return Optional.empty();
            }
            // A new slice is not forced, so that it conflicts with a foreign slice of the same name instead of
            // replacing it.
            KubeEndpointSlice stored = readStored(isolator.run(
                    service, () -> api.apply(KubeResource.ENDPOINT_SLICES, name, slice.toJson(), previous != null)));
            view.recordWrite(stored, false, clock.monotonicNanos());
            return ExportedSlice.of(stored).equals(slice)
                    ? Optional.empty()
                    : Optional.of("the API server stored other content for " + name
                            + ", possibly because of an admission webhook");
        } catch (SlowWriteIsolator.UnconfirmedWriteException e) {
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
