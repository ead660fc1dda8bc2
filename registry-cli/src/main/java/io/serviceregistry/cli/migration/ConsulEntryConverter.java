package io.serviceregistry.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.cli.agent.consul.config.ConsulFields;
import io.serviceregistry.cli.definition.DefinitionException;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.CheckStatus;
import io.serviceregistry.client.Endpoint;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.Probe;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.internal.EscapedServiceNames;
import io.serviceregistry.internal.InstanceSanitizer;
import io.serviceregistry.internal.consul.ConsulCheckTiming;
import io.serviceregistry.internal.consul.ConsulMapping;
import io.serviceregistry.internal.consul.ConsulProbe;
import io.serviceregistry.internal.consul.ConsulServiceDefinition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Converts the entries of Consul's {@code health/service} to instances without a TTL, with the mapping of the registry's Consul API. An
 * entry is not converted if that would drop a check
 * that can fail it, because the instance would then get traffic after its death.
 */
public final class ConsulEntryConverter {
    /**
     * A converted entry.
     *
     * @param obstacle the reason why the instance cannot replace the entry
     * @param losses the ways in which the instance differs from the entry
     */
    public record Converted(InstanceSpec spec, Optional<String> obstacle, List<String> losses) {}

    private final String namespace;
    private final ConsulCheckFinder definitions;

    public ConsulEntryConverter(String namespace, ConsulCheckFiles files) {
        this.namespace = namespace;
        this.definitions = new ConsulCheckFinder(files);
    }

    /** Converts all entries of one service. An instance keeps its service ID, which gets the prefix {@code NODE:} if it is not unique. */
    public List<Converted> convert(List<JsonNode> entries) {
        Map<String, Long> uses = entries.stream()
                .filter(entry -> !isCopy(entry))
                .collect(Collectors.groupingBy(ConsulEntryConverter::serviceId, Collectors.counting()));
        return entries.stream()
                .map(entry -> {
                    boolean ambiguous = isCopy(entry) || uses.getOrDefault(serviceId(entry), 0L) > 1;
                    String id = (ambiguous ? entry.at("/Node/Node").asText() + ':' : "") + serviceId(entry);
                    String service = EscapedServiceNames.escape(
                            entry.at("/Service/Service").asText());
                    return convert(entry, new InstanceKey(namespace, service, ConsulMapping.idPart(id)));
                })
                .toList();
    }

    private Converted convert(JsonNode entry, InstanceKey key) {
        if (isCopy(entry)) {
            return skipped(key, "it is a copy that the bridge of a registry has made");
        }
        try {
            ConsulFields fields = ConsulFields.ofRequest(entry.path("Service").toString());
            return new Conversion(entry, ConsulServiceDefinition.read(fields, "Service", fields.text("Service")))
                    .run(key);
        } catch (DefinitionException e) {
            return skipped(key, reason(e));
        }
    }

    private static Converted skipped(InstanceKey key, String reason) {
        InstanceSpec empty = new InstanceSpec(
                key,
                List.of(),
                Map.of(),
                Set.of(),
                "",
                InstanceSpec.DEFAULT_WEIGHT,
                ReportedStatus.UP,
                List.of(),
                LeasePolicy.withoutTtl());
        return new Converted(empty, Optional.of(reason), List.of());
    }

    private static String reason(DefinitionException rejection) {
        return rejection.getMessage().split(": ", 2)[1];
    }

    private static boolean isCopy(JsonNode entry) {
        return !entry.at("/Node/Meta/registry-bridge").isMissingNode();
    }

    private static String serviceId(JsonNode entry) {
        return entry.at("/Service/ID").asText();
    }

    /** The conversion of one entry. */
    private final class Conversion {
        private final JsonNode entry;
        private final ConsulServiceDefinition service;
        private final String nodeAddress;
        private final List<ConsulProbe> probes = new ArrayList<>();
        private final List<String> obstacles = new ArrayList<>();
        private final List<String> losses = new ArrayList<>();

        Conversion(JsonNode entry, ConsulServiceDefinition service) {
            this.entry = entry;
            this.service = service;
            this.nodeAddress = entry.at("/Node/Address").asText();
        }

        Converted run(InstanceKey key) {
            entry.path("Checks").forEach(this::add);
            if (probes.isEmpty()
                    && entry.path("Checks").findValuesAsText("CheckID").contains("serfHealth")) {
                losses.add("it has neither a check nor an agent any more, so it stays UP after its host has died");
            }
            String primary = ConsulMapping.endpoint(
                    service.address(),
                    service.port(),
                    service.meta(),
                    nodeAddress,
                    probes.stream().map(ConsulProbe::target));
            List<Endpoint> endpoints = new ArrayList<>(List.of(Endpoint.of(primary)));
            List<Check> checks = new ArrayList<>();
            for (ConsulProbe probe : probes) {
                String name = ConsulMapping.checkName(probe.type(), checks.size());
                // Callers never use an endpoint with this prefix.
                String endpoint = probe.target().equals(primary) ? "" : "check-" + name;
                if (!endpoint.isEmpty()) {
                    endpoints.add(new Endpoint(endpoint, probe.target()));
                }
                checks.add(new Check(name, CheckStatus.CRITICAL, "", toProbe(probe, endpoint), null, 0));
            }
            Map<String, String> nodeMeta = new TreeMap<>();
            entry.at("/Node/Meta").forEachEntry((name, value) -> nodeMeta.put(name, value.asText()));
            String zone = ConsulMapping.zone(service.meta(), service.locality().zone(), nodeMeta);
            InstanceSpec spec = new InstanceSpec(
                    key,
                    endpoints,
                    InstanceSanitizer.metadata(service.meta()),
                    new LinkedHashSet<>(InstanceSanitizer.tags(service.tags().stream())),
                    InstanceSanitizer.zone(zone),
                    ConsulMapping.weight(service.passingWeight()),
                    ReportedStatus.UP,
                    checks,
                    LeasePolicy.withoutTtl());
            nodeMeta.keySet().removeIf(name -> name.startsWith("consul-") || name.equals("zone"));
            if (!nodeMeta.isEmpty()) {
                losses.add(
                        "an instance has no node metadata, so node-meta queries for " + nodeMeta.keySet() + " miss it");
            }
            noteLostFields(spec, primary, zone);
            return new Converted(spec, obstacles.stream().findFirst(), losses);
        }

