package io.serviceregistry.node.boot;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;

/** Turns a valid HTTP request into the costliest ones for its route that stay within the limits on size. */
final class CostlyHttpRequests {
    private static final int MAX_BODY_BYTES = (1 << 20) - 1_024;
    private static final int MAX_TARGET_BYTES = 30_000;

    /** Texts whose repetitions make parsers recurse or backtrack. */
    private static final List<String> UNITS =
            List.of("a", "1", ":", "/", ".", "*", "(", "@", "1s", "a,", "a=", "a:", "[", " ");

    /** Values that take the most memory for their size. */
    private static final List<String> EMPTY_VALUES =
            List.of("{}", "[]", "0", "0.0", "\"a\"", "{\"\":{\"\":{\"\":{}}}}");

    /** The maps that a filter can iterate over, on one route or another. */
    private static final List<String> MAPS = List.of("Service.Meta", "ServiceMeta", "Meta");

    private static final List<String> PARAMETERS =
            List.of("filter", "selector", "q", "tag", "node-meta", "wait", "index", "page_token", "names", "regions");
    private static final Pattern FIELD = Pattern.compile("\"[^\"]+\":");

    /** A request. Its target differs for each connection where that keeps the node from sharing one response. */
    record Request(String method, IntFunction<String> target, String header, Body body) {}

    @SuppressWarnings("ArrayRecordComponent") // bodies are never compared
    record Body(byte[] bytes) {
        static Body of(String text) {
            return new Body(text.getBytes(UTF_8));
        }
    }

    private CostlyHttpRequests() {}

    /** Returns requests by the name of their shape. */
    static Map<String, Request> of(String method, String target, String body, RandomGenerator random) {
        Map<String, Request> requests = new LinkedHashMap<>();
        String query = target + (target.contains("?") ? '&' : '?');
        String path = target.replaceFirst("\\?.*", "")
                + '/'
                + encode(pattern(random, MAX_TARGET_BYTES / 3))
                        .replace("%3A", ":::")
                        .replace("%2F", "///");
        requests.put("a long path", new Request(method, any -> path, "", Body.of(body)));
        String parameter = pick(PARAMETERS, random) + '=' + encode(pattern(random, MAX_TARGET_BYTES / 3));
        String header =
                pick(List.of("Accept", "Accept-Encoding", "If-None-Match", "Last-Event-ID", "X-Forwarded-For"), random)
                        + ": " + pattern(random, MAX_TARGET_BYTES) + "\r\n";
        requests.put(
                "a long parameter and header", new Request(method, any -> query + parameter, header, Body.of(body)));
        if (method.equals("GET")) {
            for (String map : MAPS) {
                IntFunction<String> filtered = connection -> query + "filter="
                        + encode("any %s as k, v { v matches \"(a?){200}b%d\" }".formatted(map, connection));
                requests.put("a costly expression on " + map, new Request(method, filtered, "", Body.of("")));
            }
        } else if (!body.isBlank()) {
            bodies(body, random)
                    .forEach((shape, costly) -> requests.put(shape, new Request(method, any -> target, "", costly)));
        }
        return requests;
    }

    /** Returns a text of about this length that repeats a short unit. */
    static String pattern(RandomGenerator random, int length) {
        String unit = pick(UNITS, random);
        return unit.repeat(length / unit.length() - 1) + '!';
    }

    private static Map<String, Body> bodies(String valid, RandomGenerator random) {
        String value = pick(EMPTY_VALUES, random) + ',';
        String full = withValue(valid, '[' + value.repeat(MAX_BODY_BYTES / value.length()) + "0]", random);
        // The limits are 131,072 tokens, and 64 KiB for most of the Consul API.
        int legalBytes = random.nextBoolean() ? 120_000 : 60_000;
        String legal = withValue(valid, '[' + value.repeat(legalBytes / value.length()) + "0]", random);
        String elements = IntStream.range(0, random.nextBoolean() ? 100_000 : 30_000)
                .mapToObj(i -> "<a" + i + "/>")
                .collect(Collectors.joining("", "<instance>", "</instance>"));
        Map<String, Body> bodies = new LinkedHashMap<>();
        bodies.put("a megabyte of empty values", Body.of(full));
        bodies.put("a megabyte of empty values, compressed", gzip(full));
        bodies.put("many empty values", Body.of(legal));
        bodies.put("many long names, compressed", gzip(withValue(valid, longNames(random), random)));
        bodies.put("a megabyte that ends too early, compressed", gzip(unfinished(valid, random)));
        bodies.put("many XML elements, compressed", gzip(elements));
        bodies.put(
                "deep nesting",
                Body.of(pick(List.of("[", "{\"\":", "<a>"), random).repeat(15_000)));
        bodies.put(
                "a long pattern",
                Body.of(withValue(
                        valid, '"' + pattern(random, random.nextBoolean() ? 60_000 : MAX_BODY_BYTES) + '"', random)));
        return bodies;
    }

    /** Returns an object whose names no parser has seen before. */
    private static String longNames(RandomGenerator random) {
        String name = "a".repeat(pick(List.of(100, 1_000, 40_000), random)) + random.nextInt(1_000_000);
        return IntStream.range(0, MAX_BODY_BYTES / (name.length() + 12))
                .mapToObj(i -> '"' + name + i + "\":0")
                .collect(Collectors.joining(",", "{", "}"));
    }

    /** Returns a body whose mistake a parser finds only after it has read all values. */
    private static String unfinished(String valid, RandomGenerator random) {
        String value = '"' + "a".repeat(pick(List.of(10, 1_000), random)) + "\",";
        String body = withValue(valid, '[' + value.repeat(MAX_BODY_BYTES / value.length()) + "0]", random);
        return body.substring(0, body.lastIndexOf('}'));
    }

    /** Gives one field of a body another value. The old one moves to a field that no route knows. */
    private static String withValue(String body, String value, RandomGenerator random) {
        List<MatchResult> fields = FIELD.matcher(body).results().toList();
        if (fields.isEmpty()) {
            return "{\"x\":" + value + '}';
        }
        int end = pick(fields, random).end();
        return body.substring(0, end) + value + ",\"x\":" + body.substring(end);
    }

    private static Body gzip(String text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(text.getBytes(UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Body(bytes.toByteArray());
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20");
    }

    private static <T> T pick(List<T> choices, RandomGenerator random) {
        return choices.get(random.nextInt(choices.size()));
    }
}
