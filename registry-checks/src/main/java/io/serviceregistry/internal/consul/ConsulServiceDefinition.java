package io.serviceregistry.internal.consul;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Function;

/**
 * The fields of a Consul service, except the weights, whose defaults differ between the node and the agent.
 *
 * @param port the only port, or the default one of {@code ports}
 */
public record ConsulServiceDefinition(
        String id,
        String address,
        int port,
        List<String> tags,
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

    /** Reads a service. {@code unsupported} creates the error for a field of Consul Connect, and {@code invalid} one with a message. */
    public static ConsulServiceDefinition read(
            ConsulObject service,
            String name,
            Function<String, RuntimeException> unsupported,
            Function<String, RuntimeException> invalid) {
        for (String field : List.of("Kind", "Connect", "Proxy")) {
            if (service.has(field)
                    || (field.equals("Connect") && service.object(field).isPresent("SidecarService"))) {
                throw unsupported.apply(field);
            }
        }
        List<NamedPort> ports = service.objects("Ports").stream()
                .map(each -> new NamedPort(each.text("Name"), each.number("Port", 0), each.flag("Default")))
                .toList();
        ConsulObject locality = service.object("Locality");
        return new ConsulServiceDefinition(
                service.text("ID", name),
                service.text("Address"),
                defaultPort(service.number("Port", 0), ports, invalid),
                service.texts("Tags"),
                service.flag("EnableTagOverride"),
                service.objectMap("TaggedAddresses", at -> new TaggedAddress(at.text("Address"), at.number("Port", 0))),
                service.textMap("Meta"),
                ports,
                new Locality(locality.text("Region"), locality.text("Zone")));
    }

    /** Validates the named ports. {@code port} may repeat the default one, as it does in a definition that a client has read. */
    private static int defaultPort(int port, List<NamedPort> ports, Function<String, RuntimeException> invalid) {
        if (ports.isEmpty()) {
            return port;
        }
        if (ports.stream().anyMatch(each -> each.name().isBlank() || each.port() == 0)
                || ports.stream().map(NamedPort::name).distinct().count() < ports.size()) {
            throw invalid.apply("Invalid Ports: give each one a Port and a unique Name");
        }
        List<NamedPort> defaults = ports.stream().filter(NamedPort::isDefault).toList();
        if (defaults.size() != 1) {
            throw invalid.apply("Invalid Ports: " + defaults.size() + " have Default (expected: 1)");
        }
        if (port != 0 && port != defaults.get(0).port()) {
            throw invalid.apply("Port differs from the default one of Ports: remove Port");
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
