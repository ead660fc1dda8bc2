package io.serviceregistry.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import io.netty.util.NetUtil;
import io.serviceregistry.checks.HttpProbeSpec;
import io.serviceregistry.checks.ProbeTarget;
import io.serviceregistry.cli.agent.consul.config.AgentCheckDefinition;
import io.serviceregistry.cli.definition.CheckKind;
import io.serviceregistry.cli.definition.DefinitionException;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.CheckStatus;
import io.serviceregistry.client.Endpoint;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.Probe;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.internal.ProbeSyntax;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Converts the entries of Consul's {@code health/service} to instances without a TTL. An entry is not converted if that would drop a check
 * that can fail it, because the instance would then get traffic after its death.
 */
public final class ConsulEntryConverter {
    private static final Pattern LOCAL_HOST = Pattern.compile("localhost|127\\.[0-9.]+|::1");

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
        Map<String, Long> uses =
                entries.stream().collect(Collectors.groupingBy(ConsulEntryConverter::serviceId, Collectors.counting()));
        return entries.stream()
                .map(entry -> new Conversion(entry)
                        .run((uses.getOrDefault(serviceId(entry), 0L) > 1
                                        ? entry.at("/Node/Node").asText() + ':'
                                        : "")
                                + serviceId(entry)))
                .toList();
    }

    private static String serviceId(JsonNode entry) {
        return entry.at("/Service/ID").asText();
    }

    private static Map<String, String> texts(JsonNode object) {
        Map<String, String> map = new TreeMap<>();
        object.forEachEntry((key, value) -> map.put(key, value.asText()));
        return map;
    }

    private static String uri(String scheme, String host, int port) {
        return scheme + "://" + NetUtil.toSocketAddressString(host, port);
    }

    private static Duration clamp(Duration given, long minMillis, long maxMillis) {
        return Duration.ofMillis(Math.max(minMillis, Math.min(maxMillis, given.toMillis())));
    }

    /** The conversion of one entry. */
    private final class Conversion {
        private final JsonNode entry;
        private final String nodeAddress;
        private final List<Endpoint> endpoints = new ArrayList<>();
        private final List<Check> checks = new ArrayList<>();
        private final List<String> obstacles = new ArrayList<>();
        private final List<String> losses = new ArrayList<>();

        Conversion(JsonNode entry) {
            this.entry = entry;
            this.nodeAddress = entry.at("/Node/Address").asText();
        }

        Converted run(String id) {
            JsonNode service = entry.path("Service");
            Map<String, String> meta = texts(service.path("Meta"));
            Map<String, String> nodeMeta = texts(entry.at("/Node/Meta"));
            endpoints.add(Endpoint.of(primaryUri(service, Boolean.parseBoolean(meta.get("secure")))));
            entry.path("Checks").forEach(this::add);
            if (checks.isEmpty()
                    && entry.path("Checks").findValuesAsText("CheckID").contains("serfHealth")) {
                losses.add("it has neither a check nor an agent any more, so it stays UP after its host has died");
            }
            String zone = meta.getOrDefault("zone", nodeMeta.getOrDefault("zone", ""));
            nodeMeta.keySet().removeIf(key -> key.startsWith("consul-") || key.equals("zone"));
            if (!nodeMeta.isEmpty()) {
                losses.add(
                        "an instance has no node metadata, so node-meta queries for " + nodeMeta.keySet() + " miss it");
            }
            Set<String> tags = new LinkedHashSet<>();
            service.path("Tags").forEach(tag -> tags.add(tag.asText()));
            int weight =
                    Math.max(1, Math.min(65_535, service.at("/Weights/Passing").asInt(1)));
            InstanceSpec spec = new InstanceSpec(
                    new InstanceKey(namespace, service.path("Service").asText(), id),
                    endpoints,
                    meta,
                    tags,
                    zone,
                    weight * InstanceSpec.DEFAULT_WEIGHT,
                    ReportedStatus.UP,
                    checks,
                    LeasePolicy.withoutTtl());
            return new Converted(spec, obstacles.stream().findFirst(), losses);
        }

        /** Returns the endpoint that the registry's Consul API gives to such a service. */
        private String primaryUri(JsonNode service, boolean secure) {
            String address = service.path("Address").asText("");
            int port = service.path("Port").asInt();
            int defaultPort = secure ? 443 : 80;
            if (port == 0) {
                losses.add("it has no port, and gets the port " + defaultPort);
            }
            return uri(
                    secure ? "https" : "http",
                    address.isEmpty() ? nodeAddress : address,
                    port == 0 ? defaultPort : port);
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
                obstacles.add("its check " + id + " is not supported: "
                        + e.getMessage().split(": ", 2)[1]);
            }
        }

        private void addProbe(String id, ConsulCheckFinder.Found found) {
            AgentCheckDefinition check = found.definition();
            if (check.kind() instanceof CheckKind.Http http
                    && http.request().body().isEmpty()) {
                HttpProbeSpec request = http.request();
                Probe probe = Probe.http(request.path())
                        .withMethod(request.method())
                        .withHeaders(request.headers())
                        .withStatuses(request.statuses());
                addProbe(check, probe, http.target(), http.target().tls() ? "https" : "http");
            } else if (check.kind() instanceof CheckKind.Tcp tcp) {
                addProbe(check, Probe.tcp(), tcp.target(), tcp.target().tls() ? ProbeSyntax.TCP_WITH_TLS : "tcp");
            } else if (check.kind() instanceof CheckKind.Grpc grpc) {
                addProbe(
                        check,
                        Probe.grpc(grpc.service()),
                        grpc.target(),
                        grpc.target().tls() ? "grpcs" : "grpc");
            } else {
                obstacles.add(unsupported(id));
            }
            if (found.partial()) {
                losses.add("only the target of its check " + id
                        + " is known; review its timing, headers and TLS options, or pass --from-consul-data-dir");
            }
            if (!check.deregisterAfter().isZero()) {
                losses.add("its check " + id + " no longer deregisters it");
            }
        }

        private void addProbe(AgentCheckDefinition check, Probe probe, ProbeTarget target, String scheme) {
            String host = target.host();
            if (LOCAL_HOST.matcher(host).matches()
                    && !LOCAL_HOST.matcher(nodeAddress).matches()) {
                losses.add("its check " + check.id() + " connects to " + nodeAddress + " instead of " + host);
                host = nodeAddress;
            }
            String name =
                    probe.kind().name().toLowerCase(Locale.ROOT) + (checks.isEmpty() ? "" : "-" + (checks.size() + 1));
            String uri = ProbeSyntax.withServerName(
                    uri(scheme, host, target.port()), target.tls() ? target.serverName() : "");
            // Callers never use an endpoint with this prefix.
            String endpoint = uri.equals(endpoints.get(0).uri()) ? "" : "check-" + name;
            if (!endpoint.isEmpty()) {
                endpoints.add(new Endpoint(endpoint, uri));
            }
            Probe timed = probe.withEndpoint(endpoint)
                    .withSkipVerify(target.skipVerify())
                    .withInterval(clamp(
                            check.schedule().interval(),
                            ProbeSyntax.MIN_INTERVAL_MILLIS,
                            ProbeSyntax.MAX_INTERVAL_MILLIS))
                    .withTimeout(clamp(
                            check.schedule().timeout(), ProbeSyntax.MIN_TIMEOUT_MILLIS, ProbeSyntax.MAX_TIMEOUT_MILLIS))
                    .withSuccesses(Math.max(1, check.thresholds().successes()))
                    .withFailures(Math.max(1, check.thresholds().failuresBeforeCritical()));
            checks.add(new Check(name, CheckStatus.CRITICAL, "", timed, null, 0));
        }

        private static String unsupported(String checkId) {
            return "the cluster cannot run its check " + checkId + "; define the service in the files of an agent";
        }
    }
}
