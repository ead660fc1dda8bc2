package io.serviceregistry.node.api.validation;

import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.config.value.ConfigException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The parsed address of an endpoint: a URI with a scheme, a host, and a port unless the scheme has a default.
 *
 * <p>{@link URI} alone is not enough: it finds no host in {@code http://my_service:80}, and such names are common. The client parses
 * addresses by the same rules, and is tested with the same cases, {@code endpoints.csv}.
 *
 * @param scheme in lower case
 * @param host in lower case; an IPv6 address has no brackets
 * @param port the explicit port, or the scheme's default
 */
public record ParsedEndpoint(String scheme, String host, int port) {
    static final int MAX_BYTES = 2_048;
    static final String RULE = "a URI of 1..2048 bytes with scheme and host, and a port of 1..65535 where the scheme"
            + " has no default, such as http://10.0.0.7:8080";

    private static final Pattern AUTHORITY =
            Pattern.compile("(?:[^@]*@)?(?:([A-Za-z0-9._~-]+)|\\[([^\\[\\]]+)])(?::([0-9]{1,5}))?");
    private static final Map<String, Integer> PORTS =
            Map.of("http", 80, "ws", 80, "https", 443, "wss", 443, "ftp", 21, "ssh", 22);
    private static final int MAX_PORT = 65_535;
    private static final int MAX_PORT_DIGITS = 5;

    public static String check(String field, String uri) {
        if (!isValid(uri)) {
            throw new FieldValidationException(field, ConfigException.redacted(uri), RULE);
        }
        return uri;
    }

    /** Returns true if the text is a valid endpoint address. */
    public static boolean isValid(String text) {
        return parse(text).isPresent();
    }

    /** Parses an endpoint address that has already been validated. */
    public static ParsedEndpoint of(String uri) {
        return parse(uri).orElseThrow(() -> new IllegalArgumentException("uri: " + uri + " (expected: " + RULE + ')'));
    }

    /** Parses an endpoint address, or returns empty if it is invalid. */
    static Optional<ParsedEndpoint> parse(String text) {
        ParsedEndpoint simple = parseSimple(text);
        return simple == null ? parseUri(text) : Optional.of(simple);
    }

    /**
     * Parses {@code scheme://host:port} in lower case, or returns null for any other text. Most addresses have this form, and scans of the
     * catalog parse each of them.
     */
    private static @Nullable ParsedEndpoint parseSimple(String text) {
        int schemeEnd = skip(text, 0, c -> c >= 'a' && c <= 'z');
        if (schemeEnd == 0 || !text.startsWith("://", schemeEnd) || text.length() > MAX_BYTES) {
            return null;
        }
        int hostStart = schemeEnd + "://".length();
        int hostEnd = skip(
                text,
                hostStart,
                c -> (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '.' || c == '-' || c == '_');
        int digits = text.length() - hostEnd - 1;
        if (hostEnd == hostStart
                || digits < 1
                || digits > MAX_PORT_DIGITS
                || text.charAt(hostEnd) != ':'
                || skip(text, hostEnd + 1, c -> c >= '0' && c <= '9') < text.length()) {
            return null;
        }
        int port = Integer.parseInt(text, hostEnd + 1, text.length(), 10);
        return port < 1 || port > MAX_PORT
                ? null
                : new ParsedEndpoint(text.substring(0, schemeEnd), text.substring(hostStart, hostEnd), port);
    }

    /** Returns the position of the first character from {@code start} on that does not match, or the length of the text. */
    private static int skip(String text, int start, IntPredicate matches) {
        int end = start;
        while (end < text.length() && matches.test(text.charAt(end))) {
            end++;
        }
        return end;
    }

    /** Parses an address of any form. */
    static Optional<ParsedEndpoint> parseUri(String text) {
        if (text.isEmpty()
                || text.length() > MAX_BYTES
                || !FieldValidator.consistsOf(text, FieldValidator::isVisible)) {
            return Optional.empty();
        }
        try {
            URI uri = new URI(text);
            if (uri.getScheme() == null || uri.getRawAuthority() == null) {
                return Optional.empty();
            }
            Matcher authority = AUTHORITY.matcher(uri.getRawAuthority());
            if (!authority.matches()) {
                return Optional.empty();
            }
            String scheme = uri.getScheme().toLowerCase(Locale.ROOT);
            String host = authority.group(1) == null ? authority.group(2) : authority.group(1);
            String given = authority.group(3);
            int port = given == null ? PORTS.getOrDefault(scheme, 0) : Integer.parseInt(given);
            return port < 1 || port > MAX_PORT
                    ? Optional.empty()
                    : Optional.of(new ParsedEndpoint(scheme, host.toLowerCase(Locale.ROOT), port));
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }

    /** Returns {@code host:port}, with brackets around an IPv6 address. */
    public String hostAndPort() {
        return (host.contains(":") ? '[' + host + ']' : host) + ':' + port;
    }
}
