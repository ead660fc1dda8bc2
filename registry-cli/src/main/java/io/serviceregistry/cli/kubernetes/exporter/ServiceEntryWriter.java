package io.serviceregistry.cli.kubernetes.exporter;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.cli.kubernetes.api.KubeApiClient;
import io.serviceregistry.cli.kubernetes.api.KubeResource;
import io.serviceregistry.cli.kubernetes.model.KubeName;
import io.serviceregistry.cli.kubernetes.model.KubeService;
import io.serviceregistry.cli.kubernetes.model.KubeServiceEntry;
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
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Writes one Istio ServiceEntry for each Service that requests one. It never changes an entry without the bridge's label. */
final class ServiceEntryWriter implements ExportTarget<ServiceEntryPart, JsonNode> {
    /** A write that the watch has not reported yet. It has no entry if it was a deletion. */
    private record Write(@Nullable KubeServiceEntry entry, long expiresAtNanos) {
        boolean isConfirmedBy(@Nullable KubeServiceEntry seen) {
            return entry != null && seen != null && seen.version().isAtLeast(entry.version());
        }
    }

    private final KubeApiClient api;
    private final SlowWriteIsolator isolator;
    private final ServiceEntryMapper mapper;
    private final Function<KubeName, Set<ServiceEntryPart>> originalKeys;
    private final CliClock clock;
    private final Map<KubeName, KubeServiceState> watched = new HashMap<>();
    private final Map<KubeName, Write> aheadOfWatch = new HashMap<>();
    private final Map<KubeName, Map<ServiceEntryPart, JsonNode>> parts = new HashMap<>();
    private Set<String> disconnectedNamespaces = Set.of();

    ServiceEntryWriter(
            KubeApiClient api,
            SlowWriteIsolator isolator,
            ServiceEntryMapper mapper,
            Function<KubeName, Set<ServiceEntryPart>> originalKeys,
            CliClock clock) {
        this.api = api;
        this.isolator = isolator;
        this.mapper = mapper;
        this.originalKeys = originalKeys;
        this.clock = clock;
    }

    @Override
    public Map<ServiceEntryPart, JsonNode> map(
            KubeService service, Collection<Instance> instances, Consumer<String> skipped) {
        return mapper.map(service, instances, skipped);
    }

    @Override
    public void observe(KubeName service, KubeServiceState state) {
        watched.compute(service, (any, previous) -> state.equals(KubeServiceState.ABSENT) ? null : state);
        aheadOfWatch.computeIfPresent(service, (any, write) -> write.isConfirmedBy(state.entry()) ? null : write);
        updateParts(service);
    }

    @Override
    public void setDisconnected(Set<String> namespaces) {
        disconnectedNamespaces = namespaces;
    }

    @Override
    public List<KubeName> expireWrites() {
        List<KubeName> expired = aheadOfWatch.entrySet().stream()
                .filter(write -> clock.monotonicNanos() - write.getValue().expiresAtNanos() >= 0)
                .map(Map.Entry::getKey)
                .toList();
        expired.forEach(aheadOfWatch::remove);
        expired.forEach(this::updateParts);
        return expired;
    }

    @Override
    public Set<ServiceEntryPart> keys(KubeName service) {
        return partsOf(service).keySet();
    }

    @Override
    public @Nullable JsonNode copy(ServiceEntryPart key) {
        return partsOf(key.service()).get(key);
    }

    /** Omits the headers that are still wanted: they survive an emptied registry, and would hide that most endpoints are missing. */
    @Override
    public Map<ServiceEntryPart, JsonNode> copies() {
        Map<ServiceEntryPart, JsonNode> copies = new HashMap<>();
        parts.values().forEach(copies::putAll);
        copies.keySet()
                .removeIf(key ->
                        key.isHeader() && originalKeys.apply(key.service()).contains(key));
        return copies;
    }

    @Override
    public String kubeNamespace(ServiceEntryPart key) {
        return key.service().namespace();
    }

    @Override
    public boolean isUpToDate(JsonNode copy, JsonNode original) {
        return copy.equals(original);
    }