        /** The registry's Consul API keeps these fields beside an instance, which the files cannot express. */
        private void noteLostFields(InstanceSpec spec, String primary, String zone) {
            String host = ConsulMapping.host(service.address(), nodeAddress);
            if (!service.address().isEmpty() && !service.address().equals(host)) {
                losses.add("its Address has a scheme, port or path, so it becomes " + primary);
            } else if (service.port() == 0) {
                losses.add("it has no port, so it becomes " + primary);
            }
            if (!spec.key().instanceId().endsWith(service.id())) {
                losses.add("its ID is percent-encoded");
            }
            noteOmitted(
                    "tags", service.tags().stream().filter(tag -> !spec.tags().contains(tag)));
            noteOmitted(
                    "Meta entries",
                    service.meta().keySet().stream()
                            .filter(name -> !spec.metadata().containsKey(name)));
            // An agent repeats the service's own address as tagged addresses.
            var own = new ConsulServiceDefinition.TaggedAddress(host, service.port());
            noteOmitted(
                    "tagged addresses",
                    service.taggedAddresses().entrySet().stream()
                            .filter(tagged -> !tagged.getValue().equals(own))
                            .map(Map.Entry::getKey));
            noteOmitted("named ports", service.ports().stream().map(ConsulServiceDefinition.NamedPort::name));
            noteOmitted(
                    "fields",
                    Stream.of(
                                    Map.entry(
                                            "SocketPath", !service.socketPath().isEmpty()),
                                    Map.entry("EnableTagOverride", service.enableTagOverride()),
                                    Map.entry("Weights.Warning", service.warningWeight() != service.passingWeight()),
                                    Map.entry(
                                            "Locality.Region",
                                            !service.locality().region().isEmpty()),
                                    Map.entry("zone", !spec.zone().equals(zone)))
                            .filter(Map.Entry::getValue)
                            .map(Map.Entry::getKey));
        }

        private void noteOmitted(String kind, Stream<String> names) {
            List<String> omitted = names.toList();
            if (!omitted.isEmpty()) {
                losses.add("an instance cannot have its " + kind + ' ' + omitted + ", which are omitted");
            }
        }

        private void add(JsonNode check) {
            String id = check.path("CheckID").asText();
            boolean ofNode = check.path("ServiceID").asText("").isEmpty();
            if (id.startsWith("_service_maintenance:") || id.equals("_node_maintenance")) {
                obstacles.add("it is in maintenance mode, which the files cannot express");
            } else if (!ofNode || ConsulCheckFinder.findInCatalog(check).isPresent()) {
                addOwn(id, check);
            } else if (!id.equals("serfHealth")) {
                losses.add("the check " + id + " of its node no longer applies to it");
            }
        }

        private void addOwn(String id, JsonNode check) {
            try {
                Optional<ConsulCheckFinder.Found> found =
                        definitions.find(entry.at("/Node/Node").asText(), check);
                String type = check.path("Type").asText("");
                if (found.isPresent()) {
                    addProbe(id, found.get());
                } else if (type.matches("http|tcp|grpc")) {
                    obstacles.add("Consul's API does not return the definition of its check " + id
                            + "; pass --from-consul-data-dir");
                } else if (type.isEmpty() && check.path("Status").asText().equals("passing")) {
                    losses.add("its check " + id + " has only a status, and is omitted");
                } else {
                    obstacles.add(unsupported(id));
                }
            } catch (DefinitionException e) {
                obstacles.add("its check " + id + " is not supported: " + reason(e));
            }
        }

        private void addProbe(String id, ConsulCheckFinder.Found found) {
            ConsulFields check = found.definition();
            String type =
                    ConsulProbe.TYPES.stream().filter(check::has).findFirst().orElse("");
            if (type.isEmpty() || (type.equals("http") && check.has("Body"))) {
                obstacles.add(unsupported(id));
                return;
            }
            ConsulProbe probe = ConsulProbe.read(type, check, nodeAddress);
            probes.add(probe);
            if (probe.redirected()) {
                losses.add("its check " + id + " connects to " + nodeAddress + " instead of localhost");
            }
            if (found.partial()) {
                losses.add("only the target of its check " + id
                        + " is known; review its timing, headers and TLS options, or pass --from-consul-data-dir");
            }
            if (ConsulCheckTiming.deregisterAfterMillis(check) != 0) {
                losses.add("its check " + id + " no longer deregisters it");
            }
        }

        private static Probe toProbe(ConsulProbe probe, String endpoint) {
            return new Probe(
                    Probe.Kind.valueOf(probe.type().toUpperCase(Locale.ROOT)),
                    endpoint,
                    probe.path(),
                    probe.type().equals("http") && probe.method().isEmpty() ? "GET" : probe.method(),
                    probe.headers(),
                    probe.statuses(),
                    "",
                    probe.skipVerify(),
                    Duration.ofMillis(probe.intervalMillis()),
                    Duration.ofMillis(probe.timeoutMillis()),
                    probe.successes(),
                    probe.failures());
        }

        private static String unsupported(String checkId) {
            return "the cluster cannot run its check " + checkId + "; define the service in the files of an agent";
        }
    }
}
