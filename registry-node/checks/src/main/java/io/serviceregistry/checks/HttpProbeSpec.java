package io.serviceregistry.checks;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The request that an HTTP probe sends, and the criteria for a passing response.
 *
 * @param method empty for GET
 * @param path the path and query; empty for {@code /}. As in a URL, {@code /.//a} stands for {@code //a}
 * @param headers may replace {@code Host}, {@code User-Agent} and {@code Accept}
 * @param statuses the passing status codes; if empty, redirects are followed, 2xx passes and 429 warns
 * @param bodyContains text that the first megabyte of the body must contain, in UTF-8; may be empty
 * @param body the request body; may be empty
 */
public record HttpProbeSpec(
        String method,
        String path,
        Map<String, String> headers,
        List<Integer> statuses,
        String bodyContains,
        String body) {
    /** The registered 2xx status codes. Used as {@code statuses}, they differ from the default only in that redirects are critical. */
    public static final List<Integer> SUCCESSFUL =
            IntStream.rangeClosed(200, 226).boxed().toList();

    private static final int TOO_MANY_REQUESTS = 429;
    private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);

    public HttpProbeSpec {
        method = method.isEmpty() ? "GET" : method.toUpperCase(Locale.ROOT);
        path = escaped((path.startsWith("/") ? path : '/' + path)
                .replaceFirst("^/\\.//", "//")
                .getBytes(UTF_8));
        headers = Map.copyOf(headers);
        statuses = List.copyOf(statuses);
    }

    /** Creates a request without a body. */
    public HttpProbeSpec(
            String method, String path, Map<String, String> headers, List<Integer> statuses, String bodyContains) {
        this(method, path, headers, statuses, bodyContains, "");
    }

    /** Returns a GET request that passes on any 2xx status. */
    public static HttpProbeSpec get(String path) {
        return new HttpProbeSpec("", path, Map.of(), List.of(), "");
    }

    /** Returns the {@code Authorization} header for the percent-encoded {@code user:password} of a URL. */
    public static String basicAuthorization(String userInfo) {
        String literal = userInfo.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B");
        String pair = URLDecoder.decode(userInfo.contains(":") ? literal : literal + ':', UTF_8);
        return "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8));
    }

    /** Returns true if a redirect is followed. With explicit statuses it is not, so that a check can expect or forbid a redirect. */
    boolean follows(int status) {
        return statuses.isEmpty() && REDIRECTS.contains(status);
    }

    ProbeStatus healthOf(int status) {
        if (statuses.isEmpty() ? status / 100 == 2 : statuses.contains(status)) {
            return ProbeStatus.PASSING;
        }
        boolean warns = statuses.isEmpty() || statuses.equals(SUCCESSFUL);
        return warns && status == TOO_MANY_REQUESTS ? ProbeStatus.WARNING : ProbeStatus.CRITICAL;
    }

    /** Percent-encodes all bytes but visible ASCII, as browsers do, so that a space or line break cannot terminate the request line. */
    static String escaped(byte[] path) {
        StringBuilder escaped = new StringBuilder();
        for (byte unit : path) {
            if (unit > ' ' && unit < 0x7F) {
                escaped.append((char) unit);
            } else {
                escaped.append('%').append(HexFormat.of().withUpperCase().toHexDigits(unit));
            }
        }
        return escaped.toString();
    }
}
