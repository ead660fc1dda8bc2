package io.serviceregistry.node.core.catalog;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts endpoints to the form in which apply compares them. Changing this form requires a new feature level. */
public final class EndpointAddresses {
    /** Starts the name of an endpoint that is only the target of a health check, and may belong to another program. */
    public static final String CHECK_PREFIX = "check-";

    private static final Pattern LOOPBACK = Pattern.compile("(localhost|127(\\.[0-9]+){3}|\\[[0:]+1])([:/]|$)");

    private static final Pattern MAPPED_IPV4 = Pattern.compile("\\[::ffff:([0-9]+(\\.[0-9]+){3})]");
    private static final Pattern LEADING_ZEROS = Pattern.compile("^0+(?=.)");

    private EndpointAddresses() {}

    /**
     * Returns the URIs at which an instance accepts requests: in lower case, with the port of HTTP or HTTPS, and without the scheme or a final
     * slash. Protocols give different schemes to one port, whereas a path distinguishes the services behind one gateway. Omits loopback addresses,
     * because every host has its own.
     */
    public static List<String> of(InstanceSpec spec) {
        return spec.endpoints().stream()
                .filter(endpoint -> !endpoint.name().startsWith(CHECK_PREFIX))
                .map(endpoint -> address(endpoint.uri().toLowerCase(Locale.ROOT)))
                .filter(address -> !LOOPBACK.matcher(address).lookingAt())
                .toList();
    }

    private static String address(String uri) {
        int separator = uri.indexOf("://");
        String rest = separator < 0 ? uri : uri.substring(separator + 3);
        int slash = rest.indexOf('/');
        String authority = slash < 0 ? rest : rest.substring(0, slash);
        String path = slash < 0 ? "" : rest.substring(slash, rest.length() - (rest.endsWith("/") ? 1 : 0));
        int colon = authority.lastIndexOf(':');
        if (colon > authority.lastIndexOf(']')) {
            return host(authority.substring(0, colon)) + authority.substring(colon) + path;
        }
        return host(authority) + (uri.startsWith("https:") ? ":443" : uri.startsWith("http:") ? ":80" : "") + path;
    }

    /** Removes the final dot of a name, and expands an IPv6 address, which Java writes in full and most other languages do not. */
    private static String host(String host) {
        if (!host.startsWith("[") || !host.endsWith("]")) {
            return host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
        }
        Matcher mapped = MAPPED_IPV4.matcher(host);
        if (mapped.matches()) {
            return mapped.group(1);
        }
        List<String> groups =
                new ArrayList<>(List.of(host.substring(1, host.length() - 1).split(":", -1)));
        while (groups.size() < 8 && groups.contains("")) {
            groups.add(groups.indexOf(""), "0");
        }
        groups.replaceAll(
                group -> group.isEmpty() ? "0" : LEADING_ZEROS.matcher(group).replaceFirst(""));
        return "[" + String.join(":", groups) + "]";
    }
}