    @Override
    public boolean mayHaveUnreadOriginal(ServiceEntryPart key, JsonNode copy) {
        KubeService service =
                watched.getOrDefault(key.service(), KubeServiceState.ABSENT).service();
        return service != null && service.malformed();
    }

    @Override
    public void put(Map<ServiceEntryPart, JsonNode> originals, BiConsumer<ServiceEntryPart, String> rejected)
            throws IOException {
        write(originals.keySet(), originals, rejected);
    }

    @Override
    public void remove(Map<ServiceEntryPart, JsonNode> copies, BiConsumer<ServiceEntryPart, String> rejected)
            throws IOException {
        write(copies.keySet(), Map.of(), rejected);
    }

    /** Sets each key to its value, or removes it if it has none. */
    private void write(
            Set<ServiceEntryPart> keys,
            Map<ServiceEntryPart, JsonNode> values,
            BiConsumer<ServiceEntryPart, String> rejected)
            throws IOException {
        for (var changes : keys.stream()
                .collect(Collectors.groupingBy(ServiceEntryPart::service))
                .entrySet()) {
            KubeName service = changes.getKey();
            if (KubeResource.includes(disconnectedNamespaces, service.namespace())) {
                continue; // the keys stay pending
            }
            Map<ServiceEntryPart, JsonNode> wanted = new HashMap<>(partsOf(service));
            changes.getValue().forEach(key -> wanted.compute(key, (any, previous) -> values.get(key)));
            String reason = writeEntry(service, wanted)
                    .orElse("it was not stored as written, possibly because of an admission webhook");
            changes.getValue().stream()
                    .filter(key -> !Objects.equals(copy(key), values.get(key)))
                    .forEach(key -> rejected.accept(key, reason));
        }
    }

    /** Writes the entry, or deletes it if it has no header. Returns the reason if that is not possible. */
    private Optional<String> writeEntry(KubeName service, Map<ServiceEntryPart, JsonNode> wanted) throws IOException {
        KubeName name = KubeServiceEntry.nameFor(service);
        KubeServiceEntry previous = entry(service);
        if (previous != null && !previous.ownedByBridge()) {
            return Optional.of("another ServiceEntry already has that name");
        }
        if (wanted.equals(partsOf(service))) {
            return Optional.empty();
        }
        JsonNode header = wanted.get(ServiceEntryPart.headerOf(service));
        try {
            if (header != null) {
                JsonNode json = ServiceEntryPart.join(service, header, wanted);
                recordWrite(
                        service,
                        readStored(isolator.run(
                                service, () -> api.apply(KubeResource.SERVICE_ENTRIES, name, json, previous != null))));
            } else if (previous != null) {
                String uid = previous.version().uid();
                var unused = isolator.run(service, () -> api.delete(KubeResource.SERVICE_ENTRIES, name, uid));
                recordWrite(service, null);
            } else {
                return Optional.of("the ServiceEntry has not been created yet");
            }
            return Optional.empty();
        } catch (SlowWriteIsolator.UnconfirmedWriteException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private static KubeServiceEntry readStored(JsonNode response) throws IOException {
        try {
            return KubeServiceEntry.read(response);
        } catch (IllegalArgumentException e) {
            throw new IOException("the response of the API server is not a ServiceEntry: " + e.getMessage(), e);
        }
    }

    private void recordWrite(KubeName service, @Nullable KubeServiceEntry stored) {
        aheadOfWatch.put(service, new Write(stored, clock.monotonicNanos() + OwnedSliceView.MAX_WATCH_LAG.toNanos()));
        updateParts(service);
    }

    private void updateParts(KubeName service) {
        KubeServiceEntry entry = entry(service);
        parts.compute(
                service,
                (any, previous) ->
                        entry != null && entry.ownedByBridge() ? ServiceEntryPart.split(service, entry) : null);
    }

    private @Nullable KubeServiceEntry entry(KubeName service) {
        Write write = aheadOfWatch.get(service);
        return write != null
                ? write.entry()
                : watched.getOrDefault(service, KubeServiceState.ABSENT).entry();
    }

    private Map<ServiceEntryPart, JsonNode> partsOf(KubeName service) {
        return parts.getOrDefault(service, Map.of());
    }
}
