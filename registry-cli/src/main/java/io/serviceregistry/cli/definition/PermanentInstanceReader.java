package io.serviceregistry.cli.definition;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.serviceregistry.checks.HttpProbeSpec;
import io.serviceregistry.checks.ProbeSchedule;
import io.serviceregistry.checks.ProbeTarget;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.Endpoint;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.Probe;
import io.serviceregistry.internal.AccessSyntax;
import io.serviceregistry.internal.ProbeSyntax;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Parses an instance definition for use without an agent: the instance has no TTL, and the cluster runs its checks. */
public final class PermanentInstanceReader {

    private PermanentInstanceReader() {}

    /** Parses an entry of {@code services}, and validates it against the cluster's stricter limits for probes. */
    public static InstanceSpec read(YamlValue entry, DefinitionLinter linter) {
        YamlMapping section = new YamlMapping(entry);
        section.peek("ttl").or(() -> section.peek("remove-after")).ifPresent(lease -> {
            throw lease.invalid("no such key: only an agent renews leases");
        });
        for (String key : List.of("namespace", "id", "endpoint", "endpoints")) {
            section.peek(key).filter(YamlValue::isNull).ifPresent(value -> {
                throw value.invalid("a value, or no such key"); // most likely an unset variable of a template
            });
        }
        InstanceDefinition definition = DefinitionReader.ofEntry(entry, null);
        linter.checkEntry(entry);
        section.find("metadata").ifPresent(metadata -> metadata.children().forEach(linter::checkInvisible));
        List<YamlValue> sources = section.list("check", Integer.MAX_VALUE);
        List<Check> checks = new ArrayList<>();
        int bytes = 0;
        for (CheckDefinition check : definition.checks()) {
            YamlValue source = sources.get(checks.size());
            if (!check.decidesHealth()) {
                throw source.invalid("a check without tags: only an agent lets a tag follow a check");
            }
            Probe probe = probe(check, definition.spec(), source);
            bytes += textBytes(probe);
            if (bytes > ProbeSyntax.MAX_BYTES) {
                throw source.invalid("checks with texts of at most " + ProbeSyntax.MAX_BYTES + " bytes in all");
            }
            checks.add(new Check(check.name(), check.initial(), "", probe, null, 0));
        }
        return definition.spec().withChecks(checks).withLease(LeasePolicy.withoutTtl());
    }

    /** Returns true if metadata is within the registry's limits. */
    public static boolean fits(Map<String, String> metadata) {
        return metadata.size() <= DefinitionReader.MAX_LABELS && bytes(metadata) <= DefinitionReader.MAX_METADATA_BYTES;
    }

    private static Probe probe(CheckDefinition check, InstanceSpec instance, YamlValue source) {
        YamlMapping keys = new YamlMapping(source);
        Probe probe;
        ProbeTarget target;
        if (check.kind() instanceof CheckKind.Http http) {
            probe = http(http.request(), keys);
            target = http.target();
        } else if (check.kind() instanceof CheckKind.Tcp tcp) {
            probe = Probe.tcp();
            target = tcp.target();
        } else if (check.kind() instanceof CheckKind.Grpc grpc) {
            probe = Probe.grpc(
                    grpc.service().isEmpty() ? "" : keys.required("grpc").printableAscii(ProbeSyntax.MAX_PATH_BYTES));
            target = grpc.target();
        } else {
            throw source.invalid("http, tcp or grpc: the other kinds of check need an agent");
        }
        ProbeSchedule schedule = check.schedule();
        return probe.withEndpoint(endpointName(target, instance, source))
                .withSkipVerify(target.skipVerify())
                .withInterval(
                        duration(keys, "interval", ProbeSyntax.MIN_INTERVAL_MILLIS, ProbeSyntax.MAX_INTERVAL_MILLIS)
                                .orElse(schedule.interval()))
                .withTimeout(duration(keys, "timeout", ProbeSyntax.MIN_TIMEOUT_MILLIS, ProbeSyntax.MAX_TIMEOUT_MILLIS)
                        .orElse(schedule.timeout()))
                .withSuccesses(schedule.successes())
                .withFailures(schedule.failures());
    }

