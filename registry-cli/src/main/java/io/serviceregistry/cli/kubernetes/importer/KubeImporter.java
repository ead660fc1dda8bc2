package io.serviceregistry.cli.kubernetes.importer;

import io.serviceregistry.cli.kubernetes.model.KubeEndpointSlice;
import io.serviceregistry.cli.kubernetes.model.KubeMarks;
import io.serviceregistry.cli.kubernetes.model.KubeName;
import io.serviceregistry.cli.kubernetes.model.KubeService;
import io.serviceregistry.cli.kubernetes.model.KubeServiceState;
import io.serviceregistry.cli.kubernetes.sync.CopyDirection;
import io.serviceregistry.cli.kubernetes.sync.IncrementalCopier;
import io.serviceregistry.cli.kubernetes.sync.KubeBridgeInbox;
import io.serviceregistry.cli.kubernetes.sync.KubeBridgeSettings;
import io.serviceregistry.cli.kubernetes.sync.SkippedObjectLog;
import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.client.AsyncRegistryClient;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.internal.sync.Reconciler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Imports annotated Services. A change of a slice costs time in proportion to that slice, however large its Service is. */
public final class KubeImporter implements CopyDirection {
    /** Services of one Kubernetes namespace with the same registry name. They share the keys of the pods that they have in common. */
    private record Group(String kubeNamespace, String registryService) {
        static Group of(KubeService service) {
            return new Group(service.name().namespace(), service.registryService());
        }
    }

    private final int registryNamespaces;
    private final boolean exportEnabled;
    private final boolean istioEnabled;
    private final ImportedInstanceMapper mapper;
    private final ImportedInstanceWriter writer;
    private final RegistryServiceOwners owners;
    private final IncrementalCopier<InstanceKey, InstanceSpec, ImportedInstanceWriter.Copy> copier;
    private final SkippedObjectLog skipped;
    private final Map<KubeName, KubeServiceState> imported = new HashMap<>();
    private final Map<Group, SortedMap<String, KubeServiceState>> groups = new HashMap<>();
    private final Set<KubeName> incomplete = new HashSet<>();
    private final CliClock clock;

    /** The time since which each disconnected Kubernetes namespace has been so. */
    private final Map<String, Long> unreadSinceNanos = new HashMap<>();

    private boolean mayHaveOutdatedCopies;

    public KubeImporter(
            AsyncRegistryClient registry, KubeBridgeSettings settings, CliClock clock, SkippedObjectLog skipped) {
        this.registryNamespaces = settings.registryNamespaces().size();
        this.exportEnabled = settings.export().isEnabled();
        this.istioEnabled = settings.export().istio() != null;
        this.mapper = new ImportedInstanceMapper(settings);
        this.owners = new RegistryServiceOwners(settings);
        this.writer = new ImportedInstanceWriter(registry, incomplete::contains);
        this.copier = new IncrementalCopier<>(writer, settings, clock, skipped);
        this.skipped = skipped;
        this.clock = clock;
    }

    @Override
    public IncrementalCopier<?, ?, ?> copier() {
        return copier;
    }

    @Override
    public void apply(KubeBridgeInbox.Batch batch) {
        writer.observe(batch.registry(), batch.registryListed());
        Map<KubeName, KubeServiceState> changed = assignOwners(batch);
        changed.putAll(batch.services());
        changed.forEach((name, state) -> update(name, state, batch.kubeListed()));
        batch.instances().forEach(copier::targetChanged);
        Set<String> outdated = outdated(batch.kubeWatches().disconnectedNamespaces());
        if (writer.setOutdated(outdated) || batch.registryListed()) {
            copier.checkAll();
            mayHaveOutdatedCopies = !outdated.isEmpty();
        }
    }

    /** Writes even while a registry watch reconnects, because the conditions of the writes catch a stale view. */
    @Override
    public void write(KubeBridgeInbox.Batch batch) throws IOException {
        if (batch.registry().size() == registryNamespaces) {
            copier.writePending();
            if (mayHaveOutdatedCopies) {
                // A write is rejected if the instance has a new owner, or if the bridge has lost its permission.
                writer.failOutdated((key, reason) -> {});
                mayHaveOutdatedCopies = false;
            }
        }
    }

    /** Returns the Services whose registry service has a new owner. Assigns none until the registry is read, as its copies decide. */
    private Map<KubeName, KubeServiceState> assignOwners(KubeBridgeInbox.Batch batch) {
        batch.services().forEach(owners::serviceChanged);
        batch.instances().forEach(owners::copyChanged);
        if (batch.registryListed()) {
            owners.checkAll();
        }
        return batch.registry().size() == registryNamespaces
                ? owners.assign(() -> writer.copies().keySet())
                : new HashMap<>();
    }

    /** Records the disconnected namespaces, and returns those that have been so for {@link Reconciler#MAX_COPY_AGE}. */
    private Set<String> outdated(Set<String> disconnected) {
        long nowNanos = clock.monotonicNanos();
        unreadSinceNanos.keySet().retainAll(disconnected);
        return disconnected.stream()
                .filter(namespace -> nowNanos - unreadSinceNanos.computeIfAbsent(namespace, first -> nowNanos)
                        >= Reconciler.MAX_COPY_AGE.toNanos())
                .collect(Collectors.toSet());
    }

