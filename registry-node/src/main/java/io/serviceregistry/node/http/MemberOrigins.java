package io.serviceregistry.node.http;

import io.serviceregistry.node.config.Address;
import io.serviceregistry.node.config.TlsMode;
import java.util.Locale;
import java.util.stream.Stream;

/** Formats the HTTP addresses of cluster members as web origins, in the form that browsers send. */
public final class MemberOrigins {
    private MemberOrigins() {}

    /** Returns one origin for each scheme that this node accepts. If TLS is required, an {@code http} origin is not a member's. */
    public static Stream<String> of(Address member, TlsMode mode) {
        return Stream.concat(
                mode.takesPlaintext() ? Stream.of(origin("http", member, 80)) : Stream.empty(),
                mode.takesTls() ? Stream.of(origin("https", member, 443)) : Stream.empty());
    }

    private static String origin(String scheme, Address member, int usualPort) {
        String origin = (scheme + "://" + member).toLowerCase(Locale.ROOT);
        return member.port() == usualPort ? origin.substring(0, origin.lastIndexOf(':')) : origin;
    }
}
