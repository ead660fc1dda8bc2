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
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** Writes one Istio ServiceEntry for each Service that requests one. It never changes an entry without the bridge's label. */
final class ServiceEntryWriter extends ExportTarget<KubeServiceEntry, ServiceEntryPart, JsonNode> {
    private final ServiceEntryMapper mapper;
    private final Function<KubeName, Set<ServiceEntryPart>> originalKeys;

    ServiceEntryWriter(
            KubeApiClient api,
            SlowWriteIsolator isolator,
            ServiceEntryMapper mapper,
            Function<KubeName, Set<ServiceEntryPart>> originalKeys,
            CliClock clock) {
        super(KubeResource.SERVICE_ENTRIES, api, isolator, clock);
        this.mapper = mapper;
        this.originalKeys = originalKeys;
    }

    @Override
    Map<ServiceEntryPart, JsonNode> map(KubeService service, Collection<Instance> instances, Consumer<String> skipped) {
        return mapper.map(service, instances, skipped);
    }

    @Override
    KubeService.Scope scope() {
        return KubeService.Scope.SERVICE_ENTRY;
    }

    /** While the annotation is invalid, keeps an existing entry current, and creates none. */
    @Override
    boolean isWantedBy(KubeService service) {
        return switch (service.exportOptions().serviceEntry()) {
            case ON -> true;
            case OFF -> false;
            case INVALID -> !keys(service.name()).isEmpty();
        };
    }

    @Override
    KubeName serviceOf(ServiceEntryPart key) {
        return key.service();
    }

    @Override
    OwnedObjectView<KubeServiceEntry, ServiceEntryPart, JsonNode> newView(KubeName service) {
        return new OwnedObjectView<>(
                ServiceEntryWriter::entriesOf,
                entries -> entries.isEmpty()
                        ? Map.of()
                        : ServiceEntryPart.split(service, entries.iterator().next()));
    }

    @Override
    KubeServiceEntry read(JsonNode json) {
        return KubeServiceEntry.read(json);
    }

    /** Omits the headers that are still wanted: they survive an emptied registry, and would hide that most endpoints are missing. */
    @Override
    public Map<ServiceEntryPart, JsonNode> copies() {
        Map<ServiceEntryPart, JsonNode> copies = super.copies();
        copies.keySet()
                .removeIf(key ->
                        key.isHeader() && originalKeys.apply(key.service()).contains(key));
        return copies;
    }

    @Override
    void writeService(
            KubeName service, Map<ServiceEntryPart, JsonNode> wanted, BiConsumer<ServiceEntryPart, String> rejected)
            throws IOException {
        Set<ServiceEntryPart> changed = new HashSet<>(keys(service));
        changed.addAll(wanted.keySet());
        Predicate<ServiceEntryPart> isStored = key -> Objects.equals(copy(key), wanted.get(key));
        changed.removeIf(isStored);
        if (!changed.isEmpty()) {
            String reason = writeEntry(service, wanted)
                    .orElse("it was not stored as written, possibly because of an admission webhook");
            changed.removeIf(isStored);
            changed.forEach(key -> rejected.accept(key, reason));
        }
    }

    /** Writes the entry, or deletes it if it has no header. Returns the reason if that is not possible. */
    private Optional<String> writeEntry(KubeName service, Map<ServiceEntryPart, JsonNode> wanted) throws IOException {
        KubeName name = KubeServiceEntry.nameFor(service);
        KubeServiceEntry previous = view(service).objects().get(name.name());
        KubeServiceEntry seen = view(service).watched().entry();
        if (previous == null && seen != null && !seen.ownedByBridge()) {
            return Optional.of("another ServiceEntry already has that name");
        }
        JsonNode header = wanted.get(ServiceEntryPart.headerOf(service));
        try {
            if (header != null) {
                var unused = apply(service, name, ServiceEntryPart.join(service, header, wanted), previous != null);
            } else if (previous != null) {
                delete(service, previous);
            } else {
                return Optional.of("the ServiceEntry has not been created yet");
            }
            return Optional.empty();
        } catch (SlowWriteIsolator.UnconfirmedWriteException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private static Map<String, KubeServiceEntry> entriesOf(KubeServiceState state) {
        KubeServiceEntry entry = state.entry();
        return entry == null ? Map.of() : Map.of(entry.name().name(), entry);
    }
}
