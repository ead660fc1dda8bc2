package io.serviceregistry.cli.kubernetes.exporter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.kubernetes.api.KubeApiClient;
import io.serviceregistry.cli.kubernetes.api.KubeResource;
import io.serviceregistry.cli.kubernetes.api.KubeStatusException;
import io.serviceregistry.cli.kubernetes.model.KubeMarks;
import io.serviceregistry.cli.kubernetes.model.KubeName;
import io.serviceregistry.cli.kubernetes.model.KubePort;
import io.serviceregistry.cli.kubernetes.model.KubeService;
import io.serviceregistry.cli.kubernetes.sync.CopyDirection;
import io.serviceregistry.cli.kubernetes.sync.CopyTarget;
import io.serviceregistry.cli.kubernetes.sync.IncrementalCopier;
import io.serviceregistry.cli.kubernetes.sync.KubeBridgeInbox;
import io.serviceregistry.cli.kubernetes.sync.KubeBridgeSettings;
import io.serviceregistry.cli.kubernetes.sync.SkippedObjectLog;
import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.WatchedInstances;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates a Service for each registry service that matches a pattern. Never changes or deletes a Service. It has its own thread, because
 * Services often pass admission webhooks, which must not delay the endpoints.
 */
public final class KubeServiceCreator implements CopyDirection {
    /** Each Service uses a cluster IP, and every client that may register a matching name can cause one. */
    static final int MAX_CREATED_SERVICES = 1_000;

    private record Topic(String service) {}

    private record MissingService(KubeName name) {
        @Override
        public String toString() {
            return "Service " + name;
        }
    }

    private final KubeApiClient api;
    private final KubeBridgeSettings settings;
    private final ExportedEndpointMapper mapper;
    private final SkippedObjectLog skipped;
    private final Consumer<String> log;
    private final IncrementalCopier<MissingService, JsonNode, JsonNode> copier;
    private final Map<KubeName, KubeService> existing = new HashMap<>();
    private final Set<KubeName> created = new HashSet<>();
    private final Set<String> candidates = new HashSet<>();

    public KubeServiceCreator(
            KubeApiClient api,
            KubeBridgeSettings settings,
            CliClock clock,
            SkippedObjectLog skipped,
            Consumer<String> log) {
        this.api = api;
        this.settings = settings;
        this.mapper = new ExportedEndpointMapper(settings);
        this.skipped = skipped;
        this.log = log;
        this.copier = new IncrementalCopier<>(new Target(), settings, clock, skipped);
    }

    @Override
    public IncrementalCopier<?, ?, ?> copier() {
        return copier;
    }

    @Override
    public void apply(KubeBridgeInbox.Batch batch) {
        String kubeNamespace = settings.export().createNamespace();
        String namespace = settings.registryNamespace(kubeNamespace);
        WatchedInstances registry = batch.registry().getOrDefault(namespace, WatchedInstances.NONE);
        Set<String> changed = new TreeSet<>(batch.registryListed() ? candidates : Set.of());
        Stream.concat(
                        batch.instances().stream(),
                        batch.registryListed() ? registry.instances().keySet().stream() : Stream.empty())
                .filter(key -> key.namespace().equals(namespace))
                .forEach(key -> changed.add(key.service()));
        batch.services().forEach((name, state) -> {
            if (name.namespace().equals(kubeNamespace)) {
                observe(name, state.service());
                changed.add(name.name());
            }
        });
        changed.stream()
                .filter(service ->
                        settings.export().createPatterns().stream().anyMatch(pattern -> pattern.matches(service)))
                .forEach(service -> refresh(
                        new KubeName(kubeNamespace, service), KubeExporter.instancesOf(registry, namespace, service)));
    }

    @Override
    public void write(KubeBridgeInbox.Batch batch) throws IOException {
        if (!KubeResource.includes(
                batch.kubeWatches().disconnectedNamespaces(), settings.export().createNamespace())) {
            copier.writePending();
        }
    }

    private void observe(KubeName name, @Nullable KubeService service) {
        existing.compute(name, (any, previous) -> service);
        if (service != null && service.createdByBridge()) {
            created.add(name);
        } else {
            created.remove(name);
        }
    }

