package io.serviceregistry.node.service;

import io.serviceregistry.checks.Schedule;
import io.serviceregistry.node.core.model.Check;
import io.serviceregistry.node.core.model.Endpoint;
import io.serviceregistry.node.core.model.Probe;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Validates health check probes. Nodes send these caller-supplied values over the network, so anything that could inject a line break, a
 * second request or another host is rejected. Errors never include header values.
 */
final class ProbeRules {
    /** Maximum total size of all probes of an instance. Equals the metadata limit, and is enough for a long token. */
    static final int MAX_BYTES = 8_192;

    static final int MAX_PATH_BYTES = 1_024;
    static final int MAX_HEADERS = 16;
    static final int MAX_STATUSES = 32;
    static final int MAX_BODY_TEXT_BYTES = 255;
    static final int MAX_RUNS = 100;
    static final long MIN_INTERVAL_MILLIS = 1_000;
    static final long MAX_INTERVAL_MILLIS = 86_400_000;
    static final long MIN_TIMEOUT_MILLIS = 10;
    static final long MAX_TIMEOUT_MILLIS = 60_000;

    private static final long DEFAULT_INTERVAL_MILLIS = 10_000;
    private static final int DEFAULT_SUCCESSES = 1;
    private static final int DEFAULT_FAILURES = 3;

    /** The HTTP methods allowed in health checks. Other methods modify resources or open tunnels. */
    private static final List<String> METHODS = List.of("GET", "HEAD", "POST", "OPTIONS");

    /** Forbidden headers, which control message framing or the connection. */
    private static final Set<String> FRAMING = Set.of(
            "connection",
            "content-length",
            "expect",
            "http2-settings",
            "keep-alive",
            "proxy-connection",
            "te",
            "trailer",
            "transfer-encoding",
            "upgrade");

    private ProbeRules() {}

    /** Validates a probe and applies its defaults. */
    static Probe probe(String path, Probe probe) {
        requireOfItsKind(path, probe);
        boolean http = probe.kind() == Probe.Kind.HTTP;
        long intervalMillis = number(
                path + ".interval_millis",
                probe.intervalMillis(),
                DEFAULT_INTERVAL_MILLIS,
                MIN_INTERVAL_MILLIS,
                MAX_INTERVAL_MILLIS);
        int failures = runs(path + ".failures", probe.failures(), DEFAULT_FAILURES);
        Probe valid = new Probe(
                probe.kind(),
                FieldRules.optionalName(path + ".endpoint", probe.endpoint(), InstanceRules.MAX_SHORT_NAME_BYTES),
                http ? pathAndQuery(path + ".path", probe.path()) : service(path + ".path", probe.path()),
                http ? method(path + ".method", probe) : "",
                headers(path + ".headers", probe.headers()),
                statuses(path + ".statuses", probe.statuses()),
                FieldRules.text(path + ".body_contains", probe.bodyContains(), MAX_BODY_TEXT_BYTES),
                probe.skipVerify(),
                intervalMillis,
                number(
                        path + ".timeout_millis",
                        probe.timeoutMillis(),
                        Schedule.defaultTimeout(Duration.ofMillis(intervalMillis), failures)
                                .toMillis(),
                        MIN_TIMEOUT_MILLIS,
                        MAX_TIMEOUT_MILLIS),
                runs(path + ".successes", probe.successes(), DEFAULT_SUCCESSES),
                failures);
        requireRoom(path, List.of(valid));
        return valid;
    }

    /** Checks the total size of validated probes, in which only the expected body text can be non-ASCII. */
    static void requireRoom(String path, List<Probe> probes) {
        int bytes = 0;
        for (Probe probe : probes) {
            bytes += probe.characters() - probe.bodyContains().length() + FieldRules.bytes(probe.bodyContains());
        }
        if (bytes > MAX_BYTES) {
            throw InvalidFieldException.noting(
                    path, bytes + " bytes", "probes with texts of at most " + MAX_BYTES + " bytes in all");
        }
    }

