package io.serviceregistry.internal;

import java.util.function.BiConsumer;

/** The metadata through which Spring Boot Admin finds an instance's Actuator, and net.devh's gRPC client finds its gRPC port. */
public final class EndpointMetadata {

    /** The name of the endpoint that holds the base URL of the Actuator. */
    public static final String MANAGEMENT = "management";

    private static final String GRPC = "grpc";

    private EndpointMetadata() {}

    public static boolean appliesTo(String endpointName) {
        return endpointName.equals(MANAGEMENT) || endpointName.equals(GRPC);
    }

    /** Passes the entries for one endpoint, if it has any, to {@code entries}. An IPv6 host has no brackets. */
    public static void derive(
            String name, String uri, String scheme, String host, int port, BiConsumer<String, String> entries) {
        if (name.equals(GRPC)) {
            entries.accept("gRPC_port", String.valueOf(port));
        } else if (name.equals(MANAGEMENT)) {
            entries.accept("management.scheme", scheme);
            entries.accept("management.address", host.contains(":") ? '[' + host + ']' : host);
            entries.accept("management.port", String.valueOf(port));
            String path = uri.replaceFirst("^[^/]*//[^/?#]*([^?#]*).*", "$1");
            entries.accept("management.context-path", path.isEmpty() ? "/" : path);
        }
    }
}
