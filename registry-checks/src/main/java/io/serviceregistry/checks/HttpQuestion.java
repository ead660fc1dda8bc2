package io.serviceregistry.checks;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * What an HTTP probe asks, and which answers pass. A redirect is an answer like any other, and is never followed.
 *
 * @param method empty for GET
 * @param path with its query; empty for {@code /}
 * @param headers may replace {@code Host}, {@code User-Agent} and {@code Accept}
 * @param statuses those that pass; if empty, 2xx passes and 429 warns
 * @param bodyContains text that the first megabyte of the body must have, in UTF-8; may be empty
 */
public record HttpQuestion(
        String method, String path, Map<String, String> headers, List<Integer> statuses, String bodyContains) {
    private static final int TOO_MANY_REQUESTS = 429;

    public HttpQuestion {
        method = method.isEmpty() ? "GET" : method.toUpperCase(Locale.ROOT);
        path = escaped(path.startsWith("/") ? path : '/' + path);
        headers = Map.copyOf(headers);
        statuses = List.copyOf(statuses);
    }

    /** A GET that passes with 2xx. */
    public static HttpQuestion get(String path) {
        return new HttpQuestion("", path, Map.of(), List.of(), "");
    }

    Health healthOf(int status) {
        if (statuses.isEmpty() ? status / 100 == 2 : statuses.contains(status)) {
            return Health.PASSING;
        }
        return statuses.isEmpty() && status == TOO_MANY_REQUESTS ? Health.WARNING : Health.CRITICAL;
    }

    /** As browsers do, so that no blank or line break ends the line of the request. */
    private static String escaped(String path) {
        StringBuilder escaped = new StringBuilder();
        for (byte unit : path.getBytes(UTF_8)) {
            if (unit > ' ' && unit < 0x7F) {
                escaped.append((char) unit);
            } else {
                escaped.append('%').append(HexFormat.of().withUpperCase().toHexDigits(unit));
            }
        }
        return escaped.toString();
    }
}
