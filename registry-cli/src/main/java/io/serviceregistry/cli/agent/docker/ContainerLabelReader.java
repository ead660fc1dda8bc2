package io.serviceregistry.cli.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.netty.util.NetUtil;
import io.serviceregistry.checks.ProbeResult;
import io.serviceregistry.checks.ProbeSchedule;
import io.serviceregistry.cli.definition.CheckDefinition;
import io.serviceregistry.cli.definition.CheckKind;
import io.serviceregistry.cli.definition.DefinitionException;
import io.serviceregistry.cli.definition.DefinitionReader;
import io.serviceregistry.cli.definition.InstanceDefinition;
import io.serviceregistry.cli.definition.InstanceDefinitionSet;
import io.serviceregistry.cli.definition.YamlOrJsonParser;
import io.serviceregistry.cli.definition.YamlValue;
import io.serviceregistry.client.CheckStatus;
import io.serviceregistry.client.grpc.EndpointUri;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Builds instance definitions from the labels in Docker's container list.
 *
 * <p>A container inherits the labels of its image, which may be untrusted. A health check defined by labels can therefore reach only the
 * container itself.
 */
final class ContainerLabelReader {
    static final String SERVICE = "registry.service";

    private static final Pattern LABEL = Pattern.compile("registry\\.(?:(check|metadata)\\.)?(.+)");
    private static final Set<String> KEYS =
            Set.of("service", "id", "namespace", "endpoint", "zone", "weight", "ttl", "remove-after");
    private static final Set<String> ADDRESS_KEYS = Set.of("port", "scheme", "network");
    private static final Pattern ALLOWED_CHECK_LABEL = Pattern.compile(
            "http=/.*|tcp=|(grpc|port|name|interval|timeout|successes|failures|initial|method|statuses|body-contains|skip-verify)=.*");
    private static final Pattern PORT_WITH_PROTOCOL = Pattern.compile("^(.*)/(tcp|udp)$");
    /** Matches the health suffix of a container status such as "Up 3 seconds (health: starting)". */
    private static final Pattern HEALTH = Pattern.compile("\\((?:health: )?(healthy|unhealthy|starting)\\)");

    /** A placeholder schedule for a container's HEALTHCHECK, which Docker runs itself. */
    private static final ProbeSchedule NO_SCHEDULE = new ProbeSchedule(Duration.ofDays(1), Duration.ofDays(1), 1, 1);

    private static final int SHORT_ID_LENGTH = 12;

    private final JsonNode container;
    private final String location;
    private final ContainerNetwork network;
    private final ObjectNode entry = JsonNodeFactory.instance.objectNode();
    private final ObjectNode check = entry.putObject("check");

    private ContainerLabelReader(JsonNode container, JsonNode all, String namespace) {
        entry.put("namespace", namespace);
        this.container = container;
        this.location = "container " + container.at("/Names/0").asText().replaceFirst("^/", "");
        this.network = new ContainerNetwork(container, all, location);
    }

    /**
     * Parses the response to {@code GET /containers/json}, skipping containers that are paused or restarting.
     *
     * @param namespace the namespace of a container whose labels name none
     * @param incarnations returns the {@linkplain InstanceDefinition#incarnation incarnation} for the id of a running container
     */
    static InstanceDefinitionSet read(JsonNode containers, String namespace, ToLongFunction<String> incarnations) {
        List<InstanceDefinition> definitions = new ArrayList<>();
        List<String> errors = new ArrayList<>();
        for (JsonNode container : containers) {
            if (container.path("State").asText().equals("running")
                    && container.path("Labels").has(SERVICE)) {
                try {
                    definitions.add(
                            new ContainerLabelReader(container, containers, namespace).definition(incarnations));
                } catch (DefinitionException e) {
                    errors.add(e.getMessage());
                }
            }
        }
        return InstanceDefinitionSet.of(definitions, errors);
    }

    /** Returns a container's definition with a critical check in place of what only Docker can report: its HEALTHCHECK, or that it runs. */
    static InstanceDefinition withoutEngine(InstanceDefinition container) {
        CheckKind failed = new CheckKind.FixedResult(ProbeResult.critical("the agent cannot list Docker's containers"));
        List<CheckDefinition> checks = container.checks().isEmpty()
                ? List.of(new CheckDefinition("docker", failed, NO_SCHEDULE, CheckStatus.CRITICAL))
                : container.checks().stream()
                        .map(check -> check.kind() instanceof CheckKind.FixedResult
                                ? new CheckDefinition(check.name(), failed, check.schedule(), check.initial())
                                : check)
                        .toList();
        return new InstanceDefinition(container.spec(), checks, container.location(), container.incarnation());
    }

