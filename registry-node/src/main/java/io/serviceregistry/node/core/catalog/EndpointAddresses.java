package io.serviceregistry.node.core.catalog;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Converts endpoints to the form in which apply compares them. Changing this form requires a new feature level. */
public final class EndpointAddresses {
    /** Starts the name of an endpoint that is only the target of a health check, and may belong to another program. */
    public static final String CHECK_PREFIX = "check-";

    private static final String MAPPED_IPV4 = "[::ffff:";

    private EndpointAddresses() {}

    /**
     * Returns the URIs at which an instance accepts requests: in lower case, with the port of HTTP or HTTPS, and without the scheme or a final
     * slash. Protocols give different schemes to one port, whereas a path distinguishes the services behind one gateway. Omits loopback addresses,
     * because every host has its own.
     */
    public static List<String> of(InstanceSpec spec) {
        List<String> addresses = new ArrayList<>(spec.endpoints().size());
        for (Endpoint endpoint : spec.endpoints()) {
            String address = address(endpoint.uri().toLowerCase(Locale.ROOT));
            if (!endpoint.name().startsWith(CHECK_PREFIX) && !isLoopback(address)) {
                addresses.add(address);
            }
        }
        return addresses;
    }

    /** Returns the hosts at which an instance accepts requests, including loopback addresses. */
    public static List<String> hostsOf(InstanceSpec spec) {
        List<String> hosts = new ArrayList<>(spec.endpoints().size());
        for (Endpoint endpoint : spec.endpoints()) {
            if (!endpoint.name().startsWith(CHECK_PREFIX)) {
                hosts.add(hostOf(endpoint.uri()));
            }
        }
        return hosts;
    }

    /** Returns the host of a URI in lower case, without a final dot. An IPv6 address is expanded, and keeps its brackets. */
    public static String hostOf(String uri) {
        int start = uri.contains("://") ? uri.indexOf("://") + 3 : 0;
        int end = start;
        while (end < uri.length() && "/?#".indexOf(uri.charAt(end)) < 0) {
            end++;
        }
        String authority = uri.substring(Math.max(start, uri.lastIndexOf('@', end) + 1), end)
                .toLowerCase(Locale.ROOT);
        int colon = authority.lastIndexOf(':');
        return host(colon > authority.lastIndexOf(']') ? authority.substring(0, colon) : authority);
    }

    private static boolean isLoopback(String address) {
        if (!address.startsWith("127.") && !address.startsWith("localhost")) {
            return address.startsWith("[0:0:0:0:0:0:0:1]");
        }
        int end = 0;
        while (end < address.length() && address.charAt(end) != ':' && address.charAt(end) != '/') {
            end++;
        }
        String host = address.substring(0, end);
        return host.equals("localhost")
                || (host.startsWith("127.") && host.chars().allMatch(c -> c == '.' || (c >= '0' && c <= '9')));
    }

    private static String address(String uri) {
        int separator = uri.indexOf("://");
        String rest = separator < 0 ? uri : uri.substring(separator + 3);
        int slash = rest.indexOf('/');
        if (slash < 0 && rest.indexOf(']') < 0 && rest.indexOf(':') >= 0 && !rest.contains(".:")) {
            return rest; // the usual host:port
        }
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
        if (host.startsWith(MAPPED_IPV4) && host.contains(".")) {
            return host.substring(MAPPED_IPV4.length(), host.length() - 1);
        }
        List<String> groups =
                new ArrayList<>(List.of(host.substring(1, host.length() - 1).split(":", -1)));
        while (groups.size() < 8 && groups.contains("")) {
            groups.add(groups.indexOf(""), "0");
        }
        groups.replaceAll(EndpointAddresses::withoutLeadingZeros);
        return "[" + String.join(":", groups) + "]";
    }

    private static String withoutLeadingZeros(String group) {
        int start = 0;
        while (group.startsWith("0", start)) {
            start++;
        }
        return start == group.length() ? "0" : group.substring(start);
    }
}
