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
import java.util.Collection;
import java.util.HashMap;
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
final class EndpointSliceWriter extends ExportTarget<KubeEndpointSlice, ExportKey, ExportedEndpoint> {
    private final ExportedEndpointMapper mapper;
    private final Function<KubeName, Set<ExportKey>> originalKeys;

    EndpointSliceWriter(
            KubeApiClient api,
            SlowWriteIsolator isolator,
            ExportedEndpointMapper mapper,
            Function<KubeName, Set<ExportKey>> originalKeys,
            CliClock clock) {
        super(KubeResource.ENDPOINT_SLICES, api, isolator, clock);
        this.mapper = mapper;
        this.originalKeys = originalKeys;
    }

    @Override
    Map<ExportKey, ExportedEndpoint> map(
            KubeService service, Collection<Instance> instances, Consumer<String> skipped) {
        return mapper.map(service, instances, skipped);
    }

    @Override
    KubeService.Scope scope() {
        return KubeService.Scope.SLICES;
    }

    @Override
    KubeName serviceOf(ExportKey key) {
        return key.service();
    }

    @Override
    OwnedObjectView<KubeEndpointSlice, ExportKey, ExportedEndpoint> newView(KubeName service) {
        return new OwnedObjectView<>(KubeServiceState::slices, EndpointSliceWriter::endpointsOf);
    }

    @Override
    KubeEndpointSlice read(JsonNode json) {
        return KubeEndpointSliceReader.read(json);
    }

    @Override
    public void remove(Map<ExportKey, ExportedEndpoint> copies, BiConsumer<ExportKey, String> rejected)
            throws IOException {
        Map<ExportKey, ExportedEndpoint> removable = new HashMap<>(copies);
        // A rejected change of the ports must not empty the Service.
        for (KubeName service : copies.keySet().stream().map(ExportKey::service).collect(Collectors.toSet())) {
            for (ExportKey key :
                    successors(service, originalKeys.apply(service)).keySet()) {
                if (removable.remove(key) != null) {
                    rejected.accept(key, "it keeps its old ports until the new ones are written");
                }
            }
        }
        super.remove(removable, rejected);
    }

    @Override
    void writeService(KubeName service, Map<ExportKey, ExportedEndpoint> wanted, BiConsumer<ExportKey, String> rejected)
            throws IOException {
        var view = view(service);
        KubeService owner = view.watched().service();
        if (owner != null && owner.exported()) {
            wanted.replaceAll((key, endpoint) -> endpoint.withServiceUid(owner.uid()));
        }
        Map<ExportKey, ExportKey> successors = successors(service, wanted.keySet());
        wanted.keySet().removeAll(successors.keySet());
        for (ExportedSlice slice : EndpointSlicePlanner.planPortChanges(contents(service), successors, wanted)) {
            KubeEndpointSlice previous = Objects.requireNonNull(view.objects().get(slice.name()));
            writeSlice(service, slice, previous)
                    .ifPresent(reason -> ExportedSlice.of(previous).endpoints().forEach((key, endpoint) -> {
                        ExportKey successor = successors.get(key);
                        if (successor != null) { // keeps its old ports until the retry
                            wanted.remove(successor);
                            wanted.put(key, endpoint);
                            rejected.accept(successor, reason);
                        }
                    }));
        }
        SortedMap<String, KubeEndpointSlice> owned = view.objects();
        Set<String> foreignNames = view.watched().slices().values().stream()
                .filter(slice -> !slice.ownedByBridge() || slice.malformed())
                .map(slice -> slice.name().name())
                .collect(Collectors.toSet());

        for (ExportedSlice slice : EndpointSlicePlanner.plan(service.name(), contents(service), foreignNames, wanted)) {
            KubeEndpointSlice previous = owned.get(slice.name());
            writeSlice(service, slice, previous).ifPresent(reason -> {
                slice.endpoints().keySet().forEach(key -> rejected.accept(key, reason));
                if (previous != null) {
                    ExportedSlice.of(previous).endpoints().keySet().forEach(key -> rejected.accept(key, reason));
                }
            });
        }
    }

    /** Returns the endpoints of all slices. One that is listed twice has no owner here, so that it counts as outdated. */
    static Map<ExportKey, ExportedEndpoint> endpointsOf(Collection<KubeEndpointSlice> slices) {
        Map<ExportKey, ExportedEndpoint> all = new HashMap<>();
        for (KubeEndpointSlice slice : slices) {
            ExportedSlice.of(slice)
                    .endpoints()
                    .forEach((key, endpoint) -> all.merge(key, endpoint, (first, second) -> first.withServiceUid("")));
        }
        return all;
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

    private List<ExportedSlice> contents(KubeName service) {
        return view(service).objects().values().stream().map(ExportedSlice::of).toList();
    }

    /** Writes or deletes one slice, and returns the reason if the API server rejects that. */
    private Optional<String> writeSlice(KubeName service, ExportedSlice slice, @Nullable KubeEndpointSlice previous)
            throws IOException {
        KubeName name = new KubeName(service.namespace(), slice.name());
        try {
            if (previous != null && slice.endpoints().isEmpty()) {
                delete(service, previous);
                return Optional.empty();
            }
            KubeEndpointSlice stored = apply(service, name, slice.toJson(), previous != null);
            return ExportedSlice.of(stored).equals(slice)
                    ? Optional.empty()
                    : Optional.of("the API server stored other content for " + name
                            + ", possibly because of an admission webhook");
        } catch (SlowWriteIsolator.UnconfirmedWriteException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}