    private InstanceDefinition definition(ToLongFunction<String> incarnations) {
        String id = container.path("Id").asText();
        entry.put("id", id.substring(0, Math.min(SHORT_ID_LENGTH, id.length())));
        container
                .path("Labels")
                .properties()
                .forEach(label ->
                        applyLabel(label.getKey(), label.getValue().asText().strip()));
        boolean udp = isUdp();
        JsonNode checkPort = check.remove("port");
        // A container on the host network has no address of its own, and can already reach everything that the agent
        // can.
        if (!network.isHost()) {
            String address = network.address(findLabel("network"));
            String scheme = findLabel("scheme")
                    .map(label ->
                            YamlValue.of(location, "registry.scheme", label).name(32))
                    .orElse(udp ? "udp" : "http");
            String port = findPort().orElseGet(() -> network.onlyPort(udp ? "udp" : "tcp"));
            String own = uri(scheme, address, "registry.port", port);
            check.put(
                    "endpoint",
                    checkPort == null ? own : uri(scheme, address, "registry.check.port", checkPort.asText()));
            entry.putIfAbsent("endpoint", entry.textNode(own));
        } else if (!entry.has("endpoint")) {
            throw new DefinitionException(location, "uses the host network (expected: a label registry.endpoint)");
        } else if (checkPort != null) {
            EndpointUri.read(entry.path("endpoint").asText().replaceFirst("^[\\w.-]+=", ""))
                    .ifPresent(own -> check.put(
                            "endpoint", uri(own.scheme(), own.host(), "registry.check.port", checkPort.asText())));
        }
        if (!check.has("http") && !check.has("grpc") && !check.has("tcp")) {
            if (udp && checkPort == null) {
                entry.remove("check"); // the default TCP check cannot probe a UDP port
            } else {
                check.put("tcp", "");
            }
        }
        InstanceDefinition labelled = DefinitionReader.ofEntry(YamlOrJsonParser.json(location, entry.toString()), null);
        List<CheckDefinition> checks = new ArrayList<>(labelled.checks());
        findHealthCheck().ifPresent(checks::add);
        return new InstanceDefinition(labelled.spec(), checks, labelled.location(), incarnations.applyAsLong(id));
    }

    /** Returns true if the labels specify UDP or, if they specify no protocol, if the service's port is exposed only for UDP. */
    private boolean isUdp() {
        Matcher port = PORT_WITH_PROTOCOL.matcher(findLabel("port").orElse(""));
        if (port.matches()) {
            return port.group(2).equals("udp");
        }
        if (findLabel("scheme").orElse("").equalsIgnoreCase("udp")
                || findLabel("endpoint").orElse("").matches("(?i)([\\w.-]+=)?udp://.*")) {
            return true;
        }
        List<String> tcp = network.ports("tcp");
        List<String> udp = network.ports("udp");
        return findPort()
                .map(number -> udp.contains(number)
                        && !tcp.contains(number)
                        && findLabel("scheme").isEmpty())
                .orElse(tcp.isEmpty() && !udp.isEmpty());
    }

    private Optional<String> findPort() {
        return findLabel("port").map(label -> PORT_WITH_PROTOCOL.matcher(label).replaceFirst("$1"));
    }

    private String uri(String scheme, String host, String portLabel, String port) {
        return scheme + "://"
                + NetUtil.toSocketAddressString(
                        host, YamlValue.of(location, portLabel, port).number(1, 65_535));
    }

    /** Returns the result of the container's HEALTHCHECK as a check, if it has one. */
    private Optional<CheckDefinition> findHealthCheck() {
        Matcher health = HEALTH.matcher(container.path("Status").asText());
        if (!health.find()) {
            return Optional.empty();
        }
        String output = "HEALTHCHECK: " + health.group(1);
        return Optional.of(new CheckDefinition(
                check.path("name").asText().equals("docker") ? "docker-2" : "docker",
                new CheckKind.FixedResult(
                        health.group(1).equals("healthy") ? ProbeResult.passing(output) : ProbeResult.critical(output)),
                NO_SCHEDULE,
                CheckStatus.CRITICAL));
    }

    private void applyLabel(String label, String value) {
        Matcher parts = LABEL.matcher(label);
        if (!parts.matches()) {
            return;
        }
        String key = parts.group(2);
        if ("metadata".equals(parts.group(1))) {
            entry.withObjectProperty("metadata").put(key, value);
        } else if (parts.group(1) != null) {
            if (!ALLOWED_CHECK_LABEL.matcher(key + '=' + value).matches()) {
                throw new DefinitionException(
                        location,
                        label
                                + " is not allowed (expected: a check of the container itself: http with a path, tcp or grpc)");
            }
            check.set(key, key.equals("statuses") ? list(value) : check.textNode(value));
        } else if (key.equals("tags") || key.equals("exclusive-tags")) {
            entry.set(key, list(value));
        } else if (KEYS.contains(key)) {
            entry.put(key, value);
        } else if (!ADDRESS_KEYS.contains(key)) {
            throw new DefinitionException(
                    location, "unknown label " + label + " (expected: one of those in reference.yaml)");
        }
    }

    private ArrayNode list(String withCommas) {
        ArrayNode list = entry.arrayNode();
        Stream.of(withCommas.split(",", -1)).filter(item -> !item.isBlank()).forEach(list::add);
        return list;
    }

    private Optional<String> findLabel(String key) {
        return Optional.ofNullable(container.path("Labels").get("registry." + key))
                .map(value -> value.asText().strip());
    }
}
