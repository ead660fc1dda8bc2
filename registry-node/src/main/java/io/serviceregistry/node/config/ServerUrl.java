package io.serviceregistry.node.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where a server of another system is called. It is printed without user and password.
 *
 * @param path without a slash at its end; may be empty
 * @param userInfo {@code user:password}, decoded; empty without
 */
public record ServerUrl(boolean https, Address address, String path, String userInfo) {
    private static final String RULE = "http[s]://[user:password@]host[:port][/path]";

    /** Not by {@link java.net.URI}, which finds no host in a name with an underscore. */
    private static final Pattern FORM =
            Pattern.compile("(?i)http(s?)://(?:(.*)@)?(\\[[^]@]++]|[\\w.-]+)(:[0-9]+)?(/[\\w.~/-]*)?");

    /**
     * Reads a URL.
     *
     * @throws ConfigException when it is none; the text is not repeated, as any part of it may be of a password
     */
    public static ServerUrl parse(String key, String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            throw new ConfigException(key, key + " is no URL (expected: " + RULE + ')');
        }
        boolean https = !form.group(1).isEmpty();
        String port = Objects.requireNonNullElse(form.group(4), https ? ":443" : ":80");
        return new ServerUrl(
                https,
                address(key, form.group(3) + port),
                Objects.requireNonNullElse(form.group(5), "").replaceFirst("(?<!/)/++$", ""),
                decoded(Objects.requireNonNullElse(form.group(2), "")));
    }

    /** If the host was left out, user and password look like host and port, so they are not repeated either. */
    private static Address address(String key, String text) {
        try {
            return Address.parse(key, text);
        } catch (ConfigException e) {
            throw new ConfigException(key, key + " has an invalid host or port (expected: " + Address.RULE + ')');
        }
    }

    /** A plus, and a percent sign that encodes nothing, stand for themselves. */
    private static String decoded(String text) {
        return URLDecoder.decode(text.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"), UTF_8);
    }

    /** What follows the user; all of it when there is no colon. */
    public String password() {
        return userInfo.substring(userInfo.indexOf(':') + 1);
    }

    @Override
    public String toString() {
        return (https ? "https://" : "http://") + address + path;
    }
}