    private static Optional<Duration> duration(YamlMapping keys, String key, long minMillis, long maxMillis) {
        return keys.find(key).map(value -> value.duration(Duration.ofMillis(minMillis), Duration.ofMillis(maxMillis)));
    }

    private static Probe http(HttpProbeSpec request, YamlMapping keys) {
        require(
                request.path().length() <= ProbeSyntax.MAX_PATH_BYTES && ProbeSyntax.isPathAndQuery(request.path()),
                keys,
                "http",
                "a URL-encoded path of at most " + ProbeSyntax.MAX_PATH_BYTES + " bytes");
        require(ProbeSyntax.METHODS.contains(request.method()), keys, "method", "one of " + ProbeSyntax.METHODS);
        require(
                request.statuses().size() <= ProbeSyntax.MAX_STATUSES,
                keys,
                "statuses",
                "at most " + ProbeSyntax.MAX_STATUSES);
        require(
                request.bodyContains().getBytes(UTF_8).length <= ProbeSyntax.MAX_BODY_TEXT_BYTES,
                keys,
                "body-contains",
                "at most " + ProbeSyntax.MAX_BODY_TEXT_BYTES + " bytes");
        Map<String, String> headers = request.headers();
        require(headers.size() <= ProbeSyntax.MAX_HEADERS, keys, "headers", "at most " + ProbeSyntax.MAX_HEADERS);
        require(
                !headers.containsValue(AccessSyntax.REDACTED)
                        || headers.values().stream().allMatch(AccessSyntax.REDACTED::equals),
                keys,
                "headers",
                AccessSyntax.REDACTED + " for all values or for none");
        Set<String> names = new HashSet<>();
        for (String name : headers.keySet()) {
            String lower = name.toLowerCase(Locale.ROOT);
            require(
                    !ProbeSyntax.FRAMING_HEADERS.contains(lower),
                    keys,
                    "headers",
                    "no " + name + ", which frames the request");
            require(
                    names.add(lower) && name.length() <= DefinitionReader.MAX_SHORT_NAME,
                    keys,
                    "headers",
                    "unique names of at most " + DefinitionReader.MAX_SHORT_NAME + " characters");
        }
        return Probe.http(request.path())
                .withMethod(request.method())
                .withHeaders(headers)
                .withStatuses(request.statuses())
                .withBodyContains(request.bodyContains());
    }

    private static void require(boolean valid, YamlMapping keys, String key, String expected) {
        if (!valid) {
            throw keys.required(key).invalid(expected);
        }
    }

    /** Returns the name of the endpoint at a target, or the empty string for the first endpoint. The cluster probes no other addresses. */
    private static String endpointName(ProbeTarget target, InstanceSpec instance, YamlValue source) {
        YamlMapping keys = new YamlMapping(source);
        String chosen = keys.find("endpoint").map(YamlValue::literal).orElse("");
        if (!chosen.isEmpty() && !chosen.contains("://")) {
            return chosen;
        }
        for (int i = 0; i < instance.endpoints().size(); i++) {
            Endpoint endpoint = instance.endpoints().get(i);
            if ((i == 0 || !endpoint.name().isEmpty())
                    && CheckDefinitionReader.target(endpoint.uri(), source, keys)
                            .equals(target)) {
                return i == 0 ? "" : endpoint.name();
            }
        }
        throw source.invalid("the address of the first endpoint or of a named one: add it to endpoints as NAME=URI");
    }

    private static int textBytes(Probe probe) {
        return (probe.endpoint() + probe.path() + probe.method() + probe.bodyContains()).getBytes(UTF_8).length
                + bytes(probe.headers());
    }

    private static int bytes(Map<String, String> pairs) {
        return pairs.entrySet().stream()
                .mapToInt(pair -> (pair.getKey() + pair.getValue()).getBytes(UTF_8).length)
                .sum();
    }
}