    static void requireTargets(String path, List<Check> checks, List<Endpoint> endpoints) {
        for (int i = 0; i < checks.size(); i++) {
            Probe probe = checks.get(i).probe();
            if (probe != null && probe.findTarget(endpoints).isEmpty()) {
                throw new InvalidFieldException(
                        path + '[' + i + "].probe.endpoint",
                        probe.endpoint(),
                        endpoints.isEmpty()
                                ? "an instance with an endpoint"
                                : "the name of one of the instance's endpoints");
            }
        }
    }

    /** Rejects fields that do not apply to the probe's kind. If they were ignored, the user would wrongly assume that they are checked. */
    private static void requireOfItsKind(String path, Probe probe) {
        if (probe.kind() != Probe.Kind.HTTP) {
            requireAbsent(path + ".method", probe.method().isEmpty(), probe);
            requireAbsent(path + ".statuses", probe.statuses().isEmpty(), probe);
            requireAbsent(path + ".body_contains", probe.bodyContains().isEmpty(), probe);
        }
        if (probe.kind() == Probe.Kind.TCP) {
            requireAbsent(path + ".path", probe.path().isEmpty(), probe);
            requireAbsent(path + ".headers", probe.headers().isEmpty(), probe);
        }
    }

    private static void requireAbsent(String field, boolean absent, Probe probe) {
        if (!absent) {
            throw InvalidFieldException.noting(field, "present", "absent with " + probe.kind());
        }
    }

    private static String pathAndQuery(String field, String text) {
        if (text.isEmpty()) {
            return "/";
        }
        if (!isPathAndQuery(FieldRules.visible(field, text, MAX_PATH_BYTES))) {
            throw new InvalidFieldException(field, text, "path and query as in a URL, such as /health?full=1");
        }
        return text;
    }

    private static boolean isPathAndQuery(String text) {
        try {
            return text.startsWith("/") && !text.startsWith("//") && new URI(text).getRawFragment() == null;
        } catch (URISyntaxException e) {
            return false;
        }
    }

    private static String service(String field, String name) {
        return name.isEmpty() ? name : FieldRules.visible(field, name, MAX_PATH_BYTES);
    }

    private static String method(String field, Probe probe) {
        String method = probe.method().isEmpty() ? "GET" : probe.method().toUpperCase(Locale.ROOT);
        if (!METHODS.contains(method)) {
            throw new InvalidFieldException(field, probe.method(), "one of " + METHODS);
        }
        if (method.equals("HEAD") && !probe.bodyContains().isEmpty()) {
            throw new InvalidFieldException(field, probe.method(), "one that gets a body, as body_contains is given");
        }
        return method;
    }

    private static SortedMap<String, String> headers(String path, SortedMap<String, String> headers) {
        FieldRules.count(path, headers.size(), MAX_HEADERS);
        SortedMap<String, String> valid = new TreeMap<>();
        Set<String> names = new HashSet<>();
        headers.forEach((name, value) -> {
            String lower = FieldRules.name(path + ".key", name, InstanceRules.MAX_SHORT_NAME_BYTES)
                    .toLowerCase(Locale.ROOT);
            if (FRAMING.contains(lower)) {
                throw new InvalidFieldException(path + ".key", name, "no header that frames the request");
            }
            if (!names.add(lower)) {
                throw new InvalidFieldException(path + ".key", name, "each header once, in whatever case");
            }
            if (!value.chars().allMatch(character -> character >= ' ' && character < 0x7F)) {
                throw InvalidFieldException.noting(path + ".value", "that of " + name, "visible ASCII and spaces");
            }
            valid.put(name, value.strip());
        });
        return valid;
    }

    private static List<Integer> statuses(String path, List<Integer> statuses) {
        FieldRules.count(path, statuses.size(), MAX_STATUSES);
        statuses.forEach(status -> FieldRules.number(path, Integer.toUnsignedLong(status), 200, 599));
        return List.copyOf(new TreeSet<>(statuses));
    }

    private static int runs(String field, int runs, int byDefault) {
        return (int) number(field, Integer.toUnsignedLong(runs), byDefault, 1, MAX_RUNS);
    }

    private static long number(String field, long value, long byDefault, long least, long greatest) {
        return value == 0 ? byDefault : FieldRules.number(field, value, least, greatest);
    }
}
