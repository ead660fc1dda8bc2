package io.serviceregistry.node.http;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * Paths whose parts are names of the registry: any visible ASCII, {@code ..} and {@code http://h/a/../b} among it.
 *
 * <p>The HTTP library refuses every path with a part {@code ..}, percent-encoded or not, and takes an encoded slash for one when it looks
 * for it. It also cuts off what follows a semicolon. Here a part of a path is a name and never a step along it: so each {@code ..} gets a
 * mark between its dots, and each semicolon is encoded, before the library looks. The mark is a byte that no UTF-8 has. One that a caller
 * sends becomes what decoding would make of it.
 *
 * <p>Clients are another matter. Browsers, curl and many a proxy take a part {@code .} or {@code ..} for a step, browsers even {@code %2E%2E},
 * and ask for another path. So spaces around a name in a path mean nothing, as no name has any: {@code ..%20} gets through everywhere.
 *
 * <p>A slash at the end of a path means nothing either, as no name there may be empty; but below {@code /ui/}, where links hang on it, and in
 * Consul's KV store, where it is part of the key.
 */
public final class RawPath {
    private static final String MARK = "%FF";
    private static final Pattern FORGED = Pattern.compile("%[Ff][Ff]");
    private static final String REPLACEMENT_CHARACTER = "%EF%BF%BD";
    private static final Pattern DOT_BEFORE_DOT = Pattern.compile("(\\.|%2[Ee])(?=\\.|%2[Ee])");
    private static final Pattern KEEPS_SLASH = Pattern.compile("/ui/|(/+_node/+[^/]+)?/+v1/+kv/");

    private RawPath() {}

    /** The same path and query, in which the library refuses and changes nothing that may be a name. */
    static String guarded(String pathAndQuery) {
        int end = pathEnd(pathAndQuery);
        String path = withoutSlashAtEnd(pathAndQuery.substring(0, end));
        return marked(path).replace(";", "%3B") + GuestQuery.guarded(path, pathAndQuery.substring(end));
    }

    private static String marked(String path) {
        if (path.indexOf('%') < 0 && !path.contains("..")) {
            return path;
        }
        return DOT_BEFORE_DOT
                .matcher(FORGED.matcher(path).replaceAll(REPLACEMENT_CHARACTER))
                .replaceAll("$1" + MARK);
    }

    private static String withoutSlashAtEnd(String path) {
        int end = path.length();
        while (end > 1 && path.charAt(end - 1) == '/') {
            end--;
        }
        return end == path.length() || KEEPS_SLASH.matcher(path).lookingAt() ? path : path.substring(0, end);
    }

    /** The path of what was {@link #guarded}, as its caller wrote it: still encoded, without the query. */
    public static String of(String guarded) {
        return guarded.substring(0, pathEnd(guarded)).replace(MARK, "");
    }

    /** The name that a part of a path is; throws {@link IllegalArgumentException} when it is not encoded as RFC 3986 says. */
    public static String name(String part) {
        // The decoder is one of forms, in which a plus is a space.
        return URLDecoder.decode(part.replace("+", "%2B"), StandardCharsets.UTF_8)
                .strip();
    }

    private static int pathEnd(String pathAndQuery) {
        int query = pathAndQuery.indexOf('?');
        return query < 0 ? pathAndQuery.length() : query;
    }
}
