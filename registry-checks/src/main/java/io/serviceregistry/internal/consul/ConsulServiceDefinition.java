package io.serviceregistry.internal.consul;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Function;

/** The fields of a Consul service, except the weights, whose defaults differ between the node and the agent. */
public record ConsulServiceDefinition(
        String id,
        String address,
        int port,
        List<String> tags,
        boolean enableTagOverride,
        SortedMap<String, TaggedAddress> taggedAddresses,
        SortedMap<String, String> meta) {
    public record TaggedAddress(String address, int port) {}

    /** A check within a service, with the id and name that it gets unless it has its own. */
    public record NestedCheck<T>(T fields, String id, String name) {}

    /** Reads a service. {@code unsupported} creates the error for a field of Consul Connect. */
    public static ConsulServiceDefinition read(
            ConsulObject service, String name, Function<String, RuntimeException> unsupported) {
        for (String field : List.of("Kind", "Connect", "Proxy")) {
            if (service.has(field)
                    || (field.equals("Connect") && service.object(field).isPresent("SidecarService"))) {
                throw unsupported.apply(field);
            }
        }
        return new ConsulServiceDefinition(
                service.text("ID", name),
                service.text("Address"),
                service.number("Port", 0),
                service.texts("Tags"),
                service.flag("EnableTagOverride"),
                service.objectMap("TaggedAddresses", at -> new TaggedAddress(at.text("Address"), at.number("Port", 0))),
                service.textMap("Meta"));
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