    private void refresh(KubeName name, Collection<Instance> instances) {
        copier.remove(new MissingService(name));
        candidates.remove(name.name());
        KubeService service = existing.get(name);
        List<String> problems = new ArrayList<>();
        if (!instances.isEmpty() && (service == null || !(service.exported() || service.createdByBridge()))) {
            candidates.add(name.name());
            List<KubePort> ports = mapper.servicePorts(instances, problems::add);
            if (!ports.isEmpty()) {
                findObstacle(name)
                        .ifPresentOrElse(
                                reason -> problems.add("Service " + name + ": " + reason),
                                () -> copier.put(
                                        new MissingService(name),
                                        definition(name, ports, mapper.addressTypes(instances))));
            }
        }
        skipped.report(new Topic(name.name()), problems);
    }

    private Optional<String> findObstacle(KubeName name) {
        if (existing.containsKey(name)) {
            return Optional.of("it already exists, and is not a Service without a selector that has the annotation "
                    + KubeMarks.EXPORT);
        }
        return KubeName.isServiceName(name.name())
                ? Optional.empty()
                : Optional.of(
                        "not a valid name (expected: up to 63 lower-case letters, digits or '-', starting with a letter);"
                                + " create a Service with the annotation " + KubeMarks.NAME);
    }

    private static ObjectNode definition(KubeName name, List<KubePort> ports, Set<String> addressTypes) {
        ObjectNode json =
                JsonNodeFactory.instance.objectNode().put("apiVersion", "v1").put("kind", "Service");
        ObjectNode metadata =
                json.putObject("metadata").put("namespace", name.namespace()).put("name", name.name());
        metadata.putObject("labels").put(KubeMarks.SERVICE_MANAGER_LABEL, KubeMarks.MANAGER);
        metadata.putObject("annotations").put(KubeMarks.EXPORT, "true");
        ObjectNode spec = json.putObject("spec");
        if (addressTypes.size() == 1) { // a cluster IP of the other family would have no endpoints
            spec.put("ipFamilyPolicy", "SingleStack")
                    .putArray("ipFamilies")
                    .add(addressTypes.iterator().next());
        } else {
            spec.put("ipFamilyPolicy", "PreferDualStack");
        }
        spec.set("ports", ExportedSlice.portsJson(ports));
        return json;
    }

    /** Has no copies, so that no Service is replaced or removed. A Service is an original only while it is missing. */
    private final class Target implements CopyTarget<MissingService, JsonNode, JsonNode> {
        @Override
        public @Nullable JsonNode copy(MissingService key) {
            return null;
        }

        @Override
        public Map<MissingService, JsonNode> copies() {
            return new HashMap<>();
        }

        @Override
        public String kubeNamespace(MissingService key) {
            return key.name().namespace();
        }

        @Override
        public boolean isUpToDate(JsonNode copy, JsonNode original) {
            return true;
        }

        @Override
        public boolean mayHaveUnreadOriginal(MissingService key, JsonNode copy) {
            return false;
        }

        @Override
        public void put(Map<MissingService, JsonNode> services, BiConsumer<MissingService, String> rejected)
                throws IOException {
            for (var service : services.entrySet()) {
                KubeName name = service.getKey().name();
                if (created.size() >= MAX_CREATED_SERVICES) {
                    rejected.accept(
                            service.getKey(), "the bridge creates at most " + MAX_CREATED_SERVICES + " Services");
                    continue;
                }
                try {
                    if (api.create(KubeResource.SERVICES, name.namespace(), service.getValue())) {
                        created.add(name);
                        log.accept("Created Service " + name);
                    }
                    copier.remove(service.getKey());
                } catch (KubeStatusException e) {
                    if (!e.concernsOneObject()) {
                        throw e;
                    }
                    rejected.accept(service.getKey(), String.valueOf(e.getMessage()));
                }
            }
        }

        @Override
        public void remove(Map<MissingService, JsonNode> copies, BiConsumer<MissingService, String> rejected) {}
    }
}
