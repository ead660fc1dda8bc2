package io.serviceregistry.node.http;

import io.serviceregistry.node.config.Address;
import io.serviceregistry.node.config.TlsMode;
import java.util.Locale;
import java.util.stream.Stream;

/** The origins of the members' pages, as browsers write them. */
public final class MemberOrigins {
    private MemberOrigins() {}

    /** One for each scheme that this node takes itself: where TLS is required, a page that came in plaintext is no member's. */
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
