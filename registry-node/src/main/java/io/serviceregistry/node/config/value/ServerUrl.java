package io.serviceregistry.node.config.value;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The URL of an external server, such as a Consul agent. {@link #toString} omits the credentials.
 *
 * @param path the path without a trailing slash; may be empty
 * @param userInfo the decoded {@code user:password}; empty if there is none
 */
public record ServerUrl(boolean https, HostPort address, String path, String userInfo) {
    private static final String SYNTAX = "http[s]://[user:password@]host[:port][/path]";

    /** URLs are parsed with a pattern because {@link java.net.URI} does not accept an underscore in a host name. */
    private static final Pattern PATTERN =
            Pattern.compile("(?i)http(s?)://(?:(.*)@)?(\\[[^]@]++]|[\\w.-]+)(:[0-9]+)?(/[\\w.~/-]*)?");

    /** Parses a server URL, or throws a {@link ConfigException} that omits the text, since any part of it may be a password. */
    public static ServerUrl parse(String key, String text) {
        Matcher form = PATTERN.matcher(text);
        if (!form.matches()) {
            throw new ConfigException(key, key + " is not a valid URL (expected: " + SYNTAX + ')');
        }
        boolean https = !form.group(1).isEmpty();
        String port = Objects.requireNonNullElse(form.group(4), https ? ":443" : ":80");
        return new ServerUrl(
                https,
                address(key, form.group(3) + port),
                Objects.requireNonNullElse(form.group(5), "").replaceFirst("(?<!/)/++$", ""),
                decoded(Objects.requireNonNullElse(form.group(2), "")));
    }

    /** Parses host and port without quoting them in the error: if the host is missing, user and password are parsed in their place. */
    private static HostPort address(String key, String text) {
        try {
            return HostPort.parse(key, text);
        } catch (ConfigException e) {
            throw new ConfigException(key, key + " has an invalid host or port (expected: " + HostPort.SYNTAX + ')');
        }
    }

    /** Decodes percent escapes. A plus sign, and a percent sign that starts no escape, are kept literally. */
    private static String decoded(String text) {
        return URLDecoder.decode(text.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"), UTF_8);
    }

    /** Returns the part of the user info after the first colon, or all of it if there is no colon. */
    public String password() {
        return userInfo.substring(userInfo.indexOf(':') + 1);
    }

    @Override
    public String toString() {
        return (https ? "https://" : "http://") + address + path;
    }
}
