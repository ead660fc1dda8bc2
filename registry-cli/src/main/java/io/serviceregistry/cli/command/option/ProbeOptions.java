package io.serviceregistry.cli.command.option;

import io.serviceregistry.client.Check;
import io.serviceregistry.client.Probe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Options that define the health checks that the cluster runs. Each setting applies to every probe that supports it. Value ranges are
 * validated by the server.
 */
public final class ProbeOptions {
    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    @Option(
            names = "--probe",
            paramLabel = "[NAME=]KIND[@ENDPOINT][:PATH]",
            converter = ProbeOptionParser.class,
            description = "Health check that the cluster runs against the first endpoint or a named one: tcp,"
                    + " http:/health or grpc[:SERVICE]. The instance is DOWN until the check passes." + " Repeatable.")
    private List<Check> probed = new ArrayList<>();

    @Option(
            names = "--probe-interval",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "Time between probes. Default: 10s.")
    private Duration interval = Duration.ZERO;

    @Option(
            names = "--probe-timeout",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "Timeout of each probe. Default: 2s, or less if the interval is short.")
    private Duration timeout = Duration.ZERO;

    @Option(
            names = "--probe-successes",
            paramLabel = "N",
            description = "Consecutive successes before the check is passing. Default: 1.")
    private int successes;

    @Option(
            names = "--probe-failures",
            paramLabel = "N",
            description = "Consecutive failures before the check is critical. Default: 3.")
    private int failures;

    @Option(
            names = "--probe-header",
            paramLabel = "NAME:VALUE",
            description = "Header to send with HTTP and gRPC probes. Its value is hidden in query results. Repeatable.")
    private List<String> headers = new ArrayList<>();

    @Option(names = "--probe-skip-verify", description = "Skip TLS certificate verification in HTTP and gRPC probes.")
    private boolean skipVerify;

    @Option(
            names = "--probe-method",
            paramLabel = "METHOD",
            description = "Method of HTTP probes: GET, HEAD, POST or OPTIONS. Default: GET.")
    private String method = "";

    @Option(
            names = "--probe-status",
            paramLabel = "CODE",
            split = "\\s*,\\s*",
            splitSynopsisLabel = ",",
            description = "HTTP status codes that count as passing. Default: 2xx, with 429 as a warning.")
    private List<Integer> statuses = new ArrayList<>();

    @Option(
            names = "--probe-body",
            paramLabel = "TEXT",
            description = "Text that the response body of an HTTP probe must contain.")
    private String bodyContains = "";

    @Option(
            names = "--remove-critical-after",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "Deregister the instance once any of its checks has been critical for this long. Default:"
                    + " never.")
    private @Nullable Duration removeAfter;

    boolean isGiven() {
        return !probed.isEmpty();
    }

    /** Returns all health checks of an instance: the given self-reported checks, followed by the probes from these options. */
    public List<Check> allChecks(List<Check> reported) {
        requireKind(List.of(Probe.Kind.HTTP), "--probe-method", "--probe-status", "--probe-body");
        requireKind(List.of(Probe.Kind.HTTP, Probe.Kind.GRPC), "--probe-header", "--probe-skip-verify");
        List<Probe.Kind> anyKind = List.of(Probe.Kind.TCP, Probe.Kind.HTTP, Probe.Kind.GRPC);
        requireKind(anyKind, "--probe-interval", "--probe-timeout", "--probe-successes", "--probe-failures");
        List<Check> all = new ArrayList<>(reported);
        probed.forEach(check -> all.add(Check.probed(check.name(), withSettings(probeOf(check)))));
        Duration after = removeAfter;
        if (after != null) {
            if (all.isEmpty() || after.toMillis() < 1) {
                throw new ParameterException(
                        commandLine(), "--remove-critical-after needs a positive duration, and a --check or --probe");
            }
            all.replaceAll(check -> check.withRemoveAfter(after));
        }
        return all;
    }

    private Probe withSettings(Probe base) {
        Probe probe = base.withInterval(interval)
                .withTimeout(timeout)
                .withSuccesses(successes)
                .withFailures(failures);
        if (probe.kind() != Probe.Kind.TCP) {
            probe = probe.withHeaders(headersByName()).withSkipVerify(skipVerify);
        }
        return probe.kind() == Probe.Kind.HTTP
                ? probe.withMethod(method).withStatuses(statuses).withBodyContains(bodyContains)
                : probe;
    }

    /** Parses headers written as {@code NAME:VALUE} or {@code NAME=VALUE}. The error omits the invalid header, which may hold a secret. */
    private Map<String, String> headersByName() {
        Map<String, String> byName = new TreeMap<>();
        for (String header : headers) {
            String[] parts = header.split("[:=]", 2);
            if (parts.length < 2 || byName.put(parts[0].strip(), parts[1].strip()) != null) {
                throw new ParameterException(
                        commandLine(), "--probe-header must be NAME:VALUE, and each name may occur only once");
            }
        }
        return byName;
    }

    private void requireKind(List<Probe.Kind> kinds, String... options) {
        for (String option : options) {
            if (commandLine().getParseResult().hasMatchedOption(option)
                    && probed.stream()
                            .noneMatch(check -> kinds.contains(probeOf(check).kind()))) {
                throw new ParameterException(commandLine(), option + " needs a --probe of " + kinds);
            }
        }
    }

    private static Probe probeOf(Check check) {
        return Objects.requireNonNull(check.probe());
    }

    private CommandLine commandLine() {
        return Objects.requireNonNull(command).commandLine();
    }
}
