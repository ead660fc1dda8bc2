package io.serviceregistry.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Maps between the service names of Consul and Eureka, which may be any text, and the registry's. A character that the registry does not
 * allow is escaped as {@code _xHHHH_}, so {@code a:b} is {@code a_x003A_b} in permissions and in all other protocols. The mapping is a
 * storage format and must not change.
 */
public final class EscapedServiceNames {
    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    private static final Pattern ESCAPE = Pattern.compile("_x([0-9A-F]{4})_");

    private EscapedServiceNames() {}

    public static String escape(String name) {
        // A request may name 30,000 characters, so this runs no formatter or matcher for each of them.
        StringBuilder escaped = new StringBuilder(name.length());
        for (int i = 0; i < name.length(); i++) {
            char unit = name.charAt(i);
            if (unit < 0x80 && (Character.isLetterOrDigit(unit) || "_.-".indexOf(unit) >= 0)) {
                escaped.append(unit);
            } else {
                escaped.append("_x").append(HEX.toHexDigits(unit)).append('_');
            }
        }
        return escaped.toString();
    }

    /** Unescapes a registry service name. Returns it unchanged if it is not the exact encoding of valid text. */
    public static String unescape(String service) {
        if (!service.contains("_x")) {
            return service;
        }
        String name = ESCAPE.matcher(service)
                .replaceAll(
                        found -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(found.group(1), 16))));
        return escape(name).equals(service) && UTF_8.newEncoder().canEncode(name) ? name : service;
    }
}
