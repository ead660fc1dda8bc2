package io.serviceregistry.internal.consul;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/**
 * A Consul service without its checks. Nodes, agents and the export from Consul all read it here, so that they accept the same services.
 * {@link ConsulMapping} derives the fields of an instance from it.
 *
 * @param address may be empty, and may have a port, a scheme or a path, which Consul clients get back unchanged
 * @param port the only port, or the default one of {@code ports}
 */
public record ConsulServiceDefinition(
        String id,
        String name,
        String address,
        int port,
        String socketPath,
        List<String> tags,
        int passingWeight,
        int warningWeight,
        boolean enableTagOverride,
        SortedMap<String, TaggedAddress> taggedAddresses,
        SortedMap<String, String> meta,
        List<NamedPort> ports,
        Locality locality) {
    public record NamedPort(String name, int port, boolean isDefault) {}

    /** Where a service runs. Either part may be empty. */
    public record Locality(String region, String zone) {
        public static final Locality NONE = new Locality("", "");
    }

    public record TaggedAddress(String address, int port) {}

    /** A check within a service, with the id and name that it gets unless it has its own. */
    public record NestedCheck<T>(T fields, String id, String name) {}

    /** Reads the service of an agent endpoint or file, whose id must be usable in the path of a request. */
    public static ConsulServiceDefinition readForAgent(ConsulObject service) {
        ConsulServiceDefinition definition = read(service, "Name", service.text("Name"));
        requirePathSafe(service, "ID", definition.id);
        return definition;
    }

    /** Reads a service. {@code nameField} is the field from which the name was taken, for error messages. */
    public static ConsulServiceDefinition read(ConsulObject service, String nameField, String name) {
        if (name.isEmpty()) {
            throw service.error("Missing service name: set " + nameField);
        }
        requirePathSafe(service, nameField, name);
        for (String field : List.of("Kind", "Connect", "Proxy")) {
            if (service.has(field)
                    || (field.equals("Connect") && service.object(field).isPresent("SidecarService"))) {
                throw service.error("Connect is not supported by this registry: remove " + field);
            }
        }
        List<NamedPort> ports = service.objects("Ports").stream()
                .map(each -> new NamedPort(each.text("Name"), each.number("Port", 0), each.flag("Default")))
                .toList();
        ConsulObject locality = service.object("Locality");
        ConsulObject weights = service.object("Weights");
        return new ConsulServiceDefinition(
                service.text("ID", name),
                name,
                address(service),
                defaultPort(service, ports),
                service.text("SocketPath"),
                service.texts("Tags"),
                Math.max(1, weights.number("Passing", 1)),
                service.has("Weights") ? weights.number("Warning", service.isInFile() ? 1 : 0) : 1,
                service.flag("EnableTagOverride"),
                service.objectMap("TaggedAddresses", at -> new TaggedAddress(at.text("Address"), at.number("Port", 0))),
                service.textMap("Meta"),
                ports,
                new Locality(locality.text("Region"), locality.text("Zone")));
    }

    /**
     * Rejects a name or id that could never be addressed in a URL path. Paths lose a trailing slash and surrounding whitespace, and cannot
     * contain control characters.
     */
    public static void requirePathSafe(ConsulObject owner, String field, String id) {
        if (id.endsWith("/")
                || !id.equals(id.strip())
                || id.chars().anyMatch(Character::isISOControl)
                || !StandardCharsets.UTF_8.newEncoder().canEncode(id)) {
            throw owner.invalid(field, id, "no trailing slash, surrounding whitespace or control characters");
        }
    }

    private static String address(ConsulObject service) {
        String address = service.text("Address").strip();
        String host = ConsulServiceAddress.findHost(
                        ConsulServiceAddress.of(address).host())
                .orElseThrow(() -> service.invalid("service address", address, ConsulServiceAddress.EXPECTED_HOST));
        return address.equals('[' + host + ']') ? host : address;
    }

    /** Validates the named ports. {@code port} may repeat the default one, as it does in a definition that a client has read. */
    private static int defaultPort(ConsulObject service, List<NamedPort> ports) {
        int port = service.number("Port", 0);
        if (ports.isEmpty()) {
            return port;
        }
        if (ports.stream().anyMatch(each -> each.name().isBlank() || each.port() == 0)
                || ports.stream().map(NamedPort::name).distinct().count() < ports.size()) {
            throw service.error("Invalid Ports: give each one a Port and a unique Name");
        }
        List<NamedPort> defaults = ports.stream().filter(NamedPort::isDefault).toList();
        if (defaults.size() != 1) {
            throw service.error("Invalid Ports: " + defaults.size() + " have Default (expected: 1)");
        }
        if (port != 0 && port != defaults.get(0).port()) {
            throw service.error("Port differs from the default one of Ports: remove Port");
        }
        return defaults.get(0).port();
    }

    public static <T> List<NestedCheck<T>> checks(String serviceId, String serviceName, List<T> given) {
        List<NestedCheck<T>> checks = new ArrayList<>();
        for (T fields : given) {
            String id = "service:" + serviceId + (given.size() == 1 ? "" : ":" + (checks.size() + 1));
            checks.add(new NestedCheck<>(fields, id, "Service '" + serviceName + "' check"));
        }
        return checks;
    }
}
