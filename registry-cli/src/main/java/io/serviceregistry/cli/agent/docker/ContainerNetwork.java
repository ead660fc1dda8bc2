package io.serviceregistry.cli.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.cli.definition.DefinitionException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The address and the ports of a container. With {@code --network container:NAME}, they come from the container that owns the network. */
final class ContainerNetwork {
    private static final String SHARED = "container:";
    private static final int MAX_HOPS = 8;

    private final JsonNode container;
    private final JsonNode owner;
    private final String location;

    ContainerNetwork(JsonNode container, JsonNode all, String location) {
        this.container = container;
        this.location = location;
        JsonNode current = container;
        for (int hops = 0; hops < MAX_HOPS && mode(current).startsWith(SHARED); hops++) {
            current = find(mode(current).substring(SHARED.length()), all);
        }
        this.owner = current;
    }

    boolean isHost() {
        return mode(owner).equals("host");
    }

    /** Returns the container's IP address in the named network or, if no network is named, its only address. */
    String address(Optional<String> network) {
        JsonNode networks = owner.at("/NetworkSettings/Networks");
        List<String> addresses = network.map(name -> Stream.of(networks.path(name)))
                .orElseGet(networks::valueStream)
                .flatMap(each -> Stream.of("IPAddress", "GlobalIPv6Address")
                        .map(family -> each.path(family).asText(""))
                        .filter(address -> !address.isEmpty())
                        .limit(1))
                .toList();
        return requireSingle(addresses, "addresses", "network");
    }

    /** Returns the exposed TCP or UDP ports. A container without ports uses those of its network's owner, unless the owner is a service. */
    List<String> ports(String protocol) {
        boolean usesOwnerPorts =
                container.path("Ports").isEmpty() && !owner.path("Labels").has(ContainerLabelReader.SERVICE);
        return (usesOwnerPorts ? owner : container)
                .path("Ports")
                .valueStream()
                .filter(port -> port.path("Type").asText().equals(protocol))
                .map(port -> port.path("PrivatePort").asText())
                .distinct() // a published port is listed for both IPv4 and IPv6
                .toList();
    }

    String onlyPort(String protocol) {
        return requireSingle(ports(protocol), protocol.toUpperCase(Locale.ROOT) + " ports", "port");
    }

    /** Finds a container by name, id or id prefix, as Docker does. */
    private JsonNode find(String reference, JsonNode all) {
        return all.valueStream()
                .filter(other -> other.path("Names")
                        .valueStream()
                        .anyMatch(name -> name.asText().equals('/' + reference)))
                .findFirst()
                .or(() -> all.valueStream()
                        .filter(other -> !reference.isEmpty()
                                && other.path("Id").asText().startsWith(reference))
                        .findFirst())
                .orElseThrow(() -> new DefinitionException(
                        location, "shares the network of container " + reference + " (expected: a running container)"));
    }

    private String requireSingle(List<String> found, String what, String label) {
        if (found.size() != 1) {
            throw new DefinitionException(
                    location,
                    "has " + found.size() + ' ' + what + " (expected: one, or a label registry." + label
                            + " that names one)");
        }
        return found.get(0);
    }

    private static String mode(JsonNode container) {
        return container.at("/HostConfig/NetworkMode").asText();
    }
}
