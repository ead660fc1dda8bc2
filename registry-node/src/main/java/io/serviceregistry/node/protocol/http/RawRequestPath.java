package io.serviceregistry.node.protocol.http;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Escapes request paths so that a segment can be any registry name: any visible ASCII, including {@code ..} and {@code http://h/a/../b}.
 *
 * <p>Armeria rejects every path with a {@code .} or {@code ..} segment, percent-encoded or not, and treats a backslash and an encoded slash
 * as separators in that check. It also drops the text after a semicolon. Here a segment is always a name, never a traversal step. So before
 * Armeria parses the path, a marker is inserted after the first dot of such a segment, and each semicolon is encoded. The marker is a byte
 * that is invalid in UTF-8; if a client sends it, it becomes another invalid byte.
 *
 * <p>Browsers, curl and many proxies normalize {@code .} and {@code ..} segments away, browsers even {@code %2E%2E}. Names contain no
 * spaces, so spaces around a name are ignored, and {@code ..%20} works with every client.
 *
 * <p>A trailing slash is ignored, except below {@code /ui/}, where relative links depend on it, and in Consul KV keys.
 */
public final class RawRequestPath {
    private static final String MARK = "%FF";
    private static final Pattern ENCODED_MARK = Pattern.compile("%[Ff][Ff]");
    private static final String OTHER_INVALID_BYTE = "%FE";
    private static final String DOT = "(?:\\.|%2[Ee])";
    private static final String SEPARATOR = "(?:[/\\\\]|%2[Ff]|%5[Cc])";
    private static final Pattern DOT_SEGMENT_START =
            Pattern.compile(SEPARATOR + DOT + "(?=" + DOT + "?(?:" + SEPARATOR + "|;|%3[Bb]|$))");
    private static final Pattern NON_ASCII = Pattern.compile("[\\x80-\\xFF]");
    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    private static final Pattern KEEPS_SLASH = Pattern.compile("/ui/|(/+_node/+[^/]+)?/+v1/+kv/");

    private RawRequestPath() {}

    /** Returns the path and query, escaped so that Armeria neither rejects nor alters any name in them. */
    static String escape(String target) {
        String pathAndQuery = encodeNonAscii(target);
        int end = pathEnd(pathAndQuery);
        String path = stripTrailingSlash(pathAndQuery.substring(0, end));
        return markDots(path).replace(";", "%3B") + LenientQueryString.escape(path, pathAndQuery.substring(end));
    }

    /** Percent-encodes the UTF-8 that curl sends as it is. Netty has decoded each byte as one character, which Armeria would encode again. */
    private static String encodeNonAscii(String target) {
        return NON_ASCII
                .matcher(target)
                .replaceAll(found -> '%' + HEX.toHexDigits((byte) found.group().charAt(0)));
    }

    private static String markDots(String path) {
        if (path.indexOf('%') < 0 && path.indexOf('\\') < 0 && !path.contains("/.")) {
            return path;
        }
        return DOT_SEGMENT_START
                .matcher(ENCODED_MARK.matcher(path).replaceAll(OTHER_INVALID_BYTE))
                .replaceAll("$0" + MARK);
    }

    private static String stripTrailingSlash(String path) {
        int end = path.length();
        while (end > 1 && path.charAt(end - 1) == '/') {
            end--;
        }
        return end == path.length() || KEEPS_SLASH.matcher(path).lookingAt() ? path : path.substring(0, end);
    }

    /** Returns the path of an {@linkplain #escape escaped} request target as the client sent it: percent-encoded, without the query. */
    public static String unescape(String escaped) {
        return escaped.substring(0, pathEnd(escaped)).replace(MARK, "");
    }

    /** Decodes a path segment to a name. Throws {@link IllegalArgumentException} if it is not encoded according to RFC 3986. */
    public static String decodeSegment(String segment) {
        return new String(decode(segment), StandardCharsets.UTF_8).strip();
    }

    /** Decodes a Consul KV key, whose leading and trailing spaces are significant. Returns empty if it is not UTF-8. */
    public static Optional<String> decodeKey(String encoded) {
        byte[] bytes = decode(encoded);
        String key = new String(bytes, StandardCharsets.UTF_8);
        return Arrays.equals(key.getBytes(StandardCharsets.UTF_8), bytes) ? Optional.of(key) : Optional.empty();
    }

    private static byte[] decode(String encoded) {
        // URLDecoder implements form encoding, in which a plus is a space.
        return URLDecoder.decode(encoded.replace("+", "%2B"), StandardCharsets.ISO_8859_1)
                .getBytes(StandardCharsets.ISO_8859_1);
    }

    private static int pathEnd(String pathAndQuery) {
        int query = pathAndQuery.indexOf('?');
        return query < 0 ? pathAndQuery.length() : query;
    }
}
