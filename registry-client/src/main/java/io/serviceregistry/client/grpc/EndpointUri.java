package io.serviceregistry.client.grpc;

import io.serviceregistry.client.internal.endpoint.EndpointAddress;
import java.util.Optional;

/**
 * The scheme, host and port of an endpoint URI, parsed by the same rules as on the server. Both parsers share one table of test cases.
 *
 * <p>{@link java.net.URI} is not sufficient, because it finds no host in common names such as {@code http://my_service:80}.
 *
 * @param scheme the scheme in lower case
 * @param host the host in lower case; an IPv6 address has no brackets
 * @param port the explicit port, or else the default port of the scheme
 */
public record EndpointUri(String scheme, String host, int port) {

    /** Parses an endpoint URI. Returns empty if it has no host, an invalid port, or no port and a scheme without a default port. */
    public static Optional<EndpointUri> read(String text) {
        return EndpointAddress.read(text).map(parts -> new EndpointUri(parts.scheme(), parts.host(), parts.port()));
    }
}
