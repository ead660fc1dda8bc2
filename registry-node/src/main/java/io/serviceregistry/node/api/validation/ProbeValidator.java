package io.serviceregistry.node.api.validation;

import io.serviceregistry.checks.ProbeSchedule;
import io.serviceregistry.internal.ProbeSyntax;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.ProbeSpec;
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
final class ProbeValidator {
    private static final long DEFAULT_INTERVAL_MILLIS = 10_000;
    private static final int DEFAULT_SUCCESSES = 1;
    private static final int DEFAULT_FAILURES = 3;

    private ProbeValidator() {}

    /** Validates a probe and applies its defaults. */
    static ProbeSpec probe(String path, ProbeSpec probe) {
        rejectUnusedFields(path, probe);
        boolean http = probe.kind() == ProbeSpec.Kind.HTTP;
        long intervalMillis = number(
                path + ".interval_millis",
                probe.intervalMillis(),
                DEFAULT_INTERVAL_MILLIS,
                ProbeSyntax.MIN_INTERVAL_MILLIS,
                ProbeSyntax.MAX_INTERVAL_MILLIS);
        int failures = threshold(path + ".failures", probe.failures(), DEFAULT_FAILURES);
        ProbeSpec valid = new ProbeSpec(
                probe.kind(),
                FieldValidator.optionalName(
                        path + ".endpoint", probe.endpoint(), InstanceValidator.MAX_SHORT_NAME_BYTES),
                http ? pathAndQuery(path + ".path", probe.path()) : service(path + ".path", probe.path()),
                http ? method(path + ".method", probe) : "",
                headers(path + ".headers", probe.headers()),
                statuses(path + ".statuses", probe.statuses()),
                FieldValidator.text(path + ".body_contains", probe.bodyContains(), ProbeSyntax.MAX_BODY_TEXT_BYTES),
                probe.skipVerify(),
                intervalMillis,
                number(
                        path + ".timeout_millis",
                        probe.timeoutMillis(),
                        ProbeSchedule.defaultTimeout(Duration.ofMillis(intervalMillis), failures)
                                .toMillis(),
                        ProbeSyntax.MIN_TIMEOUT_MILLIS,
                        ProbeSyntax.MAX_TIMEOUT_MILLIS),
                threshold(path + ".successes", probe.successes(), DEFAULT_SUCCESSES),
                failures);
        checkTotalSize(path, List.of(valid));
        return valid;
    }

    /** Checks the total size of validated probes, in which only the expected body text can be non-ASCII. */
    static void checkTotalSize(String path, List<ProbeSpec> probes) {
        int bytes = 0;
        for (ProbeSpec probe : probes) {
            bytes += probe.textLength() - probe.bodyContains().length() + FieldValidator.bytes(probe.bodyContains());
        }
        if (bytes > ProbeSyntax.MAX_BYTES) {
            throw FieldValidationException.describing(
                    path, bytes + " bytes", "probes with texts of at most " + ProbeSyntax.MAX_BYTES + " bytes in all");
        }
    }

    static void requireTargets(String path, List<HealthCheck> checks, List<Endpoint> endpoints) {
        for (int i = 0; i < checks.size(); i++) {
            ProbeSpec probe = checks.get(i).probe();
            if (probe != null && probe.findTarget(endpoints).isEmpty()) {
                throw new FieldValidationException(
                        path + '[' + i + "].probe.endpoint",
                        probe.endpoint(),
                        endpoints.isEmpty()
                                ? "an instance with an endpoint"
                                : "the name of one of the instance's endpoints");
            }
        }
    }

    /** Rejects fields that do not apply to the probe's kind. If they were ignored, the user would wrongly assume that they are checked. */
    private static void rejectUnusedFields(String path, ProbeSpec probe) {
        if (probe.kind() != ProbeSpec.Kind.HTTP) {
            requireAbsent(path + ".method", probe.method().isEmpty(), probe);
            requireAbsent(path + ".statuses", probe.statuses().isEmpty(), probe);
            requireAbsent(path + ".body_contains", probe.bodyContains().isEmpty(), probe);
        }
        if (probe.kind() == ProbeSpec.Kind.TCP) {
            requireAbsent(path + ".path", probe.path().isEmpty(), probe);
            requireAbsent(path + ".headers", probe.headers().isEmpty(), probe);
        }
    }

    private static void requireAbsent(String field, boolean absent, ProbeSpec probe) {
        if (!absent) {
            throw FieldValidationException.describing(field, "present", "absent with " + probe.kind());
        }
    }

    private static String pathAndQuery(String field, String text) {
        if (text.isEmpty()) {
            return "/";
        }
        if (!ProbeSyntax.isPathAndQuery(FieldValidator.visible(field, text, ProbeSyntax.MAX_PATH_BYTES))) {
            throw new FieldValidationException(field, text, "path and query as in a URL, such as /health?full=1");
        }
        return text;
    }

    private static String service(String field, String name) {
        return name.isEmpty() ? name : FieldValidator.visible(field, name, ProbeSyntax.MAX_PATH_BYTES);
    }

    private static String method(String field, ProbeSpec probe) {
        String method = probe.method().isEmpty() ? "GET" : probe.method().toUpperCase(Locale.ROOT);
        if (!ProbeSyntax.METHODS.contains(method)) {
            throw new FieldValidationException(field, probe.method(), "one of " + ProbeSyntax.METHODS);
        }
        if (method.equals("HEAD") && !probe.bodyContains().isEmpty()) {
            throw new FieldValidationException(
                    field, probe.method(), "one that gets a body, as body_contains is given");
        }
        return method;
    }

    private static SortedMap<String, String> headers(String path, SortedMap<String, String> headers) {
        FieldValidator.count(path, headers.size(), ProbeSyntax.MAX_HEADERS);
        SortedMap<String, String> valid = new TreeMap<>();
        Set<String> names = new HashSet<>();
        headers.forEach((name, value) -> {
            String lower = FieldValidator.name(path + ".key", name, InstanceValidator.MAX_SHORT_NAME_BYTES)
                    .toLowerCase(Locale.ROOT);
            if (ProbeSyntax.FRAMING_HEADERS.contains(lower)) {
                throw new FieldValidationException(path + ".key", name, "no header that frames the request");
            }
            if (!names.add(lower)) {
                throw new FieldValidationException(path + ".key", name, "each header once, in whatever case");
            }
            if (!value.chars().allMatch(character -> character >= ' ' && character < 0x7F)) {
                throw FieldValidationException.describing(
                        path + ".value", "that of " + name, "visible ASCII and spaces");
            }
            valid.put(name, value.strip());
        });
        return valid;
    }

    private static List<Integer> statuses(String path, List<Integer> statuses) {
        FieldValidator.count(path, statuses.size(), ProbeSyntax.MAX_STATUSES);
        statuses.forEach(status -> FieldValidator.number(path, Integer.toUnsignedLong(status), 200, 599));
        return List.copyOf(new TreeSet<>(statuses));
    }

    private static int threshold(String field, int threshold, int defaultValue) {
        return (int) number(field, Integer.toUnsignedLong(threshold), defaultValue, 1, ProbeSyntax.MAX_THRESHOLD);
    }

    private static long number(String field, long value, long defaultValue, long min, long max) {
        return value == 0 ? defaultValue : FieldValidator.number(field, value, min, max);
    }
}
