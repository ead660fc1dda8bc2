package io.serviceregistry.node.protocol.consul.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Maps between Consul's service names, which may be any text, and the registry's. A character that the registry does not allow is escaped
 * as {@code _xHHHH_}, so {@code a:b} is {@code a_x003A_b} in permissions and in all other protocols. The mapping is a storage format and
 * must not change.
 */
public final class ConsulServiceNames {
    private static final Pattern NOT_ALLOWED = Pattern.compile("[^\\w.-]");
    private static final Pattern ESCAPE = Pattern.compile("_x([0-9A-F]{4})_");

    private ConsulServiceNames() {}

    public static String toRegistry(String name) {
        return NOT_ALLOWED.matcher(name).replaceAll(found -> {
            StringBuilder escaped = new StringBuilder();
            found.group().chars().forEach(unit -> escaped.append("_x%04X_".formatted(unit)));
            return escaped.toString();
        });
    }

    /** Unescapes a registry service name. Returns it unchanged if it is not the exact encoding of valid text. */
    public static String toConsul(String service) {
        if (!service.contains("_x")) {
            return service;
        }
        String name = ESCAPE.matcher(service)
                .replaceAll(
                        found -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(found.group(1), 16))));
        return toRegistry(name).equals(service) && UTF_8.newEncoder().canEncode(name) ? name : service;
    }
}
