package io.serviceregistry.cli.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.netty.util.NetUtil;
import io.serviceregistry.cli.agent.definition.Definition;
import io.serviceregistry.cli.agent.definition.DefinitionException;
import io.serviceregistry.cli.agent.definition.DefinitionReader;
import io.serviceregistry.cli.agent.definition.Definitions;
import io.serviceregistry.cli.agent.definition.Document;
import io.serviceregistry.cli.agent.definition.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Makes definitions of the engine's list of containers.
 *
 * <p>A container inherits the labels of its image, which a stranger may have written. So its check reaches the container itself and
 * nothing else.
 */
final class ContainerLabels {
    static final String SERVICE = "registry.service";

    private static final Pattern LABEL = Pattern.compile("registry\\.(?:(check|metadata)\\.)?(.+)");
    private static final Set<String> KEYS =
            Set.of("service", "id", "namespace", "endpoint", "zone", "weight", "ttl", "remove-after");
    private static final Set<String> ADDRESS_KEYS = Set.of("port", "scheme", "network");
    private static final Pattern OWN_CHECK = Pattern.compile(
            "http=/.*|tcp=|(grpc|name|interval|timeout|successes|failures|initial|method|statuses|body-contains|skip-verify)=.*");
    private static final int SHORT_ID = 12;

    private final JsonNode container;
    private final String place;
    private final ObjectNode entry = JsonNodeFactory.instance.objectNode();
    private final ObjectNode check = entry.putObject("check");

    private ContainerLabels(JsonNode container) {
        this.container = container;
        this.place = "container " + container.at("/Names/0").asText().replaceFirst("^/", "");
    }

    /** Of the answer to {@code GET /containers/json}, which also has those that are paused or restarting. */
    static Definitions read(JsonNode containers) {
        List<Definition> definitions = new ArrayList<>();
        List<String> mistakes = new ArrayList<>();
        for (JsonNode container : containers) {
            if (container.path("State").asText().equals("running")
                    && container.path("Labels").has(SERVICE)) {
                try {
                    definitions.add(new ContainerLabels(container).definition());
                } catch (DefinitionException e) {
                    mistakes.add(e.getMessage());
                }
            }
        }
        return Definitions.of(definitions, mistakes);
    }

    private Definition definition() {
        String id = container.path("Id").asText();
        entry.put("id", id.substring(0, Math.min(SHORT_ID, id.length())));
        container
                .path("Labels")
                .properties()
                .forEach(label -> take(label.getKey(), label.getValue().asText().strip()));
        // In the network of the host it has no address of its own, and reaches all that the agent does.
        if (!container.at("/HostConfig/NetworkMode").asText().equals("host")) {
            String own = findLabel("scheme")
                            .map(scheme ->
                                    Value.of(place, "registry.scheme", scheme).name(32))
                            .orElse("http")
                    + "://" + NetUtil.toSocketAddressString(address(), port());
            check.put("endpoint", own);
            entry.putIfAbsent("endpoint", entry.textNode(own));
        } else if (!entry.has("endpoint")) {
            throw new DefinitionException(place, "has the network of the host (expected: a label registry.endpoint)");
        }
        if (!check.has("http") && !check.has("grpc")) {
            check.put("tcp", "");
        }
        return DefinitionReader.ofEntry(Document.json(place, entry.toString()), null);
    }

    private void take(String label, String value) {
        Matcher parts = LABEL.matcher(label);
        if (!parts.matches()) {
            return;
        }
        String key = parts.group(2);
        if ("metadata".equals(parts.group(1))) {
            entry.withObjectProperty("metadata").put(key, value);
        } else if (parts.group(1) != null) {
            if (!OWN_CHECK.matcher(key + '=' + value).matches()) {
                throw new DefinitionException(
                        place,
                        label
                                + " is not allowed (expected: a check of the container itself: http with a path, tcp or grpc)");
            }
            check.set(key, key.equals("statuses") ? list(value) : check.textNode(value));
        } else if (key.equals("tags")) {
            entry.set(key, list(value));
        } else if (KEYS.contains(key)) {
            entry.put(key, value);
        } else if (!ADDRESS_KEYS.contains(key)) {
            throw new DefinitionException(
                    place, "unknown label " + label + " (expected: one of those in reference.yaml)");
        }
    }

    private ArrayNode list(String withCommas) {
        ArrayNode list = entry.arrayNode();
        Stream.of(withCommas.split(",", -1)).filter(item -> !item.isBlank()).forEach(list::add);
        return list;
    }

    private String address() {
        JsonNode networks = container.at("/NetworkSettings/Networks");
        List<String> addresses = findLabel("network")
                .map(name -> Stream.of(networks.path(name)))
                .orElseGet(networks::valueStream)
                .flatMap(network -> Stream.of("IPAddress", "GlobalIPv6Address")
                        .map(family -> network.path(family).asText(""))
                        .filter(address -> !address.isEmpty())
                        .limit(1))
                .toList();
        return theOnly(addresses, "addresses", "network");
    }

    private int port() {
        List<String> exposed = container
                .path("Ports")
                .valueStream()
                .filter(port -> port.path("Type").asText().equals("tcp"))
                .map(port -> port.path("PrivatePort").asText())
                .distinct() // a published port is there for IPv4 and for IPv6
                .toList();
        return Value.of(
                        place,
                        "registry.port",
                        findLabel("port").orElseGet(() -> theOnly(exposed, "TCP ports", "port")))
                .number(1, 65_535);
    }

    private String theOnly(List<String> found, String what, String label) {
        if (found.size() != 1) {
            throw new DefinitionException(
                    place,
                    "has " + found.size() + ' ' + what + " (expected: one, or a label registry." + label
                            + " that names one)");
        }
        return found.get(0);
    }

    private Optional<String> findLabel(String key) {
        return Optional.ofNullable(container.path("Labels").get("registry." + key))
                .map(value -> value.asText().strip());
    }
}
