package io.serviceregistry.cli.command;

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
final class ProbeArguments {
    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    @Option(
            names = "--probe",
            paramLabel = "[NAME=]KIND[@ENDPOINT][:PATH]",
            converter = ProbeConverter.class,
            description = "A check that the cluster runs: tcp, http:/health or grpc[:SERVICE], at the first endpoint"
                    + " or a named one; repeatable. The instance is DOWN until it passes.")
    private List<Check> probed = new ArrayList<>();

    @Option(
            names = "--probe-interval",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "The time between two runs. Default: 10s.")
    private Duration interval = Duration.ZERO;

    @Option(
            names = "--probe-timeout",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "The longest run. Default: 2s, less with short intervals.")
    private Duration timeout = Duration.ZERO;

    @Option(
            names = "--probe-successes",
            paramLabel = "N",
            description = "Passes after so many good runs in a row. Default: 1.")
    private int successes;

    @Option(
            names = "--probe-failures",
            paramLabel = "N",
            description = "Critical after so many bad runs in a row. Default: 3.")
    private int failures;

    @Option(
            names = "--probe-header",
            paramLabel = "NAME:VALUE",
            description = "HTTP and gRPC: a header, whose value readers do not see; repeatable.")
    private List<String> headers = new ArrayList<>();

    @Option(names = "--probe-skip-verify", description = "HTTP and gRPC with TLS: accept any certificate.")
    private boolean skipVerify;

    @Option(
            names = "--probe-method",
            paramLabel = "METHOD",
            description = "HTTP: GET, HEAD, POST or OPTIONS. Default: GET.")
    private String method = "";

    @Option(
            names = "--probe-status",
            paramLabel = "CODE",
            split = "\\s*,\\s*",
            splitSynopsisLabel = ",",
            description = "HTTP: the statuses that pass. Default: 2xx, and 429 warns.")
    private List<Integer> statuses = new ArrayList<>();

    @Option(names = "--probe-body", paramLabel = "TEXT", description = "HTTP: a text that the body must contain.")
    private String bodyContains = "";

    @Option(
            names = "--remove-critical-after",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "Removed once one of its checks has been critical so long. Default: never.")
    private @Nullable Duration removeAfter;

    boolean isGiven() {
        return !probed.isEmpty();
    }

    /** Returns all health checks of an instance: the given self-reported checks, followed by the probes from these options. */
    List<Check> with(List<Check> reported) {
        requireKind(List.of(Probe.Kind.HTTP), "--probe-method", "--probe-status", "--probe-body");
        requireKind(List.of(Probe.Kind.HTTP, Probe.Kind.GRPC), "--probe-header", "--probe-skip-verify");
        requireKind(
                List.of(Probe.Kind.TCP, Probe.Kind.HTTP, Probe.Kind.GRPC),
                "--probe-interval",
                "--probe-timeout",
                "--probe-successes",
                "--probe-failures");
        List<Check> all = new ArrayList<>(reported);
        probed.forEach(check -> all.add(Check.probed(check.name(), withSettings(probeOf(check)))));
        Duration after = removeAfter;
        if (after != null) {
            if (all.isEmpty() || after.toMillis() < 1) {
                throw new ParameterException(
                        commandLine(), "--remove-critical-after needs a time above 0, and a --check or --probe");
            }
            all.replaceAll(check -> check.withRemoveAfter(after));
        }
        return all;
    }

    private Probe withSettings(Probe bare) {
        Probe probe = bare.withInterval(interval)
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
                throw new ParameterException(commandLine(), "--probe-header takes NAME:VALUE, each name once");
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
