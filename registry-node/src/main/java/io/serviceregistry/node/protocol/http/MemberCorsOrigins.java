package io.serviceregistry.node.protocol.http;

import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.config.value.NodeTlsMode;
import java.util.Locale;
import java.util.stream.Stream;

/** Formats the HTTP addresses of cluster members as web origins, in the form that browsers send. */
public final class MemberCorsOrigins {
    private MemberCorsOrigins() {}

    /** Returns one origin for each scheme that this node accepts. If TLS is required, an {@code http} origin is not a member's. */
    public static Stream<String> of(HostPort member, NodeTlsMode mode) {
        return Stream.concat(
                mode.acceptsPlaintext() ? Stream.of(origin("http", member, 80)) : Stream.empty(),
                mode.acceptsTls() ? Stream.of(origin("https", member, 443)) : Stream.empty());
    }

    private static String origin(String scheme, HostPort member, int defaultPort) {
        String origin = (scheme + "://" + member).toLowerCase(Locale.ROOT);
        return member.port() == defaultPort ? origin.substring(0, origin.lastIndexOf(':')) : origin;
    }
}