    private void update(KubeName name, KubeServiceState state, boolean listed) {
        KubeService service = state.service();
        boolean requested = service != null && service.imported();
        String owner = service != null && requested ? owners.findOwner(service).orElse(null) : null;
        boolean isImported = service != null && owner != null && (service.merges() || owner.equals(name.namespace()));
        boolean conflicts = owner != null && !isImported;
        if (service != null && (requested || service.malformed()) && state.isIncomplete()) {
            incomplete.add(name);
        } else if (incomplete.remove(name)) {
            copier.checkAll();
        }
        List<String> problems = new ArrayList<>(service == null ? List.of() : service.problems(this::reports));
        if (isImported) {
            state.slices().values().forEach(slice -> problems.addAll(slice.problems()));
        }
        if (service != null && conflicts) {
            problems.add("Service " + name + ": the registry service " + service.registryService()
                    + " belongs to the Kubernetes namespace " + owner + "; separate them with " + KubeMarks.NAME
                    + " or --map-namespace, or set " + KubeMarks.MERGE + " to share the calls");
        }
        if (service != null && service.exported() && !exportEnabled) {
            problems.add("the export to Service " + name + ": the bridge runs without --allow-cidr");
        }
        if (service != null && service.exportOptions().serviceEntry() == KubeService.Flag.ON && !istioEnabled) {
            problems.add("the ServiceEntry of Service " + name
                    + ": the bridge runs without --istio-domain; if the entry exists, it is stale, so delete it");
        }
        skipped.report(name, problems);

        KubeServiceState current = isImported ? state : KubeServiceState.ABSENT;
        KubeServiceState previous = Objects.requireNonNullElse(
                isImported ? imported.put(name, state) : imported.remove(name), KubeServiceState.ABSENT);
        regroup(previous.service(), null);
        regroup(current.service(), current);

        Set<String> endpointIds = changedEndpoints(previous, current);
        boolean deletionsSeen = !listed && !incomplete.contains(name);
        Stream.of(previous.service(), current.service())
                .filter(Objects::nonNull)
                .distinct()
                .forEach(each -> endpointIds.forEach(id -> refresh(each, id, deletionsSeen)));
        if (service != null && conflicts) {
            removeCopies(service, state);
        }
    }

    /** Removes the copies of a Service that may not join its registry service, without waiting as for a mass deletion. */
    private void removeCopies(KubeService service, KubeServiceState state) {
        state.slices().values().stream()
                .flatMap(slice -> slice.endpoints().keySet().stream())
                .map(id -> mapper.key(service, id))
                .filter(key -> writer.copy(key) != null)
                .forEach(copier::removeOrphan);
    }

    /** Returns true for the problems of the import, and for those of a direction that does not run. */
    private boolean reports(KubeService.Scope scope) {
        return switch (scope) {
            case IMPORT -> true;
            case SLICES -> !exportEnabled;
            case SERVICE_ENTRY -> !istioEnabled;
        };
    }

    /** Sets the state of a Service in its group, or removes the Service if {@code state} is null. */
    private void regroup(@Nullable KubeService service, @Nullable KubeServiceState state) {
        if (service != null) {
            SortedMap<String, KubeServiceState> group =
                    groups.computeIfAbsent(Group.of(service), any -> new TreeMap<>());
            group.compute(service.name().name(), (any, previous) -> state);
            if (group.isEmpty()) {
                groups.remove(Group.of(service));
            }
        }
    }

    private static Set<String> changedEndpoints(KubeServiceState previous, KubeServiceState current) {
        Set<String> ids = new HashSet<>();
        addDifferences(previous, current, ids);
        addDifferences(current, previous, ids);
        return ids;
    }

    private static void addDifferences(KubeServiceState state, KubeServiceState other, Set<String> ids) {
        boolean sameService = Objects.equals(state.service(), other.service());
        state.slices().forEach((name, slice) -> {
            KubeEndpointSlice counterpart = other.slices().get(name);
            if (!sameService
                    || counterpart == null
                    || counterpart.ownedByBridge() != slice.ownedByBridge()
                    || !counterpart.ports().equals(slice.ports())) {
                ids.addAll(slice.endpoints().keySet());
            } else if (!counterpart.equals(slice)) {
                slice.endpoints().forEach((id, endpoints) -> {
                    if (!endpoints.equals(counterpart.endpoints().get(id))) {
                        ids.add(id);
                    }
                });
            }
        });
    }

    /** Remaps one endpoint. If several Services of the group list it, the first by name defines the instance. */
    private void refresh(KubeService changed, String endpointId, boolean deletionSeen) {
        InstanceKey key = mapper.key(changed, endpointId);
        for (KubeServiceState state : groups.getOrDefault(Group.of(changed), Collections.emptySortedMap())
                .values()) {
            Optional<InstanceSpec> spec = mapper.map(
                    Objects.requireNonNull(state.service()), state.slices().values(), endpointId);
            if (spec.isPresent()) {
                copier.put(key, spec.get());
                return;
            }
        }
        if (deletionSeen) {
            copier.removeAfterDelay(key);
        } else {
            copier.forget(key);
        }
    }
}
